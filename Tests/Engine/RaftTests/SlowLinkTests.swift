import Raft
import Testing

/// Entries that take long to arrive hold up neither signs of life nor news of what is committed, and are not sent twice.
@Suite("A slow link")
struct SlowLinkTests {
    private struct Sent: Equatable {
        var isUrgent = false
        var previous: UInt64
        var entries = 0
        var commit: UInt64 = 1
    }

    /// The requests that the last step sent to server 2.
    private func sent(_ effects: Effects) -> [Sent] {
        effects.messages.compactMap { message in
            guard message.to == NodeID(2), case .appendRequest(let request) = message.body else { return nil }
            return Sent(
                isUrgent: message.isUrgent, previous: request.previousIndex.rawValue, entries: request.entries.count,
                commit: request.commit.rawValue)
        }
    }

    /// Entries 2 and 3 of 100 kB each are on their way since 3 s.
    private func leader(_ change: (inout Settings) -> Void = { _ in }) throws -> Bench {
        var bench = Bench.leader(change)
        for index in 2...3 as ClosedRange<UInt64> {
            var effects = Effects()
            try bench.node.propose([UInt8](repeating: 1, count: 100_000), into: &effects)
            #expect(sent(effects) == [Sent(previous: index - 1, entries: 1)])
            if let write = effects.write { bench.step(.stored(write.sequence)) }
        }
        return bench
    }

    private func tick(_ bench: inout Bench, _ milliseconds: UInt64) {
        bench.step(.tick(MonotonicTime(nanoseconds: milliseconds * 1_000_000)))
    }

    private func answer(_ bench: inout Bench, _ result: AppendResponse.Result, sentAt milliseconds: UInt64) {
        let response = AppendResponse(result: result, readRound: 0, sentAt: milliseconds * 1_000_000)
        bench.hear(.appendResponse(response), from: 2, term: 2)
    }

    @Test("Heartbeats go ahead of long entries; their answers cause nothing to be sent again")
    func heartbeats() throws {
        var bench = try leader()
        tick(&bench, 3_050)
        #expect(sent(bench.last) == [Sent(isUrgent: true, previous: 1)])
        answer(&bench, .accepted(match: LogIndex(1)), sentAt: 3_050)
        #expect(sent(bench.last) == [])
    }

    @Test("A follower is told at once what is committed of the entries that it has, though others are on their way")
    func commitment() throws {
        var bench = try leader()
        tick(&bench, 3_050)
        answer(&bench, .accepted(match: LogIndex(2)), sentAt: 3_000)
        #expect(bench.node.commit == LogIndex(2))
        #expect(sent(bench.last) == [Sent(isUrgent: true, previous: 2, commit: 2)])
    }

    @Test("A heartbeat sent after long entries detects their loss, and only then are they resent")
    func loss() throws {
        var bench = try leader()
        tick(&bench, 3_050)
        tick(&bench, 3_260)
        #expect(sent(bench.last) == [Sent(isUrgent: true, previous: 1), Sent(previous: 3)])
        answer(&bench, .accepted(match: LogIndex(1)), sentAt: 3_260)
        let rejected = AppendResponse.Result.rejected(
            previousIndex: LogIndex(3), hintIndex: LogIndex(1), hintTerm: Term(2))
        answer(&bench, rejected, sentAt: 3_260)
        // Whether the logs agree there is asked without them.
        #expect(sent(bench.last) == [Sent(previous: 1)])
        answer(&bench, .accepted(match: LogIndex(1)), sentAt: 3_260)
        #expect(sent(bench.last) == [Sent(previous: 1, entries: 2)])
        #expect(bench.node.checkInvariants() == [])
    }

    @Test("A rejection counts even if the answer to a later, urgent heartbeat has overtaken it")
    func overtakenRejection() throws {
        var bench = Bench.leader { _ in }
        var effects = Effects()
        try bench.node.propose([1], into: &effects)
        answer(&bench, .accepted(match: LogIndex(1)), sentAt: 3_000)
        tick(&bench, 3_120)
        answer(&bench, .accepted(match: LogIndex(1)), sentAt: 3_120)
        let rejected = AppendResponse.Result.rejected(
            previousIndex: LogIndex(2), hintIndex: LogIndex(1), hintTerm: Term(2))
        answer(&bench, rejected, sentAt: 3_060)
        #expect(sent(bench.last) == [Sent(previous: 1, entries: 1)])
    }

    @Test("The time that long entries take is not taken for the network's round trip")
    func roundTrips() throws {
        var bench = try leader { $0.adaptiveTimeoutMilliseconds = 150...3_000 }
        for time in stride(from: 3_025 as UInt64, through: 3_900, by: 25) {
            tick(&bench, time)
            answer(&bench, .alive, sentAt: time)
        }
        #expect(bench.node.role == .leader)
        answer(&bench, .accepted(match: LogIndex(3)), sentAt: 3_000)
        tick(&bench, 3_925)
        #expect(bench.node.status.electionTimeoutMilliseconds == 150)
    }

    @Test(
        "Late acceptances and late rejections in turn do not send the entries again and again",
        arguments: [([], 1), (.lateAnswersRepeatProbes, 9)] as [(Mutations, Int)])
    func lateAnswers(mutations: Mutations, copies: Int) throws {
        var bench = Bench.leader { $0.mutations = mutations }
        for _ in 2...4 {
            var effects = Effects()
            try bench.node.propose([1], into: &effects)
        }
        tick(&bench, 3_040)
        var resent = 0
        for turn in 0..<5 as Range<UInt64> {
            answer(
                &bench, .rejected(previousIndex: LogIndex(3), hintIndex: LogIndex(1), hintTerm: Term(2)),
                sentAt: 3_001 + turn)
            resent += sent(bench.last).count { $0.entries > 0 }
            if turn < 4 { answer(&bench, .accepted(match: .zero), sentAt: 3_000) }
            resent += sent(bench.last).count { $0.entries > 0 && turn < 4 }
        }
        #expect(resent == copies)
        answer(&bench, .accepted(match: LogIndex(4)), sentAt: 3_040)
        #expect(bench.node.status.peers.first?.match == LogIndex(4))
    }

    @Test(
        "A follower's backlog of rejections sends the entries once, though urgent heartbeats are accepted in between",
        arguments: [([], 2), (.lateAnswersRepeatProbes, 10)] as [(Mutations, Int)])
    func backlog(mutations: Mutations, requests: Int) throws {
        var bench = Bench.leader { $0.mutations = mutations }
        for _ in 2...4 {
            var effects = Effects()
            try bench.node.propose([1], into: &effects)
        }
        tick(&bench, 3_040)
        let rejected = AppendResponse.Result.rejected(
            previousIndex: LogIndex(3), hintIndex: LogIndex(1), hintTerm: Term(2))
        var resent = 0
        for time in 3_036...3_040 as ClosedRange<UInt64> {
            for result in [rejected, .accepted(match: LogIndex(1))] {
                answer(&bench, result, sentAt: time)
                resent += sent(bench.last).count { $0.entries > 0 }
            }
        }
        // The probe, and the request after it.
        #expect(resent == requests)
        // If those are lost as well, the rejection of a later request counts.
        tick(&bench, 3_045)
        answer(&bench, rejected, sentAt: 3_045)
        #expect(sent(bench.last) == [Sent(previous: 1, entries: 3)])
    }

    @Test(
        "If a follower's last entry is compacted away, its answers cause no further heartbeats",
        arguments: [([], 0), (.untellableCommitOwed, 1)] as [(Mutations, Int)])
    func compactedMatch(mutations: Mutations, heartbeats: Int) throws {
        var bench = try leader { $0.mutations = mutations }
        bench.hearAnswer(.accepted(match: LogIndex(3)), from: 3, term: 2)
        let taken = bench.node.snapshotMetadata(at: LogIndex(2))
        bench.step(.snapshotTaken(taken, keepFrom: taken.index.next))
        tick(&bench, 3_050)
        #expect(sent(bench.last).map(\.previous) == [0])
        answer(&bench, .accepted(match: LogIndex(1)), sentAt: 3_050)
        #expect(sent(bench.last).count == heartbeats)
    }
}
