import CommandArguments
import ClusterStatus
import Glibc
import StarlingClient
import WebBasics

struct ClusterWatchCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "watch", abstract: "Show the cluster's status live, until Ctrl-C.",
        discussion: """
              starling cluster watch --interval 0.5

            In a terminal the status is redrawn; otherwise a line is printed when something changes. With --json, the \
            whole status is printed each time, in one line.
            """)

    @Option(help: ArgumentHelp("Seconds between two updates, at least 0.1.", valueName: "seconds"))
    var interval: Double = 1
    @OptionGroup var connection: ConnectionOptions
    @Flag(help: "Print JSON, a line for each update.")
    var json = false

    func validate() throws {
        try checkRange("--interval", interval, in: 0.1...3_600)
    }

    func run() async throws {
        let redraws = isatty(STDOUT_FILENO) == 1 && !json
        try await connection.withClient { client in
            var watched = WatchedCluster()
            while true {
                var text: String?
                var trouble = ""
                do { text = try await client.status() } catch { trouble = "\(error)" }
                if json {
                    Terminal.line(text ?? "{\"error\":\"no server answers\"}")
                } else if redraws {
                    redraw(try text.map { try ClusterStatus.read($0) }, trouble)
                } else {
                    let status = try text.map { try ClusterStatus.read($0) }
                    for line in watched.newLines(status, trouble) { Terminal.line(line) }
                }
                // Servers do not tell clients when their status changes.
                try await Task.sleep(for: .milliseconds(Int64(interval * 1_000)))
            }
        }
    }

    private func redraw(_ status: ClusterStatus?, _ trouble: String) {
        var lines: [String] = []
        if let status {
            lines.append("cluster \(status.id), seen by server \(status.server); Ctrl-C ends this")
            lines += status.lines
            for joiner in status.joining { lines.append("asks to join: \(joiner.name) at \(joiner.peerAddress)") }
            lines.append("")
            lines.append(
                "\(Figures.count(status.tuples, "tuple")), \(Figures.count(status.waiters, "waiting take")), "
                    + "\(Figures.count(status.sessions, "session"))")
            lines.append("")
            lines += status.events.prefix(10).map(\.line)
        } else {
            lines.append("no server answers: \(trouble)")
        }
        Terminal.picture(lines)
    }
}

/// Remembers what was printed, so that only changes are printed as new lines.
struct WatchedCluster {
    private var lastState = ""
    private var lastEvent: String?

    mutating func newLines(_ status: ClusterStatus?, _ trouble: String) -> [String] {
        guard let status else { return tell("no server answers: \(trouble)") }
        let members = status.members.map { "\(ClusterStatus.mark($0))\($0.name)" }.joined(separator: " ")
        let term = status.own?.term.map { ", term \($0)" } ?? ""
        var lines = tell("\(members)  leader \(status.leader ?? "unknown")\(term), seen by \(status.server)")
        // Events can be compared only with those of the same server. All events before the last printed one are old.
        let fresh = status.events.prefix { "\(status.server) \($0.line)" != lastEvent }
        if lastEvent != nil {
            lines += fresh.reversed().map {
                "\(Timestamp.iso8601(milliseconds: $0.millisecondsSince1970))  \(status.server): \($0.text)"
            }
        }
        lastEvent = status.events.first.map { "\(status.server) \($0.line)" } ?? lastEvent
        return lines
    }

    private mutating func tell(_ state: String) -> [String] {
        guard state != lastState else { return [] }
        lastState = state
        return [state]
    }
}
