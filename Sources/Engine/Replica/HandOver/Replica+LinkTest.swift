import Raft
import TupleSpace

/// A test that this follower runs for its leader.
struct LinkTest: Sendable {
    /// The milliseconds of traffic in each round. A link that is too slow already fails the short first round, and is not burdened with the second.
    static let rounds: [UInt64] = [125, 500]
    /// The milliseconds that a round may take longer, besides a round trip.
    static let slack: UInt64 = 50
    static let pieceBytes = 64 << 10
    /// No test asks for more. At such rates, processors are the limit sooner than links.
    static let highestRate: UInt64 = 12 << 20

    let number: UInt64
    let leader: NodeID
    let bytesPerSecond: UInt64
    var round: UInt8 = 0
    var deadline = MonotonicTime.zero
    /// The voters that have received this round.
    var receivers: Set<NodeID> = []
}

/// Measures whether this server can send to a majority at a rate that the leader names.
///
/// A leader cannot tell by itself whether its own link is slow, or all links are. Followers send almost nothing to each other, so they must try.
extension Replica {
    mutating func receive(_ message: LinkTestMessage, from sender: NodeID) {
        switch message.content {
        case .request(let rate):
            guard sender == raft.leader, rate <= LinkTest.highestRate, raft.mayVote, diskFailure == nil,
                now >= handOver.declinesUntil
            else { return }
            beginRound(of: LinkTest(number: message.test, leader: sender, bytesPerSecond: rate))
        case .padding(let round, let remaining, _):
            guard remaining == 0 else { return }
            effects.send(.linkTest(.init(test: message.test, content: .received(round: round))), to: sender)
        case .received(let round):
            guard linkTest?.number == message.test, linkTest?.round == round else { return }
            countReceiver(sender)
        case .passed: linkTestPassed(message.test, by: sender)
        }
    }

    private mutating func beginRound(of begun: LinkTest) {
        var test = begun
        let milliseconds = LinkTest.rounds[Int(test.round)]
        let roundTrip = peers.longestLeastRoundTrip / 1_000_000
        test.deadline = now.advanced(byMilliseconds: milliseconds + LinkTest.slack + roundTrip)
        test.receivers = [id]
        linkTest = test
        let bytes = Int(test.bytesPerSecond * milliseconds / 1_000)
        let pieces = bytes / LinkTest.pieceBytes + 1
        for voter in receivers(besides: test.leader) {
            for remaining in (0..<UInt32(pieces)).reversed() {
                let padding = LinkTestMessage.Content.padding(
                    round: test.round, remaining: remaining, count: bytes / pieces)
                effects.send(.linkTest(.init(test: test.number, content: padding)), to: voter, haste: .ordered)
            }
        }
    }

    /// The voters to send to. Padding would delay the commands for the leader, so it gets some only if no majority is left without it.
    private func receivers(besides leader: NodeID) -> [NodeID] {
        let voters = raft.configuration.voters
        let heard = voters.filter { $0 != id && strain(of: $0) != nil && supports(FeatureLevels.slowMachines, $0) }
        let followers = heard.filter { $0 != leader }
        return 1 + followers.count > voters.count / 2 ? followers : heard
    }

    private mutating func countReceiver(_ receiver: NodeID) {
        guard var test = linkTest, now <= test.deadline else { return }
        test.receivers.insert(receiver)
        let voters = raft.configuration.voters
        guard voters.count(where: test.receivers.contains) > voters.count / 2 else { return linkTest = test }
        test.round += 1
        if test.round < LinkTest.rounds.count { return beginRound(of: test) }
        linkTest = nil
        handOver.slowLinkAt = nil
        effects.send(.linkTest(.init(test: test.number, content: .passed)), to: test.leader)
    }

    /// Ends a test that has failed. A follower that can send quickly neither to the leader nor to the others has a slow link.
    mutating func reviewLinkTest() {
        guard let test = linkTest, now > test.deadline else { return }
        linkTest = nil
        if handOver.congestion != nil { handOver.slowLinkAt = now }
    }
}
