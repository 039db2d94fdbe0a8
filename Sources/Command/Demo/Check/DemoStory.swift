import Cluster
import ClusterStatus
import Foundation
import Glibc
import Microblog
import OutgoingHTTP
import PluralNouns
import Raft
import StarlingClient
import TupleSpace

/// The steps of `demo --check`, in order. Each step throws an error if the cluster does not behave as expected.
struct DemoStory {
    let cluster: DemoCluster
    let posts: DemoPosts?
    let kills: Int
    /// A random topic separates the posts of this run from earlier ones in the same directory.
    private let topic = "check-\(UInt32.random(in: 1 ... .max))"
    private let marks = CheckMarks()
    private let clock = ContinuousClock()

    init(cluster: DemoCluster, posts: DemoPosts?, kills: Int) {
        self.cluster = cluster
        self.posts = posts
        self.kills = kills
    }

    func play() async throws {
        try await start(then: "servers \(cluster.names.joined(separator: ", ")) started")
        if let posts { try await load(posts) }
        try await postAtEach()
        let writers = CheckWriters(topic: topic, cluster: cluster)
        try await writers.begin()
        do {
            try await killLeaders(under: writers)
        } catch {
            await writers.end()
            throw error
        }
        await writers.end()
        let figures = writers.figures
        marks.done(
            "writers stopped: \(Figures.count(figures.acknowledged, "post")) acknowledged, "
                + "\(Figures.grouped(figures.unknown)) of unknown outcome; the longest any waited was "
                + "\(Figures.text(figures.longest))"
        )
        let comparison = CheckComparison(cluster: cluster, topic: topic)
        let before = try await comparison.compare(writers.acknowledged, sent: figures.sent)
        marks.done("all \(cluster.names.count, "server") have \(before.text)")
        try await stop()
        try await start(then: "all started again on \(Figures.count(before.total, "post"))")
        let after = try await comparison.compare(writers.acknowledged, sent: figures.sent)
        guard after == before else {
            throw CLIError(.failed, "after the restart the servers have \(after.text), and had \(before.text)")
        }
        marks.done("all \(cluster.names.count, "server") still have \(after.text)")
        try await stop()
    }

    // MARK: Steps

    private func start(then text: String) async throws {
        let began = clock.now
        for name in cluster.names { try cluster.start(name) }
        let leader = try await cluster.wait(for: "a leader is elected") { await cluster.leader() }
        let elected = clock.now - began
        try await cluster.waitUntilReady()
        marks.done(
            "\(text): leader \(leader) after \(Figures.text(elected)), all ready after "
                + "\(Figures.text(clock.now - began))"
        )
    }

    private func stop() async throws {
        let began = clock.now
        let problems = await cluster.stopAll()
        guard problems.isEmpty else {
            throw CLIError(.failed, "not every server stopped cleanly: \(problems.joined(separator: "; "))")
        }
        marks.done("all stopped cleanly after \(Figures.text(clock.now - began))")
    }

    private func load(_ posts: DemoPosts) async throws {
        try await ClusterAddress(cluster).withClient { client in
            if let loader = try posts.fortuneLoader(client) { try await load(loader) }
            let count = try await posts.loadSamples(into: cluster)
            marks.done("\(Figures.count(count, "post")) by invented people")
        }
    }

    private func load(_ loader: FortuneLoader) async throws {
        let began = clock.now
        let summary = try await loader.load { _ in }
        guard summary.refused.isEmpty, summary.posts == loader.total else {
            throw CLIError(.failed, "not all was loaded: \(summary.lines.joined(separator: "; "))")
        }
        let rate = Double(summary.posted) / (Figures.milliseconds(clock.now - began) / 1_000)
        marks.done("\(summary.lines.joined(separator: "; ")); \(Figures.count(Int(rate), "post")) a second")
    }

    /// Posts at each server over HTTP, and reads each post at every server.
    private func postAtEach() async throws {
        for name in cluster.names {
            let message = "posted at \(name)"
            guard let server = cluster.server(name) else { continue }
            let tuple = #"["check","\#(topic)-servers","\#(message)"]"#
            let response = try await ask(server.httpAddress, "tuples", #"{"tuple":\#(tuple)}"#)
            guard response.status == 201 else { throw Self.unexpected("a post at \(name)", response) }
            for reader in cluster.plan.servers {
                let found = try await ask(reader.httpAddress, "read", #"{"template":\#(tuple)}"#)
                guard found.status == 200 else { throw Self.unexpected("\"\(message)\" read at \(reader.name)", found) }
            }
        }
        marks.done("a post at each server was read at all of them at once")
    }

    /// Repeats a request while there is no leader. A busy machine may have an election at any time, and a refused request has no effect.
    private func ask(_ address: String, _ what: String, _ body: String) async throws -> OutgoingReply {
        try await cluster.wait(for: "\(address) knows a leader") {
            let response = try await DemoCluster.ask(
                address, "/v1/spaces/blog/\(what)", body: body, within: .seconds(20))
            return response.status == 503 ? nil : response
        }
    }

    static func unexpected(_ what: String, _ response: OutgoingReply) -> CLIError {
        CLIError(
            .failed, "\(what): HTTP \(response.status), \(String(decoding: response.body.prefix(500), as: UTF8.self))")
    }

    // MARK: Killing

    private static let longestPause = Duration.milliseconds(1_500)

    private func killLeaders(under writers: CheckWriters) async throws {
        var worst = Duration.zero
        for round in 1...kills {
            var took = try await killLeader(round, under: writers)
            // A busy machine may pause for longer now and then, so try again. A slow cluster would fail all attempts.
            for _ in 1...2 where took >= Self.longestPause { took = try await killLeader(round, under: writers) }
            worst = max(worst, took)
        }
        guard worst < Self.longestPause else {
            throw CLIError(
                .failed,
                "after a kill -9 of the leader writes succeeded again after \(Figures.text(worst)), and not within 1.5 "
                    + "s"
            )
        }
        if kills > 1 {
            marks.done("\(kills, "leader") killed: writes succeeded again within \(Figures.text(worst)) each time")
        }
    }

    /// - Returns: the time from the kill to the first acknowledgement of a post that was sent after it.
    private func killLeader(_ round: Int, under writers: CheckWriters) async throws -> Duration {
        try await Task.sleep(for: .milliseconds(400))
        let leader = try await cluster.wait(for: "a leader is known") { await cluster.leader() }
        let killed = clock.now
        await cluster.kill(leader)
        let first = try await writers.firstSuccess(at: cluster.names.filter { $0 != leader })
        let took = first - killed
        let next = try await cluster.wait(for: "another leader is known") { await cluster.leader() }
        // Give the restarted server some entries to catch up with.
        try await Task.sleep(for: .milliseconds(400))
        let restarted = clock.now
        try cluster.start(leader)
        let behind = try await catchUp(leader)
        marks.done(
            "\(kills > 1 ? "kill \(round): " : "")leader \(leader) killed with -9 under load, \(next) leads; writes "
                + "succeed again after \(Figures.text(took)); \(leader) started again and caught up "
                + "\(Figures.count(behind, "entry", "entries")) after \(Figures.text(clock.now - restarted))"
        )
        return took
    }

    /// Waits until the server has applied everything that was committed at its return.
    /// - Returns: how many entries it was behind at its first answer.
    private func catchUp(_ name: String) async throws -> Int {
        let others = cluster.names.filter { $0 != name }
        let target = try await cluster.wait(for: "the others' commit index is known") {
            var highest: LogIndex?
            for other in others {
                if let commit = await cluster.status(at: other)?.own?.commitIndex {
                    highest = max(highest ?? .zero, commit)
                }
            }
            return highest
        }
        var behind: Int?
        return try await cluster.wait(for: "server \(name) has caught up", within: .seconds(60)) {
            guard let applied = await cluster.status(at: name)?.own?.appliedIndex else { return nil }
            behind = behind ?? max(0, target - applied)
            guard applied >= target, await cluster.isReady(name) else { return nil }
            return behind
        }
    }
}
