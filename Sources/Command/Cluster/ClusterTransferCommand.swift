import CommandArguments
import ClusterStatus
import Raft

struct ClusterTransferCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "transfer",
        abstract: "Transfer leadership to another server, for example before you stop the leader's machine.",
        discussion: """
              starling cluster transfer b --operator-file operator.json

            Without a name, leadership goes to the server with the longest log. Clients notice a pause of a few \
            milliseconds. After 30 seconds, leadership moves on if another voter reaches more servers, or is \
            much nearer to them.
            """)

    @Argument(help: ArgumentHelp("The voter to become leader.", valueName: "name"))
    var name: String?
    @OptionGroup var connection: ConnectionOptions

    func run() async throws {
        try await connection.withClient(as: .operator) { client in
            let status = try await client.clusterStatus()
            let target = try name.map { name throws(CLIError) in try status.member(name) }
            if let target, !target.isVoter {
                throw CLIError(.failed, "\(target.name) is a learner, and only a voter can lead: promote it first")
            }
            if let target, status.leader == target.name { return Terminal.line("\(target.name) leads already") }
            // A server that is cut off does not know who leads.
            let origin = status.leader.map { " from \($0)" } ?? ""
            Terminal.line("leadership goes\(origin) to \(target?.name ?? "the voter with the longest log")")
            let outcome = try await ClusterChange(client: client).perform(.transfer(to: target?.id)) { after in
                target.map { after.leader == $0.name } ?? (after.leader != nil && after.leader != status.leader)
            }
            let after = try await client.clusterStatus()
            var leader = after.leader
            if case .transferred(let id, _)? = outcome {
                leader = after.members.first { $0.id == id }?.name ?? leader
            }
            Terminal.line("\(leader ?? "nobody") leads")
        }
    }
}
