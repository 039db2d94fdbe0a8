import Blobs
import ClusterStatus
import HTTPServer
import Raft
import Replica
import Testing
import TupleSpace

@testable import Cluster
@testable import starling

@Suite("When a server is ready") struct ReadinessTests {
    private func status(heard: [UInt64?] = [10, 20]) -> ServerStatus {
        var status = ServerStatus(
            cluster: ClusterStatus(id: ClusterID(7), server: "a"), node: NodeID(1), version: "1")
        status.leader = NodeID(2)
        for (i, silent) in ([0] + heard).enumerated() {
            let member = Member(
                id: NodeID(UInt64(i) + 1), name: ["a", "b", "c"][i], peerAddress: "h:1", clientAddress: "h:2",
                httpAddress: "h:3", publicKey: [])
            var shown = MemberStatus(member)
            (shown.role, shown.isReachable, shown.silentMilliseconds) = (.follower, true, silent)
            (shown.commitIndex, shown.lastIndex) = (LogIndex(2_000), LogIndex(2_000))
            status.cluster.members.append(shown)
        }
        status.commit = LogIndex(2_000)
        status.applied = LogIndex(2_000)
        return status
    }

    private func failed(
        _ status: ServerStatus, uptime: Duration = .seconds(1), for question: HealthCheck.Question = .writes
    ) -> [String] {
        ServerChecks.all(status, uptime: uptime).filter { !$0.isOK && $0.only ?? question == question }
            .map { "\($0.name): \($0.detail)" }
    }

    @Test("A fault that all servers can share leaves them ready") func sharedFaults() {
        var status = status()
        (status.leader, status.isDiskFull, status.overload) = (nil, true, .load)
        status.cluster.isCutOff = true
        #expect(failed(status, for: .ready).isEmpty && failed(status).count == 3)
        (status.leader, status.timeUnheardByLeader) = (NodeID(2), .seconds(9))
        #expect(failed(status, for: .ready).isEmpty, "an overload can delay every follower's messages")
        status.timeUnheardByLeader = .seconds(10)
        #expect(failed(status, for: .ready).map { $0.prefix { $0 != ":" } } == ["is-heard"])
    }

    @Test("A server that lacks its share of the files can write, but is not ready") func files() {
        var status = status()
        status.blobs.owed = 32
        #expect(failed(status, for: .ready) == ["has-files: picture files still to copy from the other servers: 32"])
        #expect(failed(status).isEmpty)
        (status.blobs.owed, status.isCountingBlobs) = (0, true)
        #expect(failed(status, for: .ready).count == 1)
    }

    @Test("The status table counts files with too few copies, and with none") func table() {
        var cluster = status().cluster
        (cluster.members[2].missingPictures, cluster.lostPictures) = (32, 1)
        #expect(
            cluster.lines.suffix(6).filter { $0.contains(":") } == [
                "problem: Files are lost", "    Picture and video files that no server has: 1.",
                "problem: Files are being copied", "    Picture and video files with too few copies: 32.",
            ])
    }

    @Test("A server with a leader, disk space and a vote is ready once it has caught up with all peers") func ready() {
        #expect(failed(status()).isEmpty)
    }

    @Test("The readiness report names what is missing") func missing() {
        var status = status()
        status.leader = nil
        #expect(failed(status) == ["has-leader: no leader is known in term \(status.term)"])
        status = self.status()
        status.isDiskFull = true
        status.mayVote = false
        status.timeBehindLeader = .seconds(10)
        #expect(failed(status).map { $0.prefix { $0 != ":" } } == ["disk-has-room", "may-vote", "caught-up"])
    }

    @Test("Lag counts by its time, however many entries it has, and only while there is a leader") func lag() {
        var status = status()
        (status.applied, status.timeBehindLeader) = (LogIndex(1), .seconds(9))
        #expect(failed(status, for: .ready).isEmpty)
        (status.applied, status.timeBehindLeader) = (LogIndex(1_999), .seconds(12))
        #expect(failed(status, for: .ready) == ["caught-up: 12 seconds behind the leader"])
        status.leader = nil
        #expect(failed(status, for: .ready).isEmpty)
    }

    @Test("A failed probe reaches the status and the report, even if nothing runs the checks any more") func probes() {
        let board = StatusBoard(status(), meters: Meters(), clock: ClusterClock())
        board.note(problems: [])
        board.note { $0.failedProbes = [.responds: "it hangs"] }
        #expect(board.current.cluster.problems == ["responds: it hangs"])
        #expect(board.current.cluster.own?.report?.fails(.responds) == true)
        for question in HealthCheck.Question.allCases {
            #expect(failed(board.current, for: question) == ["responds: it hangs"])
        }
    }

    @Test("A damaged server promises a repair only if it has a leader") func repair() {
        var status = status()
        status.mayVote = false
        #expect(failed(status, for: .ready).joined().hasSuffix("it is being repaired by the leader"))
        status.leader = nil
        #expect(failed(status, for: .ready).joined().contains("only a leader can repair it, and there is none"))
        status.cluster.members.removeLast(2)
        #expect(failed(status, for: .ready).joined().contains("starling operator salvage"))
    }

    @Test("A full disk is not called slow") func fullDisk() {
        var status = status()
        (status.isDiskFull, status.overload) = (true, .disk)
        #expect(failed(status).first == "commits-in-time: its disk is full")
        let meters = Meters()
        let board = StatusBoard(status, meters: meters, clock: ClusterClock())
        for isFull in [false, true] {
            meters.setDiskFull(isFull)
            #expect(board.isMisleading(.disksAreSlow([NodeID(1)])) == isFull)
            #expect(board.isMisleading(.overloaded(.disk)) == isFull && !board.isMisleading(.overloadEnded))
        }
    }

    @Test("If a server cannot commit, a check and a metric say why") func overload() {
        func causes(_ status: ServerStatus) -> [String] {
            let family = ServerMetrics.families(status).first { $0.name == "starling_server_overloaded" }
            let lines = PrometheusText.render(family.map { [$0] } ?? []).split(separator: "\n")
            return lines.filter { $0.hasSuffix("} 1") }.map(String.init)
        }
        var status = status()
        #expect(causes(status).isEmpty)
        status.overload = .followers([NodeID(3), NodeID(2)])
        #expect(
            failed(status) == [
                "commits-in-time: it waits for b and c, whose links or disks are too slow for the load, or whose disks are full"
            ])
        #expect(causes(status) == [#"starling_server_overloaded{cause="followers"} 1"#])
        status = self.status()
        status.cluster.isCutOff = true
        #expect(failed(status) == ["commits-in-time: the leader does not hear this server"])
        #expect(causes(status) == [#"starling_server_overloaded{cause="leader"} 1"#])
    }

    @Test("A new leader reports a member's own status until it knows more") func trailing() {
        var cluster = status().cluster
        cluster.members[1].matchIndex = .zero
        cluster.members[2].matchIndex = LogIndex(1_990)
        cluster.compare(leader: NodeID(2))
        #expect(cluster.members.map(\.trailsBy) == [0, 0, 10])
    }

    @Test("The status shows one leader, even while former leaders have not learned of their replacement")
    func handover() {
        var cluster = status().cluster
        cluster.members[2].role = .leader
        cluster.compare(leader: NodeID(2))
        #expect(cluster.members.map(\.role) == [.follower, .leader, .follower])
    }

    @Test("A server that has just started is unready until it has heard all peers, but only for a few seconds")
    func hearing() {
        #expect(failed(status(heard: [10, nil])) == ["hears-all: not heard yet since this server's start: c"])
        #expect(failed(status(heard: [10, nil]), uptime: .seconds(6)).isEmpty)
        // Silent by now, but heard before: that is for the others' checks.
        #expect(failed(status(heard: [10, 60_000])).isEmpty)
    }
}
