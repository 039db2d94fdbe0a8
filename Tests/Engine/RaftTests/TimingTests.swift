import Testing

@testable import Raft

/// The rules of timeouts that adapt to the round trips. `SimulationTests/DayTests.swift` shows what they come to, near and far.
@Suite("Timing")
struct TimingTests {
    /// A leader whose followers seemed near when it was elected, and then answered after 300 ms.
    private func slowLeader(waitedForDisk: Bool = false, _ mutations: Mutations = []) -> Bench {
        var settings = Settings()
        settings.mutations = mutations
        var bench = Bench(
            recovered: RecoveredLog(hardState: HardState(term: Term(1)), snapshot: Bench.origin(3), entries: []),
            settings: settings)
        bench.win(votes: 2...3)
        bench.step(.tick(MonotonicTime(nanoseconds: 3_100_000_000)))
        for peer in 2...3 as ClosedRange<UInt64> {
            let answer = AppendResponse(
                result: .alive, readRound: 0, sentAt: 2_800_000_000, waitedForDisk: waitedForDisk)
            bench.hear(.appendResponse(answer), from: peer, term: 2)
        }
        bench.step(.tick(MonotonicTime(nanoseconds: 3_140_000_000)))
        return bench
    }

    @Test("A follower does not go back to the timeout of a request that was overtaken")
    func overtakenTimeout() {
        var bench = Bench(
            recovered: RecoveredLog(hardState: HardState(term: Term(1)), snapshot: Bench.origin(3), entries: []),
            settings: Settings())
        for (sentAt, timeout) in [(2_000, 3_000), (1_000, 150)] as [(UInt64, UInt32)] {
            let request = AppendRequest(
                previousIndex: .zero, previousTerm: .zero, commit: .zero, entries: [], readRound: 0, sentAt: sentAt,
                electionTimeoutMilliseconds: timeout)
            bench.hear(.appendRequest(request), from: 2, term: 1)
        }
        #expect(bench.node.leastElectionTimeout == 3_000)
    }

    @Test("The leader announces a longer timeout at once, and slows its heartbeats only afterwards")
    func heartbeatsSlowLater() {
        func heartbeats(_ mutations: Mutations) -> (told: UInt32, first: Int, second: Int) {
            var bench = slowLeader(mutations)
            var told: UInt32 = 0
            var counts = [0, 0]
            for i in 0..<400 as Range<UInt64> {
                bench.step(.tick(MonotonicTime(nanoseconds: 3_141_000_000 + i * 5_000_000)))
                for message in bench.last.messages where message.to == NodeID(2) {
                    // The follower is silent, so it also gets urgent copies of the heartbeats.
                    guard case .appendRequest(let request) = message.body, !message.isUrgent else { continue }
                    told = max(told, request.electionTimeoutMilliseconds)
                    if i < 60 { counts[0] += 1 } else if i >= 200 { counts[1] += 1 }
                }
            }
            return (told, counts[0], counts[1])
        }
        let sound = heartbeats([])
        #expect(sound.told == 3_000)
        #expect(sound.first >= 5)
        #expect(sound.second <= 3)
        #expect(heartbeats(.paceGrowsAtOnce).first <= 2)
    }

    @Test("Answers that waited for the disk say nothing about the network")
    func disksAreNotMeasured() {
        #expect(slowLeader().node.leastElectionTimeout == 3_000)
        #expect(slowLeader(waitedForDisk: true).node.leastElectionTimeout == 150)
        #expect(slowLeader(waitedForDisk: true, .roundTripsIncludeDisk).node.leastElectionTimeout == 3_000)
    }

    @Test("A follower adopts the leader's election timeout, within the configured bounds")
    func timeoutsAreTold() {
        func told(_ milliseconds: UInt32, adaptive: ClosedRange<UInt64>? = 150...3_000) -> UInt64 {
            var settings = Settings()
            settings.adaptiveTimeoutMilliseconds = adaptive
            var bench = Bench(
                recovered: RecoveredLog(hardState: HardState(), snapshot: Bench.origin(3), entries: []),
                settings: settings)
            let request = AppendRequest(
                previousIndex: .zero, previousTerm: .zero, commit: .zero, entries: [], readRound: 0, sentAt: 1,
                electionTimeoutMilliseconds: milliseconds)
            bench.hear(.appendRequest(request), from: 2, term: 1)
            return bench.node.status.electionTimeoutMilliseconds
        }
        #expect(told(1_000) == 1_000)
        #expect(told(1) == 150)
        #expect(told(.max) == 3_000)
        #expect(told(0) == 300)
        #expect(told(1_000, adaptive: nil) == 300)
    }

    @Test("A late reply to an earlier pre-vote request still counts")
    func lateAnswer() {
        func role(_ mutations: Mutations) -> Role {
            var bench = Bench(mutations: mutations)
            bench.step(.tick(MonotonicTime(nanoseconds: 2_000_000_000)))
            let first = bench.last.messages
            bench.step(.tick(MonotonicTime(nanoseconds: 2_700_000_000)))
            #expect(first.count == 2)
            #expect(bench.last.messages.count == 2)
            bench.hear(
                .preVoteResponse(VoteResponse(granted: true, sentAt: 2_000_000_000)), from: 2, term: 0)
            return bench.node.role
        }
        #expect(role([]) == .candidate)
        #expect(role(.lateAnswersAreLost) == .preCandidate)
    }

    @Test("If two servers ask for votes at once, one gives way")
    func oneGivesWay() {
        var cluster = TestCluster(3)
        cluster.crash(3)
        cluster.expire(1)
        cluster.expire(2)
        #expect(cluster[1].role == .preCandidate && cluster[2].role == .preCandidate)
        cluster.settle()
        #expect(cluster.leaders == [2])
    }

    // MARK: Broken connections

    @Test("A broken connection to the leader shortens the election timeout, unless the leader is heard again")
    func connectionLost() {
        /// - Returns: after how many milliseconds the follower stands, at most 2000.
        func stands(after word: Message.Body?, from: UInt64 = 2, lost: UInt64 = 2, _ mutations: Mutations = []) -> Int {
            var bench = Bench(
                recovered: RecoveredLog(hardState: HardState(), snapshot: Bench.origin(3), entries: []),
                settings: {
                    var settings = Settings()
                    settings.mutations = mutations
                    return settings
                }())
            let request = AppendRequest(
                previousIndex: .zero, previousTerm: .zero, commit: .zero, entries: [], readRound: 0, sentAt: 1,
                electionTimeoutMilliseconds: 1_000)
            bench.hear(.appendRequest(request), from: 2, term: 1)
            bench.storeLast()
            bench.step(.connectionLost(NodeID(lost)))
            if let word { bench.hear(word, from: from, term: 1) }
            var waited = 0
            while bench.node.role == .follower, waited < 2_000 {
                waited += 5
                bench.step(.tick(MonotonicTime(nanoseconds: 1_000_000_000 + UInt64(waited) * 1_000_000)))
            }
            return waited
        }
        #expect((150...205).contains(stands(after: nil)))
        #expect(stands(after: nil, lost: 3) >= 1_000)
        #expect(stands(after: .readIndexResponse(context: 9, index: nil)) >= 1_000)
        #expect((150...205).contains(stands(after: .readIndexResponse(context: 9, index: nil), from: 3)))
        #expect(stands(after: .readIndexResponse(context: 9, index: nil), .leaderStaysLost) <= 205)
    }

    @Test("A leader sends heartbeats more often after a connection breaks")
    func leaderHurries() {
        var bench = slowLeader()
        for i in 0..<300 as Range<UInt64> {
            bench.step(.tick(MonotonicTime(nanoseconds: 3_141_000_000 + i * 5_000_000)))
            for peer in 2...3 as ClosedRange<UInt64> {
                bench.hear(
                    .appendResponse(AppendResponse(result: .alive, readRound: 0, sentAt: 0)), from: peer, term: 2)
            }
        }
        func heartbeats() -> Int {
            var count = 0
            for i in 0..<50 as Range<UInt64> {
                bench.step(.tick(MonotonicTime(nanoseconds: bench.node.now.nanoseconds + 5_000_000)))
                count += bench.last.messages.count { $0.to == NodeID(2) }
                _ = i
            }
            return count
        }
        #expect(heartbeats() <= 1)
        bench.step(.connectionLost(NodeID(2)))
        #expect(heartbeats() >= 8)
    }

    @Test("Messages from many non-members never crowd members out of the known peers")
    func strangers() {
        var bench = Bench(term: 1)
        func hear(_ id: UInt64) {
            bench.hear(.timeoutNow, from: id, term: 1)
        }
        hear(2)
        for stranger in 100..<300 as Range<UInt64> { hear(stranger) }
        #expect(bench.node.known.all.count == KnownPeers.limit)
        #expect(bench.node.known[NodeID(299)] != nil && bench.node.known[NodeID(100)] == nil)
        hear(3)
        #expect(bench.node.known[NodeID(3)] != nil && bench.node.known[NodeID(2)] != nil)
    }

    // MARK: Disks

    @Test("A voter with a slow disk gives its candidate time after the vote has left")
    func slowVoterWaits() {
        var bench = Bench(term: 1)
        bench.hear(.voteRequest(lastIndex: .zero, lastTerm: .zero), from: 2, term: 2)
        let vote = bench.last.write?.sequence ?? .zero
        func role(atMilliseconds time: UInt64) -> Role {
            bench.step(.tick(MonotonicTime(nanoseconds: time * 1_000_000)))
            return bench.node.role
        }
        #expect(role(atMilliseconds: 2_400) == .follower)
        bench.step(.stored(vote))
        #expect(bench.votes == [true])
        #expect([3_400, 6_000].map(role) == [.follower, .preCandidate])
    }

    @Test("A server does not campaign while its disk hangs")
    func hangingDiskDoesNotStand() {
        func role(_ mutations: Mutations) -> Role {
            var bench = Bench(mutations: mutations)
            bench.hearAppend(after: 0, 0, term: 1)
            bench.storeLast()
            bench.hearAppend([1], after: 0, 0, term: 1)  // never stored
            for time in [3_000_000_000, 3_200_000_000] as [UInt64] {  // it sticks to the leader until in between
                bench.step(.tick(MonotonicTime(nanoseconds: time)))
            }
            return bench.node.role
        }
        #expect(role([]) == .follower)
        #expect(role(.hangingDiskStands) == .preCandidate)
    }
}
