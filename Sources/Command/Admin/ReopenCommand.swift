import CommandArguments
import Microblog

struct ReopenCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "reopen", abstract: "Open a site that was restored without its latest state.",
        discussion: """
              starling admin reopen

            Such a site is as it was at the time of the backup. Deleted and suspended accounts are back, with their \
            earlier roles, passwords and devices. So are deleted posts, removed followers and readers, and revoked \
            tokens. Later blocks are gone. Repeat what you know of first. The page /admin/backups has the same button.
            """)

    @OptionGroup var connection: ConnectionOptions

    func run() async throws {
        let wasClosed = try await OperatorStore.use(connection) {
            try await $0.restoring.reopen(by: .operator(operatorName))
        }
        Terminal.line(wasClosed ? "the site is open again" : "the site is open already")
    }
}
