import ClusterStatus
import HTTPServer
import Raft
import StarlingClient

/// Removes members, unless the cluster would lose its majority or pictures.
struct MemberRemoval {
    let client: StarlingClient
    let force: Bool
    /// How long to wait for pictures, in seconds.
    let wait: Double

    /// - Parameter say: gets the lines about the voters before and after, and the result.
    func run(_ names: [String], dryRun: Bool = false, say: (String) -> Void = { _ in }) async throws {
        let status = try await client.clusterStatus()
        var leaving: [MemberStatus] = []
        for name in names {
            let member = try status.member(name)
            if !leaving.contains(where: { $0.id == member.id }) { leaving.append(member) }
        }
        let foresight = QuorumForesight(status, removing: leaving.map(\.name))
        for line in foresight.lines { say(line) }
        if let objection = foresight.objection(removing: leaving.map(\.name)), !force || foresight.voters.isEmpty {
            throw CLIError(.failed, "nothing was changed: \(objection).")
        }
        if dryRun { return }
        if !force { try await PictureWait(client: client, leaving: leaving.map(\.name)).run(atMost: wait) }
        _ = try await ClusterChange(client: client).perform(.change(leaving.map { .remove($0.id) })) { status in
            leaving.allSatisfy { status.find($0.id.description) == nil }
        }
        let list = QuorumForesight.list(leaving.map(\.name))
        say("\(list) \(leaving.count == 1 ? "is no longer a member" : "are no longer members")")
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
