import CommandArguments
import Foundation
import Microblog
import TupleJSON
import TupleSpace

struct UserCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "user", abstract: "Create, suspend and delete accounts, and change their passwords and roles.",
        subcommands: [
            UserCreateCommand.self, UserListCommand.self, UserDisableCommand.self, UserEnableCommand.self,
            UserLeftCommand.self, UserWarnCommand.self, UserLimitCommand.self, UserUnlimitCommand.self,
            UserNoteCommand.self,
            UserHistoryCommand.self,
            UserPendingCommand.self, UserApproveCommand.self, UserRejectCommand.self,
            UserPasswordCommand.self, UserRoleCommand.self, UserExportCommand.self, UserDeleteCommand.self,
            OldLinksCommand.self,
        ])
}

/// The name under which the activity log shows changes by an operator.
let operatorName: AccountName = "operator"

extension Account.Role: ExpressibleByArgument {}

extension AccountName: ExpressibleByArgument {
    @usableFromInline package init?(argument: String) { self.init(argument) }
}

struct UserCreateCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "create", abstract: "Create an account.",
        discussion: """
              starling admin user create alice --role admin
              starling admin user create bob < password-file

            The first account must be an admin's. It makes a site for its members, whose queues and locks need a program's \
            token. `starling admin access open` opens the site to visitors.
            """)

    @Argument(help: "The user name: letters A to Z, digits and underscores.")
    var name: AccountName
    @Option(help: ArgumentHelp("user, moderator or admin.", valueName: "role"))
    var role = Account.Role.user
    @OptionGroup var connection: ConnectionOptions
    @Flag(help: "Print JSON.")
    var json = false

    func run() async throws {
        let password = try Passwords.askForNew(of: name.text)
        let account = try await OperatorStore.use(connection) { microblog in
            try await microblog.accounts.create(name: name, password: password, role: role, by: operatorName)
        }
        account.show(json: json, "\(account.name) has an account now, as \(account.role)")
    }
}

struct UserDisableCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "disable",
        abstract: "Suspend accounts: all their sessions and tokens end at once.",
        discussion: """
              starling admin user disable mallory
              starling admin user disable bob --days 7 --rule 2 --reason 'Insults, again.'
              starling admin user disable $(cat spam.txt)

            Some instances, such as those that run GoToSocial, go on showing the posts of a suspended member.
            """)

    @OptionGroup var change: AccountChange

    @OptionGroup var explanation: ExplanationOptions
    @Option(help: ExplanationOptions.daysHelp)
    var days: Int?

    func run() async throws { try await change.decide(explanation.measure(.suspension, days: days), "is suspended") }
}

struct UserLeftCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "left", abstract: "End the access, mail and groups of people who have left, and keep their posts.",
        discussion: """
              starling admin user left pia

            They can still download or delete their data. `starling admin user enable` brings them back.
            """)

    @OptionGroup var change: AccountChange

    func run() async throws {
        try await change.report("has left") { microblog, name in
            try await microblog.accounts.formerMembers.markAsLeft(name, by: .operator(operatorName))
        }
    }
}

struct UserEnableCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "enable", abstract: "Reactivate accounts that are suspended or have left.",
        discussion: """
              starling admin user enable mallory

            People who had left return to all their groups, as ordinary members. Somebody who has left and is \
            suspended stays suspended: repeat the command to lift that, too.
            """)

    @OptionGroup var change: AccountChange

    func run() async throws {
        try await change.onEach { microblog, name in
            let (account, ended) = try await microblog.accounts.change(
                name, byOperator: operatorName, standing: .active)
            let outcome = account.standing == .active ? "may sign in again" : "is back, but still suspended"
            account.show(json: change.json, "\(account.name) \(outcome)", ended)
        }
    }
}

struct UserPasswordCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "password", abstract: "Reset the password of a user who has forgotten it.",
        discussion: """
              starling admin user password alice

            This also removes the account's e-mail address, and revokes its sessions, tokens, calendar address and \
            the links that it made. Give them the new password, and ask them to change it.
            """)

    @Argument(help: "The user name.")
    var name: AccountName
    @OptionGroup var connection: ConnectionOptions

    func run() async throws {
        let password = try Passwords.askForNew(of: name.text)
        let ended = try await OperatorStore.use(connection) {
            try await $0.sessions.resetPassword(of: name, to: password, byOperator: operatorName)
        }
        Terminal.line("\(name) has a new password" + (ended.isNothing ? "" : "; ended: \(ended)"))
        for notice in ended.notices { Terminal.complain("\(name) is told about their account: \(notice)") }
    }
}

struct UserRoleCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "role", abstract: "Set the role of a user: user, moderator or admin.",
        discussion: """
              starling admin user role bob moderator

            This revokes the user's access tokens, which still name the old role.
            """)

    @Argument(help: "The user name.")
    var name: AccountName
    @Argument(help: "user, moderator or admin.")
    var role: Account.Role
    @OptionGroup var connection: ConnectionOptions
    @Flag(help: "Print JSON.")
    var json = false

    func run() async throws {
        let (account, ended) = try await OperatorStore.use(connection) {
            try await $0.accounts.change(name, byOperator: operatorName, role: role)
        }
        let tail = ended.isNothing ? "" : "; ended: \(ended)"
        account.show(json: json, "\(account.name) is \(role) now\(tail)", ended)
    }
}

// MARK: - Topics

struct TopicRightsCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "topic", abstract: "Set who may post to a topic, and who may read it.",
        discussion:
            "By default everybody with an account may post to a topic, and everybody may read it.",
        subcommands: [TopicCreateCommand.self, TopicGrantCommand.self, TopicRevokeCommand.self, TopicShowCommand.self])
}

struct TopicCreateCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "create", abstract: "Restrict who may post to or read a topic.",
        discussion: """
              starling admin topic create news --restricted      only users whom `grant` names may post
              starling admin topic create board --private        only they may read it
              starling admin topic create news --open            public again

            A private topic is a group. Once it has a new post, a title or an owner, --open is refused, \
            because it would publish the group's posts. Add readers with `grant`, or use another topic.
            """)

    @Argument(help: "The topic.")
    var topic: String
    @Flag(help: "Only users whom `grant` names may post.")
    var restricted = false
    @Flag(help: "Only users whom `grant` names may read and post.")
    var `private` = false
    @Flag(help: "Make the topic public, and let all members post.")
    var open = false
    @OptionGroup var connection: ConnectionOptions

    func validate() throws {
        guard open != (restricted || `private`) else { throw ValidationError("give --restricted, --private or --open") }
    }

    func run() async throws {
        let rights = try await OperatorStore.use(connection) { microblog in
            // A private topic stays private when only its posting is restricted. This comes first, because a group refuses to open.
            if `private` || open { try await microblog.site.change(topic, .isPrivate(`private`), by: operatorName) }
            try await microblog.site.change(topic, .restricted(!open), by: operatorName)
            try await OperatorStore.warnOfFirstAccount(microblog)
            return try await microblog.site.rights(of: topic)
        }
        Terminal.line("\(topic) is \(rights.isPrivate ? "private" : rights.isRestricted ? "restricted" : "open") now")
    }
}

struct TopicGrants: ParsableArguments {
    @Argument(help: "The topic.")
    var topic: String
    @Option(help: ArgumentHelp("A user who may post there and read.", valueName: "user"))
    var post: [AccountName] = []
    @Option(help: ArgumentHelp("A user who may read there.", valueName: "user"))
    var read: [AccountName] = []
    @OptionGroup var connection: ConnectionOptions

    func validate() throws {
        guard !(post + read).isEmpty else { throw ValidationError("name users with --post or --read") }
    }

    func set(_ isSet: Bool) async throws {
        try await OperatorStore.use(connection) { microblog in
            for name in post { try await microblog.site.change(topic, .poster(name, isSet), by: operatorName) }
            for name in Set(post + read).sorted() {
                try await microblog.site.change(topic, .reader(name, isSet), by: operatorName)
            }
        }
    }
}

struct TopicGrantCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "grant", abstract: "Allow users to post to a restricted topic, or to read a private one.",
        discussion: "  starling admin topic grant news --post alice --post bob --read carol")

    @OptionGroup var grants: TopicGrants

    func run() async throws {
        try await grants.set(true)
        Terminal.line("granted")
    }
}

struct TopicRevokeCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "revoke", abstract: "Revoke rights that `grant` gave.",
        discussion: "  starling admin topic revoke news --post bob")

    @OptionGroup var grants: TopicGrants

    func run() async throws {
        try await grants.set(false)
        Terminal.line("revoked")
    }
}

struct TopicShowCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "show", abstract: "Show who may post to a topic, and who may read it.",
        discussion: "  starling admin topic show news --json")

    @Argument(help: "The topic.")
    var topic: String
    @OptionGroup var connection: ConnectionOptions
    @Flag(help: "Print JSON.")
    var json = false

    func run() async throws {
        let rights = try await OperatorStore.use(connection) { try await $0.site.rights(of: topic) }
        guard !json else {
            return Terminal.json([
                "topic": .string(topic), "restricted": .bool(rights.isRestricted),
                "private": .bool(rights.isPrivate),
                "posters": .array(rights.posters.map { .name($0) }),
                "readers": .array(rights.readers.map { .name($0) }),
            ])
        }
        func list(_ names: [AccountName], or none: String) -> String {
            names.isEmpty ? none : names.map(\.text).joined(separator: ", ")
        }
        Terminal.line(
            "post: \(rights.isRestricted ? list(rights.posters, or: "only admins") : "everybody who has an account")"
        )
        Terminal.line("read: \(rights.isPrivate ? list(rights.readers, or: "no readers yet") : "everybody")")
    }
}

// MARK: - Invitations, sign-up and activity log

struct InviteCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "invite", abstract: "Create an invitation, for one person or for many.",
        discussion: """
              starling admin invite
              starling admin invite --people 50 --days 30 --note 'The choir'
              starling admin invite --people 50 --group choir
              starling admin invite --role moderator

            It prints the code, and the link to send.
            """)

    @Option(help: ArgumentHelp("The role of the new account: user, moderator or admin.", valueName: "role"))
    var role = Account.Role.user
    @Option(help: ArgumentHelp("How many people can use it, 1 to \(Invitation.placeLimit).", valueName: "count"))
    var people = 1
    @Option(help: ArgumentHelp("How long it is valid, 1 to \(Invitation.dayLimit).", valueName: "days"))
    var days = Invitation.defaultDays
    @Option(help: ArgumentHelp("A note about who it is for. Only admins see it.", valueName: "text"))
    var note = ""
    @Option(help: ArgumentHelp("A group that the new members join. Repeat it for more groups.", valueName: "name"))
    var group: [String] = []
    @OptionGroup var connection: ConnectionOptions
    @Flag(help: "Print JSON.")
    var json = false

    func run() async throws {
        let code = try await OperatorStore.use(connection) { microblog in
            guard try await !microblog.accounts.confirmNoAccounts() else {
                throw CLIError(.failed, "there are no accounts yet: starling admin user create NAME --role admin")
            }
            var groups: [GroupID] = []
            for name in group {
                do { groups.append(try await microblog.groups.group(named: name).id) } catch let error as BlogError
                    where error.kind == .notFound
                {
                    throw CLIError(.failed, "there is no group \(name): see starling admin group list")
                }
            }
            let wish = Invitation(as: role, places: people, note: note, groups: groups)
            return try await microblog.accounts.invite(wish, days: days, byOperator: operatorName).code ?? ""
        }
        FileReaders.takeFromOthers()
        // The invitation is made, and works even if no server's page can be found now.
        let address = try? await WebClient.address(connection)
        let link = (address ?? "") + "/signup?invitation=\(code)"
        guard json else {
            Terminal.line(code)
            // Scripts read the code, so the link is not part of the output.
            return Terminal.say(address == nil ? "The link is \(link) on your site." : "Send this link: \(link)")
        }
        Terminal.json(["invitation": .string(code), "link": .text(address == nil ? nil : link)])
    }
}

extension SignUpRule: ExpressibleByArgument {}

struct SignUpCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "sign-up",
        abstract: "Set who may sign up: open (everybody), approval, invitation, or closed (nobody).",
        discussion: "  starling admin sign-up open")

    @Argument(help: "open, approval (a moderator approves each account), invitation or closed.")
    var rule: SignUpRule
    @OptionGroup var connection: ConnectionOptions

    func run() async throws {
        try await OperatorStore.use(connection) { microblog in
            try await microblog.accounts.setSignUp(rule, by: operatorName)
            try await OperatorStore.warnOfFirstAccount(microblog)
        }
        Terminal.line(
            "sign-up is \([.invitation, .approval].contains(rule) ? "by \(rule.rawValue)" : rule.rawValue) now")
    }
}

struct AuditCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "audit",
        abstract: "Show the activity log: sign-ins, and what admins and moderators did, newest first.",
        discussion: "  starling admin audit --limit 50 --json")

    @Option(help: ArgumentHelp("The maximum number of entries, 1 to \(Limits.pageTuples).", valueName: "count"))
    var limit = 20
    @Option(help: ArgumentHelp("Only entries before this one.", valueName: "id"))
    var before: String?
    @OptionGroup var connection: ConnectionOptions
    @Flag(help: "Print JSON.")
    var json = false

    func validate() throws {
        try checkRange("--limit", limit, in: 1...Limits.pageTuples)
    }

    func run() async throws {
        let before = try TupleArguments.id(before, "before")
        let (records, clock) = try await OperatorStore.use(connection) { microblog in
            (try await microblog.auditLog.entries(limit: limit, before: before), microblog.clock)
        }
        func time(_ record: AuditRecord) -> String { PostText.text(clock.time(of: record.id)) }
        FileReaders.takeFromOthers()
        guard json else {
            var table = Table(("TIME", .left), ("WHAT", .left), ("WHO", .left), ("ABOUT", .left), ("DETAIL", .left))
            for record in records {
                table.add(time(record), record.what, record.who.text, record.about, record.detail)
            }
            return table.lines.forEach { Terminal.line($0) }
        }
        let items = records.map { record in
            [
                "id": .string(record.id.description), "time": .string(time(record)),
                "what": .string(record.what), "who": .name(record.who),
                "about": .string(record.about), "detail": .string(record.detail),
            ] as JSON
        }
        Terminal.json(["audit": .array(items)])
    }
}
