import CommandArguments
import ClusterStatus
import Microblog
import Raft
import StarlingClient

struct ClusterStatusCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "status", abstract: "Show the servers, the leader, and the site's problems.",
        discussion: """
              starling cluster status
              starling cluster status --json
              starling cluster status --check || echo 'something is wrong'

            ★ leader, ● follower, ◌ learner, ○ candidate or unknown, ✗ unreachable. This is the view of the server that \
            answers; a leader knows most. Exits with 5 if no server answers, if the one that answers knows no leader, or if \
            full disks stop all writes.
            """)

    @OptionGroup var connection: ConnectionOptions
    @Flag(help: "Print JSON, as GET /v1/cluster answers.")
    var json = false

    @Flag(help: "Exit with 1 if there is any problem, except that no admin can be reached.")
    var check = false

    func run() async throws {
        let address = try ClusterAddress(try connection.settings(), as: .user)
        let text = try await address.withClient { client in try await Self.recentStatus { try await client.status() } }
        let status = try ClusterStatus.read(text)
        let others = status.voters.filter { $0.isReachable && $0.name != status.server }
        let reports = await StopInquiry(isEncrypted: address.isEncrypted) { status }
            .reports(of: ClusterDiagnosis.needsReports(status) ? others : [], in: status, waitsForLog: false)
        let diagnosis = ClusterDiagnosis(status, reports: reports)
        json ? Terminal.line(text) : show(status)
        if let failure = diagnosis.failure { throw CLIError(.unavailable, failure) }
        if check, case let count = status.faults.count, count > 0 {
            throw CLIError(.failed, "the site has \(Figures.count(count, "problem"))")
        }
    }

    /// Asks once more if the status has no leader, because it may be older than an election that has just ended.
    static func recentStatus(_ ask: () async throws -> String) async throws -> String {
        let text = try await ask()
        guard try ClusterStatus.read(text).leader == nil else { return text }
        // The next status is due within one interval. The second one allows for a busy server.
        try await Task.sleep(for: ClusterStatus.renewedEvery * 2)
        return try await ask()
    }

    private func show(_ status: ClusterStatus) {
        Terminal.line("cluster \(status.id), seen by server \(status.server)")
        for line in status.lines { Terminal.line(line) }
        if status.own?.appliedIndex == .zero, status.own?.lastIndex != .zero {
            Terminal.line("server \(status.server) has not applied its log yet, so it cannot count the tuples")
        } else {
            Terminal.line(
                "\(Figures.count(status.tuples, "tuple")), \(Figures.count(status.waiters, "waiting take")), "
                    + "\(Figures.count(status.sessions, "session"))"
            )
        }
        if let level = status.featureLevel { Terminal.line("feature level \(level)") }
        // An old server does not know that the upgraded ones pause.
        if status.own?.version != Version.number, status.featureLevel ?? 0 < Feature.previousRelease.level,
            case let upgraded = status.members.filter({ $0.version == Version.number }).map(\.name), !upgraded.isEmpty
        {
            Terminal.line(
                "the microblog answers 503 at \(upgraded.joined(separator: ", ")) until all servers are upgraded")
        }
        for (name, latency) in [("commit", status.commitLatency), ("durable", status.durableLatency)] {
            guard !latency.isEmpty else { continue }
            let figures = latency.map { "\($0.name) \(Figures.decimal($0.milliseconds, 2)) ms" }
            Terminal.line("\(name) latency: \(figures.joined(separator: ", "))")
        }
        for event in status.events.prefix(5) { Terminal.line(event.line) }
    }
}
