import CommandArguments
import ClusterStatus
import PluralNouns
import StarlingClient

struct ClusterStatusCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "status", abstract: "Show the servers, the leader, and how far the others are behind.",
        discussion: """
              starling cluster status
              starling cluster status --json

            ★ leader, ● follower, ◌ learner, ○ candidate or unknown, ✗ unreachable. This is the view of the server that \
            answers; a leader knows most. Exits with 5 if no server answers, or if the one that answers knows no leader.
            """)

    @OptionGroup var connection: ConnectionOptions
    @Flag(help: "Print JSON, as GET /v1/cluster answers.")
    var json = false

    func run() async throws {
        let text = try await connection.withClient { client in try await Self.recentStatus { try await client.status() }
        }
        let status = try ClusterStatus.read(text)
        json ? Terminal.line(text) : show(status)
        guard status.leader != nil else {
            throw CLIError(
                .unavailable,
                "server \(status.server) knows of no leader: is a majority of the \(status.members.count, "server") "
                    + "running?"
            )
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
        Terminal.line(
            "\(Figures.count(status.tuples, "tuple")), \(Figures.count(status.waiters, "waiting take")), "
                + "\(Figures.count(status.sessions, "session"))"
        )
        if let level = status.featureLevel { Terminal.line("feature level \(level)") }
        for (name, latency) in [("commit", status.commitLatency), ("durable", status.durableLatency)] {
            guard !latency.isEmpty else { continue }
            let figures = latency.map { "\($0.name) \(Figures.decimal($0.milliseconds, 2)) ms" }
            Terminal.line("\(name) latency: \(figures.joined(separator: ", "))")
        }
        for event in status.events.prefix(5) { Terminal.line(event.line) }
    }
}
