import Testing

@testable import Raft

/// An idle cluster sends fewer heartbeats, and its servers sleep until something is due. Neither delays an election.
@Suite("Idle nodes")
struct RestTests {
    /// The leader of three near servers, which has just been elected.
    private func leader() -> Bench {
        var bench = Bench(
            recovered: RecoveredLog(hardState: HardState(term: Term(1)), snapshot: Bench.origin(3), entries: []),
            settings: Settings())
        bench.win(votes: 2...3)
        bench.stored(2)
        answer(&bench)
        return bench
    }

    private func answer(_ bench: inout Bench) {
        for peer in 2...3 as ClosedRange<UInt64> {
            let answer = AppendResponse(
                result: .accepted(match: bench.node.lastIndex), readRound: bench.node.leaderReads.round,
                sentAt: bench.node.now.nanoseconds)
            bench.hear(.appendResponse(answer), from: peer, term: 2)
        }
    }

    /// The heartbeats that one follower gets within this time.
    private func heartbeats(_ bench: inout Bench, milliseconds: Int = 1_000) -> Int {
        var count = 0
        for _ in 0..<milliseconds / 5 {
            bench.step(.tick(bench.node.now.advanced(byMilliseconds: 5)))
            count += bench.last.messages.count { $0.to == NodeID(2) }
            answer(&bench)
        }
        return count
    }

    @Test("A leader that nobody asks for anything sends a quarter of the heartbeats, until requests are frequent again")
    func fewerHeartbeats() throws {
        var bench = leader()
        #expect(bench.node.leastElectionTimeout == 150)
        #expect(heartbeats(&bench) >= 38)
        _ = heartbeats(&bench)
        #expect((9...11).contains(heartbeats(&bench)))
        #expect(bench.node.leastElectionTimeout == 300)
        bench.step(.read(context: 1))
        answer(&bench)
        #expect((18...21).contains(heartbeats(&bench)))
        for _ in 0..<4 {
            var effects = Effects()
            try bench.node.propose([1], into: &effects)
            if let write = effects.write { bench.step(.stored(write.sequence)) }
            answer(&bench)
            #expect(heartbeats(&bench, milliseconds: 500) >= 8)
        }
        #expect(bench.node.leastElectionTimeout == 150)
        #expect(heartbeats(&bench, milliseconds: 400) >= 15)
    }

    @Test("A leader at rest needs every other heartbeat answered, and notices soon that its followers are gone")
    func fewerAnswers() {
        var bench = leader()
        var unanswered = 0
        /// The heartbeats that want no answer, while the followers answer the others.
        func pass(milliseconds: Int) {
            for _ in 0..<milliseconds / 5 {
                bench.step(.tick(bench.node.now.advanced(byMilliseconds: 5)))
                for message in bench.last.messages {
                    guard case .appendRequest(let request) = message.body else { continue }
                    guard request.sentAt > 0 else {
                        unanswered += 1
                        continue
                    }
                    let answer = AppendResponse(
                        result: .accepted(match: bench.node.lastIndex), readRound: request.readRound,
                        sentAt: request.sentAt)
                    bench.hear(.appendResponse(answer), from: message.to.rawValue, term: 2)
                }
            }
        }
        pass(milliseconds: 900)
        #expect(unanswered == 0)
        pass(milliseconds: 1_100)
        unanswered = 0
        pass(milliseconds: 2_000)
        #expect((18...22).contains(unanswered))
        #expect(bench.node.role == .leader)
        let silentSince = bench.node.now
        while bench.node.role == .leader, bench.node.now.since(silentSince) < 1_000_000_000 {
            bench.step(.tick(bench.node.now.advanced(byMilliseconds: 5)))
        }
        #expect(bench.node.now.since(silentSince) <= 505_000_000)
    }

    @Test("A follower answers a heartbeat that needs no answer only if the logs differ")
    func silence() {
        var bench = Bench(term: 1)
        func hear(after index: UInt64, sentAt: UInt64) -> Int {
            let request = AppendRequest(
                previousIndex: LogIndex(index), previousTerm: Term(index), commit: .zero, entries: [], readRound: 0,
                sentAt: sentAt)
            bench.hear(.appendRequest(request), from: 2, term: 1)
            return bench.last.messages.count
        }
        #expect(hear(after: 0, sentAt: 1) == 1)
        #expect(hear(after: 0, sentAt: 0) == 0)
        #expect(bench.node.leader == NodeID(2))
        #expect(hear(after: 1, sentAt: 0) == 1)
    }

    @Test("A tick before nextTick changes nothing, and a tick at nextTick does what is due")
    func nextTick() {
        func shift(_ time: MonotonicTime, _ nanoseconds: Int64) -> MonotonicTime {
            MonotonicTime(nanoseconds: UInt64(Int64(time.nanoseconds) + nanoseconds))
        }
        var bench = leader()
        bench.step(.tick(shift(bench.node.nextTick, -1)))
        #expect(bench.last.isEmpty)
        bench.step(.tick(bench.node.nextTick))
        #expect(bench.last.messages.count == 2)

        var follower = Bench(term: 1)
        follower.hearAppend(after: 0, 0, term: 1)
        follower.storeLast()
        follower.node.learnTime(follower.node.now)
        follower.step(.tick(shift(follower.node.nextTick, -1)))
        #expect(follower.last.isEmpty && follower.node.leader == NodeID(2))
        follower.step(.tick(follower.node.nextTick))
        #expect(follower.node.role == .preCandidate)
    }

    @Test("A follower counts the leader's lease from the last message, not from when it wakes")
    func promise() {
        /// - Returns: the milliseconds from the leader's last message until the follower stands. The connection broke after 200.
        func stands(learnsTime: Bool) -> Int {
            var bench = Bench(term: 1)
            bench.hearAppend(after: 0, 0, term: 1)
            bench.storeLast()
            let heard = bench.node.now
            if learnsTime { bench.node.learnTime(heard) }
            var waited = 200
            bench.step(.tick(heard.advanced(byMilliseconds: 200)))
            bench.step(.connectionLost(NodeID(2)))
            while bench.node.role == .follower, waited < 2_000 {
                waited += 5
                bench.step(.tick(heard.advanced(byMilliseconds: UInt64(waited))))
            }
            return waited
        }
        #expect(stands(learnsTime: true) <= 255)
        #expect(stands(learnsTime: false) >= 350)
    }
}
