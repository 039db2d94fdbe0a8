import ClusterStatus
import Raft
import StarlingClient
import Timeouts
import ZeroMQ

/// Collects the voters' reports for a `StopVerdict` or a `ClusterDiagnosis`, at their client ports. It works with servers of all releases.
struct StopInquiry: Sendable {
    /// The time that a voter gets to answer, and to apply the entries that were committed before the question.
    private static let timeoutMilliseconds: UInt64 = 2_000

    let isEncrypted: Bool
    /// Asks any server for its status.
    let ask: @Sendable () async throws -> ClusterStatus

    /// Repeats the question until the server may stop, or the time is over. Shows what it waits for.
    /// - Throws: if no server answers, or the server is no member.
    func verdict(stopping server: String, waiting time: Duration) async throws -> StopVerdict {
        let deadline = ContinuousClock.now + time
        var shown: StopVerdict?
        while true {
            let status = try await ask()
            let latest = await verdict(stopping: try status.member(server).name, in: status)
            if latest.mayStop || ContinuousClock.now >= deadline { return latest }
            if latest != shown { Terminal.progress("waiting, because \(latest.text)\n") }
            shown = latest
            // No server announces that it has become sound.
            try await Task.sleep(for: .milliseconds(500))
        }
    }

    func verdict(stopping server: String, in status: ClusterStatus) async -> StopVerdict {
        let reports = await reports(of: status.voters.filter { $0.name != server }, in: status, waitsForLog: true)
        return StopVerdict(stopping: server, in: status, reports: reports)
    }

    /// The reports of those voters that answer.
    /// - Parameter waitsForLog: whether a voter gets time to apply the entries that `status` shows as committed.
    func reports(of voters: [MemberStatus], in status: ClusterStatus, waitsForLog: Bool) async -> [ClusterStatus] {
        await withTaskGroup(of: ClusterStatus?.self) { group in
            for voter in voters {
                group.addTask { await report(of: voter, in: status, since: waitsForLog ? status : nil) }
            }
            var reports: [ClusterStatus] = []
            for await case let report? in group { reports.append(report) }
            return reports
        }
    }

    private func report(of voter: MemberStatus, in status: ClusterStatus, since earlier: ClusterStatus?) async
        -> ClusterStatus?
    {
        // Behind NAT, a machine may not reach the address that its own server announces.
        if voter.name == status.server { return await Self.report(since: earlier, ask) }
        var settings = ClientSettings()
        settings.cluster = status.id.rawValue
        settings.operationTimeout = Self.timeoutMilliseconds
        settings.prefersLeader = false
        let key = isEncrypted ? CurvePublicKey(z85: voter.publicKey) : nil
        guard let endpoint = ServerEndpoint(voter.clientAddress, publicKey: key),
            let client = try? StarlingClient(servers: [endpoint], settings: settings)
        else { return nil }
        let report = await Self.report(since: earlier) { try await client.clusterStatus() }
        await client.close()
        return report
    }

    /// Under load, a sound follower is always a moment behind.
    private static func report(since status: ClusterStatus?, _ ask: () async throws -> ClusterStatus) async
        -> ClusterStatus?
    {
        let deadline = ContinuousClock.now + .milliseconds(timeoutMilliseconds)
        while let report = try? await ask() {
            guard let status, report.isBehind(status), ContinuousClock.now < deadline,
                await Task.pause(for: ClusterStatus.renewedEvery)
            else { return report }
        }
        return nil
    }
}

extension ClusterAddress {
    var isEncrypted: Bool { endpoints.contains { $0.publicKey != nil } }

    func verdict(stopping server: String, waiting time: Duration) async throws -> StopVerdict {
        try await withClient { client in
            let inquiry = StopInquiry(isEncrypted: isEncrypted) { try await client.clusterStatus() }
            return try await inquiry.verdict(stopping: server, waiting: time)
        }
    }
}
