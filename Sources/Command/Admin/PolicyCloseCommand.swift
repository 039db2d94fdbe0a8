import CommandArguments
import Microblog

struct PolicyCloseCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "close", abstract: "Keep members out of the queues, locks and other spaces of programs.",
        discussion: """
              starling admin policy close

            From then on, only admins and the tokens of `starling admin token create` may use the spaces that have no \
            policy of their own. These tokens get the role `program`, and keep working. Members' keys still work for the \
            microblog, but a program that uses one for a queue needs a token first.

            To let members in again:

              starling admin policy set --default '{"write":"signed-in","read":"signed-in","take":"signed-in"}'
            """)

    @OptionGroup var connection: ConnectionOptions

    func run() async throws {
        let programs = try await OperatorStore.use(connection) { microblog in
            guard try await !microblog.accounts.confirmNoAccounts() else {
                throw CLIError(.failed, "there are no accounts yet: starling admin user create NAME --role admin")
            }
            return try await microblog.programAccess.close()
        }
        Terminal.line("only admins and programs' tokens may use the spaces without a policy of their own")
        Terminal.line(
            programs.isEmpty
                ? "no program has a token yet: starling admin token create --user NAME"
                : "programs with a token: \(programs.joined(separator: ", "))")
    }
}
