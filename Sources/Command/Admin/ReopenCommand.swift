import CommandArguments
import Microblog

struct ReopenCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "reopen", abstract: "Open a restored site whose last changes are unknown.",
        discussion: """
              starling admin reopen

            A restore opens a site only if it knows the site until the last hour. Whatever happened later is undone: \
            deleted and suspended accounts are back, with their earlier roles, passwords and devices. So are deleted \
            posts, removed followers and readers, and revoked tokens. Later blocks are gone. Repeat what you know of \
            first. The page /admin/backups says until when the site is known, and has the same button.
            """)

    @OptionGroup var connection: ConnectionOptions

    func run() async throws {
        let wasClosed = try await OperatorStore.use(connection) {
            try await $0.restoring.reopen(by: .operator(operatorName))
        }
        Terminal.line(wasClosed ? "the site is open again" : "the site is open already")
    }
}
