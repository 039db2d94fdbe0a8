import Cluster
import ClusterStatus
import HTTPServer
import StarlingThreads
import Timeouts

/// Has a server check the site's name again and again, and puts the facts into its report.
struct NameWatch: Sendable {
    /// The time between two checks. While something is wrong, somebody may be waiting for the result of a repair.
    private static let (pause, shortPause) = (Duration.seconds(15), Duration.seconds(5))
    /// While all is well, the parent zone is asked only at every so many checks. Its servers are somebody else's.
    private static let checksPerDelegation = 4

    let survey: NameSurvey
    let server: Server

    /// Call this when the server accepts connections. Runs until the task is cancelled.
    func run() async {
        let probe = PortProbe(name: survey.address.name, cluster: "\(server.clusterID)")
        var delegates: [NameReport.Delegate]?
        var count = 0
        while !Task.isCancelled {
            let before = machines
            let report = await check(by: probe, delegates: delegates)
            server.note { $0.name = report }
            let isWell = NameCheck(server.status.cluster).map {
                NameProblems($0).all.isEmpty && $0.orderProspect == .good
            }
            count += 1
            delegates = isWell == true && count % Self.checksPerDelegation != 0 ? report?.delegates : nil
            let deadline = ContinuousClock.now + (isWell == true ? Self.pause : Self.shortPause)
            // The server tells nobody when its members change.
            while ContinuousClock.now < deadline, await Task.pause(for: .seconds(1)) {
                guard machines != before else { continue }
                delegates = nil
                break
            }
        }
    }

    private var machines: [NameCheck.Machine] { server.status.cluster.members.map(NameCheck.Machine.init) }

    /// - Returns: nil unless this server is a member that other machines can reach.
    private func check(by probe: PortProbe, delegates: [NameReport.Delegate]?) async -> NameReport? {
        guard let host = server.status.cluster.hosts[server.name] else { return nil }
        // `starling setup` turns a failover on without restarting the server.
        let survey = survey.with(try? FailoverFolder(ServicePaths()).failover(of: server.name))
        var report = await blocking { survey.lookUp(from: host, delegates: delegates) }
        let own = NameCheck.Machine(server.name, at: report.ownAddresses, isUp: true)
        let before = machines.map { $0.name == own.name ? own : $0 }
        report.probes = await survey.probe(before, after: report, by: probe)
        let after = machines
        report.serving = before.filter { $0.isUp && ($0 == own || after.contains($0)) }.map(\.name)
        return report
    }
}
