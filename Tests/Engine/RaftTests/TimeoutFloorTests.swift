import Testing

@testable import Raft

/// On a busy machine leaders are late and not dead.
@Suite("Needless elections")
struct TimeoutFloorTests {
    @Test("Each needless election doubles the extra timeout up to a limit, and quiet time reduces it again")
    func doubles() {
        func at(_ minutes: UInt64) -> MonotonicTime { MonotonicTime(nanoseconds: minutes * 60_000_000_000) }
        var timeoutFloor = TimeoutFloor()
        timeoutFloor.shrink(at: at(1))
        #expect(timeoutFloor.milliseconds == 0)
        var grown: [UInt64] = []
        for minute in 1...4 as ClosedRange<UInt64> {
            timeoutFloor.grow(beyond: max(150, timeoutFloor.milliseconds), at: at(minute))
            grown.append(timeoutFloor.milliseconds)
        }
        #expect(grown == [300, 600, 800, 800])
        timeoutFloor.shrink(at: at(13))
        #expect(timeoutFloor.milliseconds == 800)
        timeoutFloor.shrink(at: at(14))
        #expect(timeoutFloor.milliseconds == 400)
        timeoutFloor.shrink(at: at(34))
        #expect(timeoutFloor.milliseconds == 100)
        timeoutFloor.shrink(at: at(10_000))
        #expect(timeoutFloor.milliseconds == 0)
    }

    /// A follower hears nothing more of its leader and is elected; the leader's next word comes later.
    /// - Returns: the least election timeout then.
    private func timeout(
        leaderSilentFor milliseconds: UInt64, connectionBreaks: Bool = false, _ mutations: Mutations = []
    ) -> UInt64 {
        var settings = Settings()
        settings.mutations = mutations
        var bench = Bench(
            recovered: RecoveredLog(hardState: HardState(term: Term(1)), snapshot: Bench.origin(3), entries: []),
            settings: settings)
        let heartbeat = AppendRequest(
            previousIndex: .zero, previousTerm: .zero, commit: .zero, entries: [], readRound: 0, sentAt: 1,
            electionTimeoutMilliseconds: 150)
        bench.hear(.appendRequest(heartbeat), from: 2, term: 1)
        if connectionBreaks { bench.step(.connectionLost(NodeID(2))) }
        let heard = bench.node.now
        func isSilent() -> Bool { bench.node.now.since(heard) < milliseconds * 1_000_000 }
        func wait() { bench.step(.tick(bench.node.now.advanced(byMilliseconds: 5))) }
        func answer(_ peer: UInt64) {
            let answer = AppendResponse(result: .alive, readRound: 0, sentAt: bench.node.now.nanoseconds)
            bench.hear(.appendResponse(answer), from: peer, term: 2)
        }
        while bench.node.role == .follower { wait() }
        bench.hear(.preVoteResponse(granted: true), from: 3, term: 1)
        bench.storeLast()
        bench.hear(.voteResponse(granted: true), from: 3, term: 2)
        bench.storeLast()
        while isSilent() {
            wait()
            answer(3)
        }
        answer(2)
        for _ in 0..<20 {
            wait()
            answer(3)
        }
        #expect(bench.node.role == .leader)
        return bench.node.leastElectionTimeout
    }

    @Test("A leader that was only late lengthens the timeout; one that was gone does not")
    func evidence() {
        #expect(timeout(leaderSilentFor: 400) == 375)
        #expect(timeout(leaderSilentFor: 900) == 150)
        #expect(timeout(leaderSilentFor: 400, connectionBreaks: true) == 150)
        #expect(timeout(leaderSilentFor: 400, .needlessElectionsForgotten) == 150)
    }

    @Test("The time for which a process was paused does not count as a peer's silence")
    func standstill() {
        func leads(_ mutations: Mutations) -> Bool {
            var bench = Bench.leader { $0.mutations = mutations }
            bench.step(.wake(MonotonicTime(nanoseconds: 4_000_000_000)))
            // The node now processes the messages that arrived meanwhile.
            bench.hearAnswer(.alive, from: 3, term: 2)
            bench.step(.tick(MonotonicTime(nanoseconds: 4_010_000_000)))
            return bench.node.role == .leader
        }
        #expect(leads([]))
        #expect(!leads(.pauseIsSilence))

        func follows(_ mutations: Mutations) -> Bool {
            var bench = Bench(term: 1, mutations: mutations)
            bench.hearAppend(after: 0, 0, term: 1)
            bench.step(.tick(MonotonicTime(nanoseconds: 1_210_000_000)))
            bench.step(.wake(MonotonicTime(nanoseconds: 9_000_000_000)))
            return bench.node.leader == NodeID(2)
        }
        #expect(follows([]))
        #expect(!follows(.pauseIsSilence))
    }
}
