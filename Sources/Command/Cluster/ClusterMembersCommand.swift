import CommandArguments
import Cluster
import ClusterStatus
import Foundation
import StarlingClient

struct ClusterMembersCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "members",
        abstract:
            "Show the members with their roles, progress, versions and addresses, and the servers that ask to join.",
        discussion: """
              starling cluster members
              starling cluster members --json > members.json

            This is the view of the server that answers. `starling serve --members` reads the JSON: with it, a server that \
            was away while all others changed their addresses or keys finds them again.
            """)

    @OptionGroup var connection: ConnectionOptions
    @Flag(help: "Print JSON, as GET /v1/cluster answers.")
    var json = false

    @Option(
        help: ArgumentHelp(
            "Also write a client file with the members' current addresses and keys.", valueName: "file"))
    var saveClientFile: String?

    func run() async throws {
        let text = try await connection.withClient { client in try await client.status() }
        let status = try ClusterStatus.read(text)
        if let saveClientFile { try save(status, UserDirectories.expanded(saveClientFile)) }
        if json { return Terminal.line(text) }
        Terminal.line("cluster \(status.id), seen by server \(status.server)")
        for line in status.memberLines { Terminal.line(line) }
        for joiner in status.joining {
            Terminal.line(
                "asks to join: \(joiner.name), id \(joiner.id), peers at \(joiner.peerAddress), key \(joiner.publicKey)"
            )
        }
    }
}

extension ClusterMembersCommand {
    private func save(_ status: ClusterStatus, _ path: String) throws(CLIError) {
        let plan = try status.clientPlan()
        do {
            try plan.encoded().write(to: URL(fileURLWithPath: path), options: .atomic)
        } catch {
            throw CLIError(.failed, "\(path) cannot be written: \(error.localizedDescription)")
        }
        Terminal.progress("wrote the client file \(path)\n")
    }
}
