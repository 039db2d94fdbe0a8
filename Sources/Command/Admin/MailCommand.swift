import CommandArguments
import InputFiles
import Localization
import Microblog
import SMTP
import TupleJSON
import TupleSpace
import WebBasics

struct MailCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "mail", abstract: "Set the mail server, test it, and see unsent mails.",
        discussion: """
              starling admin mail set smtp.example.org --from club@example.org --login club
              starling admin mail test ann@example.org
              starling admin mail status

            With a mail server, people get news, can sign in without a password, and moderators hear of reports.
            """,
        subcommands: [
            MailStatusCommand.self, MailSetCommand.self, MailTestCommand.self, MailClearCommand.self,
            MailTextsCommand.self, MailForgetCommand.self, MailOffCommand.self,
        ])

    static let noAccounts = CLIError(.failed, "there are no accounts yet: starling admin user create NAME --role admin")
}

struct MailStatusCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "status", abstract: "Show the settings, and the mails that wait or were given up.",
        discussion: "  starling admin mail status")

    @OptionGroup var connection: ConnectionOptions
    @Flag(help: "Print JSON.")
    var json = false

    func run() async throws {
        let overview = try await OperatorStore.use(connection) { try await $0.mail.overview(.linearizable) }
        let facts: [(String, String)] =
            overview.settings.map { settings in
                let server = settings.server
                return [
                    ("server", "\(server.urlHost ?? ""):\(server.port)"), ("security", server.security.rawValue),
                    ("login", server.user), ("from", settings.sender),
                ]
            } ?? []
        guard !json else {
            return Terminal.json([
                "settings": facts.isEmpty ? .null : .object(facts.map { JSON.Member($0.0, .string($0.1)) }),
                "paused": overview.pause.map {
                    [
                        "since": .string(Timestamp.iso8601($0.since)), "next_try": .string(Timestamp.iso8601($0.due)),
                        "problem": .string($0.problem.phrase.description),
                    ]
                } ?? .null,
                "waiting": .array(overview.waiting.map(Self.entry)),
                "given_up": .array(overview.failed.map(Self.entry)),
            ])
        }
        if facts.isEmpty { Terminal.line("mail is off") }
        for (name, value) in facts where !value.isEmpty { Terminal.line("\(name): \(value)") }
        if let pause = overview.pause {
            Terminal.line("paused since \(Timestamp.readable(pause.since)): \(pause.problem.phrase)")
        }
        for (state, mails) in [("waiting", overview.waiting), ("given up", overview.failed)] {
            Terminal.line("\(state): \(mails.count)")
            for mail in mails {
                Terminal.line("  \(Timestamp.readable(mail.time))  \(mail.name)  \(mail.subject)")
                if let problem = mail.problem, problem != overview.pause?.problem {
                    Terminal.line("    \(problem.phrase)")
                }
            }
        }
    }

    private static func entry(_ mail: QueuedMail) -> JSON {
        [
            "user": .name(mail.name), "subject": .string(mail.subject),
            "time": .string(Timestamp.iso8601(mail.time)),
            "problem": mail.problem.map { .string($0.phrase.description) } ?? .null,
        ]
    }
}

extension SMTPServer.Security: ExpressibleByArgument {}

struct MailSetCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "set", abstract: "Set the SMTP server for the whole cluster.",
        discussion: """
              starling admin mail set smtp.example.org --from club@example.org --login club
              starling admin mail set localhost --from club@example.org --security none

            This replaces all mail settings. With --login, it asks for the password, or reads it from standard input.
            """)

    @Argument(help: "The SMTP server's name or IP address.")
    var host: String
    @Option(help: ArgumentHelp("The sender of all mails.", valueName: "address"))
    var from: String
    @Option(help: ArgumentHelp("The encryption.", valueName: "choice"))
    var security = SMTPServer.Security.startTLS
    @Option(help: ArgumentHelp("The port. Default: 587 for starttls, 465 for tls, 25 for none.", valueName: "n"))
    var port: Int?
    @Option(help: ArgumentHelp("The user name at the SMTP server.", valueName: "name"))
    var login: String?
    @Option(help: ArgumentHelp("The certificate of the SMTP server's private authority, as PEM.", valueName: "file"))
    var authority: String?
    @OptionGroup var connection: ConnectionOptions

    func run() async throws {
        var settings = MailSettings()
        settings.sender = from
        settings.server.host = host
        settings.server.security = security
        settings.server.port = port ?? security.defaultPort
        if let authority {
            settings.server.authority = try checkingUsage { try InputFile.text(authority, .certificate) }
        }
        if let login {
            settings.server.user = login
            settings.server.password = try Passwords.ask("Password of \(login) at \(host): ")
        }
        try await OperatorStore.use(connection, needsAddress: true) { microblog in
            guard try await !microblog.accounts.confirmNoAccounts() else {
                throw MailCommand.noAccounts
            }
            try await microblog.mail.set(settings, by: .operator(operatorName))
        }
        Terminal.line("mail is on; try it: starling admin mail test ADDRESS")
    }
}

struct MailTestCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "test", abstract: "Have a server send a test mail, and wait for the result.",
        discussion: "  starling admin mail test ann@example.org")

    @Argument(help: "The recipient.")
    var address: String
    @OptionGroup var connection: ConnectionOptions

    func run() async throws {
        try await OperatorStore.use(connection) { try await $0.mail.sendTest(to: address, by: .operator(operatorName)) }
        Terminal.line("the mail server has accepted the test mail")
    }
}

extension MailTexts: ExpressibleByArgument {}

struct MailTextsCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "texts", abstract: "Show or choose whether mails contain the texts of posts.",
        discussion: "  starling admin mail texts on")

    @Argument(help: "With off, a mail says only what kind of news there is.")
    var choice: MailTexts?

    @OptionGroup var connection: ConnectionOptions

    func run() async throws {
        let texts = try await OperatorStore.use(connection) { microblog in
            if let choice {
                guard try await !microblog.accounts.confirmNoAccounts() else { throw MailCommand.noAccounts }
                try await microblog.mail.setTexts(choice, by: .operator(operatorName))
            }
            return try await microblog.mail.texts(.linearizable)
        }
        Terminal.line("texts: \(texts.rawValue)")
    }
}

struct MailClearCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "clear", abstract: "Clear the list of mails that were given up.",
        discussion: "  starling admin mail clear")

    @OptionGroup var connection: ConnectionOptions

    func run() async throws {
        try await OperatorStore.use(connection) { try await $0.mail.clearFailures(by: .operator(operatorName)) }
        Terminal.line("given up: 0")
    }
}

struct MailForgetCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "forget", abstract: "Remove a user's e-mail address, and end the links that it got.",
        discussion: """
              starling admin mail forget bob

            Do this after a break-in. Otherwise the intruder's address can ask for a new password.
            """)

    @Argument(help: "The user.")
    var name: String
    @OptionGroup var connection: ConnectionOptions

    func run() async throws {
        try await OperatorStore.use(connection) {
            try await $0.mail.addresses.remove(of: AccountName(name), byOperator: operatorName)
        }
        Terminal.line("\(name) has no e-mail address")
    }
}

struct MailOffCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "off", abstract: "Delete the mail settings, and give up the mails that wait.",
        discussion: "  starling admin mail off")

    @OptionGroup var connection: ConnectionOptions

    func run() async throws {
        let count = try await OperatorStore.use(connection) { microblog in
            try await microblog.mail.turnOff(by: .operator(operatorName))
            return try await microblog.mail.dependants()
        }
        Terminal.line("mail is off")
        if count > 0 {
            Terminal.line("members who have no password, and now need a link from an admin to sign in: \(count)")
        }
    }
}
