import Testing

@testable import Raft

/// Servers whose data directory was put back from an older copy: they do not know it, and the others do.
@Suite("Disks that went back in time")
struct RememberingTests {
    @Test("A server that learns that it has lost entries does not vote until it is repaired")
    func forgetful() {
        func votes(_ mutations: Mutations) -> [Bool] {
            var bench = Bench(term: 3, log: [1, 2], mutations: mutations)
            bench.step(.reminded(of: LogIndex(5), in: Term(4)))
            bench.storeLast()
            bench.hear(.voteRequest(lastIndex: LogIndex(9), lastTerm: Term(3)), from: 2, term: 5)
            bench.storeLast()
            return bench.votes
        }
        #expect(votes([]) == [false])
        #expect(votes(.olderCopyVotes) == [true])

        var bench = Bench(term: 3, log: [1, 2])
        bench.step(.reminded(of: LogIndex(5), in: Term(4)))
        #expect(bench.last.forgotten?.had == LogIndex(5) && bench.last.forgotten?.has == LogIndex(2))
        #expect(!bench.node.mayVote && bench.node.term == Term(4))
        bench.storeLast()
        // It may have voted for the leader of term 4, and have forgotten what that one had from it.
        bench.hearAppend([3, 4, 4], after: 2, 2, commit: 5, term: 4)
        bench.storeLast()
        #expect(bench.node.commit == LogIndex(5) && !bench.node.mayVote)
        bench.hearAppend([5], after: 5, 4, commit: 6, from: 3, term: 5)
        bench.storeLast()
        #expect(bench.node.mayVote)
        #expect(bench.node.checkInvariants() == [])
    }

    @Test("A vote that is not yet sent is dropped when the server learns that it has lost entries")
    func untoldVote() {
        var bench = Bench(term: 3, log: [1, 2])
        bench.hear(.voteRequest(lastIndex: LogIndex(2), lastTerm: Term(2)), from: 2, term: 4)
        let vote = bench.last.write?.sequence
        bench.step(.reminded(of: LogIndex(5), in: Term(4)))
        if let vote { bench.step(.stored(vote)) }
        #expect(vote != nil && bench.votes == [])
    }

    @Test("A reminder does not stop a server that has caught up, or that leads")
    func complete() {
        var complete = Bench(term: 3, log: [1, 2])
        complete.step(.reminded(of: LogIndex(2), in: Term(3)))
        #expect(complete.last.isEmpty && complete.node.mayVote)
        var leader = Bench.leader()
        leader.step(.reminded(of: LogIndex(9), in: Term(2)))
        #expect(leader.last.isEmpty && leader.node.role == .leader)
    }

    private func reminders(_ bench: Bench) -> [LogIndex] { bench.last.reminders.map { $0.index } }

    @Test("A leader remembers what others acknowledged, even after it has stepped down")
    func leaderRemembers() throws {
        var bench = Bench.leader()
        for _ in 0..<2 {
            var effects = Effects()
            try bench.node.propose([1], into: &effects)
            if let write = effects.write { bench.step(.stored(write.sequence)) }
        }
        bench.hearAnswer(.accepted(match: LogIndex(3)), from: 2, term: 2)
        #expect(bench.node.commit == LogIndex(3))
        let lacksTwo = AppendResponse.Result.rejected(
            previousIndex: LogIndex(3), hintIndex: LogIndex(1), hintTerm: Term(2))
        bench.hearAnswer(lacksTwo, from: 2, term: 2)
        #expect(reminders(bench) == [LogIndex(3)])
        bench.hearAppend(after: 0, 0, from: 3, term: 3)
        #expect(bench.node.role == .follower)
        bench.step(.peerLog(NodeID(2), last: LogIndex(1), commit: .zero))
        #expect(reminders(bench) == [LogIndex(3)])
        bench.step(.peerLog(NodeID(2), last: LogIndex(3), commit: .zero))
        bench.step(.peerLog(NodeID(3), last: LogIndex(1), commit: .zero))
        #expect(reminders(bench) == [])
    }

    @Test("A member is reminded if its log is shorter than the commit index that it reported earlier")
    func othersRemember() {
        var bench = Bench(term: 1, log: [1])
        bench.step(.peerLog(NodeID(3), last: LogIndex(8), commit: LogIndex(5)))
        bench.step(.peerLog(NodeID(3), last: LogIndex(5), commit: .zero))
        #expect(reminders(bench) == [], "another leader may have taken the rest back")
        bench.step(.peerLog(NodeID(3), last: LogIndex(4), commit: .zero))
        #expect(reminders(bench) == [LogIndex(5)])
        bench.step(.peerLog(NodeID(77), last: LogIndex(8), commit: LogIndex(8)))
        bench.step(.peerLog(NodeID(77), last: .zero, commit: .zero))
        #expect(reminders(bench) == [], "a stranger")
    }

    @Test("Only a report that was made after the longer log was known proves a loss")
    func certainty() {
        var bench = Bench(term: 1, log: [1])
        let learnedAt = bench.node.now
        bench.step(.peerLog(NodeID(3), last: LogIndex(8), commit: LogIndex(8)))
        bench.step(.tick(learnedAt.advanced(byMilliseconds: 10)))
        bench.step(.peerLog(NodeID(3), last: LogIndex(4), commit: .zero, madeAfter: learnedAt))
        #expect(bench.last.reminders.map(\.isCertain) == [false])
        bench.step(.peerLog(NodeID(3), last: LogIndex(4), commit: .zero, madeAfter: bench.node.now))
        #expect(bench.last.reminders.map(\.isCertain) == [true])
        bench.step(.peerLog(NodeID(3), last: .zero, commit: LogIndex(21), madeAfter: bench.node.now))
        #expect(bench.last.reminders.isEmpty, "it is installing a snapshot")
    }

    @Test("A server whose committed entries are overwritten reports the loss once")
    func lost() {
        func restarted(committed: UInt64) -> Bench {
            Bench(
                recovered: RecoveredLog(
                    hardState: HardState(term: Term(2)), snapshot: Bench.origin(3),
                    entries: Bench.entries([1, 2, 2, 2]), committed: LogIndex(committed)))
        }
        var bench = restarted(committed: 3)
        bench.hearAppend([3], after: 1, 1, from: 3, term: 3)
        #expect(bench.last.lostEntries == LostEntries(from: LogIndex(2), through: LogIndex(3), areApplied: false))
        #expect(bench.last.write?.committed == LogIndex(1))
        #expect(bench.log == [1, 3])
        bench.hearAppend([4], after: 1, 1, from: 2, term: 4)
        #expect(bench.last.lostEntries == nil)

        var ordinary = restarted(committed: 1)
        ordinary.hearAppend([3], after: 1, 1, from: 3, term: 3)
        #expect(ordinary.last.lostEntries == nil && ordinary.log == [1, 3])
    }

    @Test("Committed entries stay, and a leader with conflicting entries is reported")
    func applied() {
        var bench = Bench(term: 1)
        bench.hearAppend([1, 1], after: 0, 0, commit: 2, term: 1)
        bench.storeLast()
        bench.hearAppend([3, 3], after: 1, 1, from: 3, term: 3)
        #expect(bench.last.lostEntries == LostEntries(from: LogIndex(2), through: LogIndex(2), areApplied: true))
        #expect(bench.log == [1, 1] && bench.answers == [])
    }
}
