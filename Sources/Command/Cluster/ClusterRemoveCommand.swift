import CommandArguments
import ClusterStatus
import HTTPServer
import Raft
import StarlingClient

struct ClusterRemoveCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "remove", abstract: "Remove servers from the cluster, also dead ones.",
        discussion: """
              starling cluster remove d --operator-file operator.json

            A running server stops, and you can then delete its data directory. A leader hands over leadership first. \
            Several servers are removed in one step. The cluster refuses to remove its last voter, to keep fewer reachable \
            voters than a majority, and, without --force, to remove a majority at once. Pictures reach new servers a few \
            minutes after the rest: the command first waits until most of the remaining voters have all of them.
            """)

    @Argument(help: ArgumentHelp("The members' names.", valueName: "name"))
    var names: [String]
    @Flag(help: "Remove a majority of the voters at once, and do not wait for pictures: some may be lost.")
    var force = false
    @Option(help: ArgumentHelp("How long to wait for pictures, in seconds.", valueName: "seconds"))
    var wait: Double = 300
    @Flag(help: "Print what would happen, and change nothing.")
    var dryRun = false
    @OptionGroup var connection: ConnectionOptions

    func run() async throws {
        try await connection.withClient(as: dryRun ? .user : .operator) { client in
            let status = try await client.clusterStatus()
            var leaving: [MemberStatus] = []
            for name in names {
                let member = try status.member(name)
                if !leaving.contains(where: { $0.id == member.id }) { leaving.append(member) }
            }
            let foresight = QuorumForesight(status, removing: leaving.map(\.name))
            for line in foresight.lines { Terminal.line(line) }
            if let objection = foresight.objection(removing: leaving.map(\.name)), !force || foresight.voters.isEmpty {
                throw CLIError(.failed, "nothing was changed: \(objection).")
            }
            if dryRun { return }
            if !force { try await PictureWait(client: client, leaving: leaving.map(\.name)).run(atMost: wait) }
            _ = try await ClusterChange(client: client).perform(.change(leaving.map { .remove($0.id) })) { status in
                leaving.allSatisfy { status.find($0.id.description) == nil }
            }
            let list = QuorumForesight.list(leaving.map(\.name))
            Terminal.line("\(list) \(leaving.count == 1 ? "is no longer a member" : "are no longer members")")
        }
    }
}

/// Delays the removal of servers until the others have their pictures.
private struct PictureWait {
    let client: StarlingClient
    let leaving: [String]
    /// How long to wait for reports about missing pictures. Servers report every second, except those of earlier
    /// releases and those that do not index posts.
    private static let tellsWithin = Duration.seconds(30)

    /// Reports the missing pictures every two seconds.
    func run(atMost seconds: Double) async throws {
        let limit = Duration.milliseconds(Int64(max(0, min(seconds, 86_400)) * 1_000))
        let begun = ContinuousClock.now
        var toldAt = begun
        while true {
            let sentence: String
            switch PictureForesight(try await client.clusterStatus(), removing: leaving) {
            case .kept: return
            case .untold(let names):
                if ContinuousClock.now - begun >= min(limit, Self.tellsWithin) { return }
                sentence =
                    "\(QuorumForesight.list(names)) \(names.count == 1 ? "has" : "have") not said yet which pictures are missing"
            case .incomplete(let members):
                let list = members.map { "\(Figures.grouped(Int(clamping: $0.missingPictures ?? 0))) to \($0.name)" }
                sentence = "pictures are still to come: \(QuorumForesight.list(list))"
                guard ContinuousClock.now - begun < limit else {
                    throw CLIError(
                        .failed,
                        "nothing was changed: \(sentence). Repeat the command later, or use --force and lose the pictures that no other server has."
                    )
                }
            }
            if ContinuousClock.now - toldAt > .seconds(2) {
                toldAt = ContinuousClock.now
                Terminal.progress("\(sentence)\n")
            }
            // Servers do not tell clients when pictures arrive.
            try await Task.sleep(for: ClusterStatus.renewedEvery)
        }
    }
}
