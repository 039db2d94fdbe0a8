import CommandArguments
import Glibc
import Microblog
import PluralNouns
import TupleJSON
import TupleSpace

struct UserListCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "list", abstract: "List the accounts, oldest first.",
        discussion: """
              starling admin user list
              starling admin user list --hours 12 --names > spam.txt      to look through, and then suspend or delete
            """)

    @Option(help: ArgumentHelp("Only accounts that are not older than this.", valueName: "count"))
    var hours: Double?
    @Flag(help: "Print only names, and leave out moderators and admins.")
    var names = false
    @OptionGroup var connection: ConnectionOptions
    @Flag(help: "Print JSON.")
    var json = false

    func validate() throws {
        guard hours.map({ $0 > 0 && $0 <= 1_000_000 }) ?? true else {
            throw ValidationError("--hours must be a number above 0")
        }
    }

    func run() async throws {
        let (all, clock) = try await OperatorStore.use(connection) { microblog in
            (try await microblog.accounts.readAccounts(), microblog.clock)
        }
        let first = hours.map { clock.now - .milliseconds(UInt64($0 * 3_600_000)) } ?? .epoch
        let accounts = all.filter { clock.time(of: $0.id) >= first && (!names || $0.role == .user) }
        func since(_ account: Account) -> String { PostText.text(clock.time(of: account.id)) }
        if json {
            let items = accounts.map { account in
                [
                    "name": .name(account.name), "role": .string(account.role.rawValue),
                    "standing": .string(account.standing.rawValue), "since": .string(since(account)),
                ] as JSON
            }
            return Terminal.json(["accounts": .array(items)])
        }
        if names { return accounts.forEach { Terminal.line($0.name.text) } }
        var table = Table(("NAME", .left), ("ROLE", .left), ("STANDING", .left), ("SINCE", .left))
        for account in accounts {
            table.add(
                account.name.text, account.role.rawValue, account.standing.text(hasAlsoLeft: account.hasAlsoLeft),
                since(account))
        }
        table.lines.forEach { Terminal.line($0) }
    }
}

struct UserExportCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "export", abstract: "Download everything that a user wrote and saved, without their password.",
        discussion: """
              starling admin user export bob bob.zip

            For people who ask for their data and cannot sign in, and for courts. The file has private posts, too, and only you \
            can read it. The activity log shows the download.
            """)

    @Argument(help: "The user name.")
    var name: AccountName
    @Argument(help: "The archive to create.")
    var file: String
    @OptionGroup var connection: ConnectionOptions
    @Option(help: Setting.web.help)
    var web: String?

    func run() async throws {
        // The activity log shows a download as soon as there is a ticket for it.
        try OutputFile.checkIsNew(file)
        let ticket = try await OperatorStore.use(connection) {
            try await $0.sessions.makeDataTicket(for: name, byOperator: operatorName)
        }
        try await WebClient.find(connection, web, token: ticket).saveArchive(to: file)
    }
}

struct UserDeleteCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "delete", abstract: "Delete an account with everything that its user wrote, or several.",
        discussion: """
              starling admin user delete bob
              starling admin user delete --yes $(cat spam.txt)

            The names can never be used again. The servers need up to a minute. This cannot be undone.
            """)

    @Flag(help: "Do not ask for confirmation.")
    var yes = false
    @OptionGroup var change: AccountChange

    func run() async throws {
        try confirm()
        try await change.onEach { microblog, name in
            let account = try await microblog.accounts.deleteAccount(name, byOperator: operatorName)
            account.show(json: change.json, "\(account.name) is deleted")
        }
    }

    private func confirm() throws(CLIError) {
        if yes { return }
        let what = change.names.count == 1 ? change.names[0].text : "\(change.names.count, "account")"
        guard isatty(STDIN_FILENO) == 1 else {
            throw CLIError(.wrongUsage, "nothing was changed: give --yes to delete \(what) for good")
        }
        Terminal.text("Delete \(what) with all posts for good? Type yes: ")
        guard readLine() == "yes" else { throw CLIError(.failed, "nothing was changed") }
    }
}
