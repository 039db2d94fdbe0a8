import CommandArguments
import Microblog
import TupleJSON

struct AccessCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "access", abstract: "Show or change how much of the site visitors see.",
        discussion: """
              starling admin access
              starling admin access open        new posts are public by default
              starling admin access members     new posts are for all members
              starling admin access closed      visitors see name, rules and sign-in

            A closed site cannot federate. Posts for all members stay that way if you open the site later.
            """)

    @Argument(help: "The new choice.")
    var choice: SiteAccess?
    @OptionGroup var connection: ConnectionOptions
    @Flag(help: "Print JSON.")
    var json = false

    func run() async throws {
        let access = try await OperatorStore.use(connection) { microblog in
            guard let choice else { return try await microblog.access.read() }
            guard try await !microblog.accounts.confirmNoAccounts() else {
                throw CLIError(.failed, "there are no accounts yet: starling admin user create NAME --role admin")
            }
            try await microblog.access.set(choice, by: .operator(operatorName))
            return choice
        }
        json ? Terminal.json(["access": .string(access.rawValue)]) : Terminal.line("access: \(access.rawValue)")
    }
}

extension SiteAccess: ExpressibleByArgument {}
