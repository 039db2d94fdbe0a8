import CommandArguments
import Microblog

struct RebuildIndexCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "rebuild-index", abstract: "Make every server build its index of posts anew.",
        discussion: """
              starling admin rebuild-index

            Each server keeps timelines, threads, counts and notifications in an index, which a restart does not rebuild. \
            Use this command if they look wrong. No post or account changes. The site keeps serving from the old index \
            meanwhile, so each server needs disk space for a second index file. Its log shows the progress. A server that \
            is down rebuilds its index when it is back.
            """)

    @OptionGroup var connection: ConnectionOptions

    func run() async throws {
        try await OperatorStore.use(connection) { try await $0.site.rebuildIndex() }
        Terminal.line("the servers rebuild their index; each says \"built the index\" in its log when it is done")
    }
}
