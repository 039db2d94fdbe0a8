import CommandArguments
import ClusterStatus
import HTTPServer
import Raft

struct ClusterPromoteCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "promote", abstract: "Make a learner a voter as soon as it has caught up.",
        discussion: """
              starling cluster promote d --operator-file operator.json

            You may repeat it. If the leader fails in the meantime, the next one finishes it.
            """)

    @Argument(help: ArgumentHelp("The learner's name.", valueName: "name"))
    var name: String
    @Option(help: ArgumentHelp("How long to wait for it to catch up, in seconds.", valueName: "seconds"))
    var wait: Double = 300
    @Flag(help: "Print what would happen, and change nothing.")
    var dryRun = false
    @OptionGroup var connection: ConnectionOptions

    func run() async throws {
        try await connection.withClient(as: dryRun ? .user : .operator) { client in
            let status = try await client.clusterStatus()
            let member = try status.member(name)
            guard !member.isVoter else { return Terminal.line("\(member.name) is a voter already") }
            for line in QuorumForesight(status, adding: [member.name]).lines { Terminal.line(line) }
            if dryRun { return }
            if !member.isPromoted {
                _ = try await ClusterChange(client: client).perform(
                    .change([.setPromoteWhenCaughtUp(member.id, true)])
                ) { status in status.find(member.id.description).map { $0.isVoter || $0.isPromoted } ?? false
                }
            }
            let limit = Duration.milliseconds(Int64(max(0, min(wait, 86_400)) * 1_000))
            try await Promotion(client: client, name: member.name).wait(until: ContinuousClock.now + limit)
        }
    }
}
