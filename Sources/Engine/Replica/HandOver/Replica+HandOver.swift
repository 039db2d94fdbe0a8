import Raft
import TupleSpace

/// A leader whose own link holds everybody up hands over, but only to a voter that has proved to be faster.
///
/// The leader notices a slow uplink itself, because its entries are late. A slow downlink shows at the followers, whose commands are late.
extension Replica {
    /// Whether a test has lately shown that this server's link is slow.
    var hasSlowLink: Bool { handOver.slowLinkAt.map { now.since($0) < HandOver.memory } ?? false }

    /// The voters whose disks keep up, as far as they have reported.
    var votersWithIdleDisks: [NodeID] { raft.configuration.voters.filter { strain(of: $0)?.isDiskBusy == false } }

    /// The bytes per second that leave this server; nil unless its link has been too slow for a while.
    var congestedRate: UInt64? {
        guard let congestion = handOver.congestion, congestion.isLasting else { return nil }
        return max(1, congestion.rate(confirmedBytes: commands.confirmedBytes, inFlight: commands.bytesInFlight))
    }

    mutating func reviewLink() {
        reviewLinkTest()
        watchCongestion()
        guard isLeader, transferee == nil, !settings.mutations.contains(.slowLinkLeadsOn) else { return }
        if commands.queuedBytes > 0 || handOver.congestion != nil || overload.isStalled { handOver.queuedAt = now }
        if let rate = congestedRate { return testNext(of: successors, beating: rate, asSuccessor: true) }
        guard now.since(handOver.queuedAt) >= HandOver.settling else { return }
        let rates = raft.configuration.voters.map { ($0, UInt64(peers.strain(of: $0, at: now)?.forwardingRate ?? 0)) }
            .filter { $0.1 > 0 }
        // The followers share this server's downlink.
        if !rates.isEmpty { testNext(of: rates.map(\.0), beating: rates.reduce(0) { $0 + $1.1 }, asSuccessor: false) }
    }

    private mutating func watchCongestion() {
        let limit = commands[.short].window.horizon / (commands.queuedBytes > 0 ? 4 : 1)
        handOver.congestion = updated(handOver.congestion, lateFrom: limit)
    }

    /// Begins, continues or ends a congestion.
    /// - Parameter limit: the nanoseconds after which a flight counts as late.
    mutating func updated(_ known: Congestion?, lateFrom limit: UInt64) -> Congestion? {
        guard !standstill.isRecent else { return nil }
        let delay = max(commands[.short].window.delay(at: now), commands[.long].window.delay(at: now))
        let isCongested = delay >= limit && commands.bytesInFlight >= CommandWindow.leastSample && waitsForLink(delay)
        var congestion = known
        if congestion == nil, isCongested {
            congestion = Congestion(at: now, delay: delay, confirmedBytes: commands.confirmedBytes)
        }
        congestion?.sample(at: now, isBusy: commands.bytesInFlight > 0, isCongested: isCongested)
        return congestion?.isOver == true ? nil : congestion
    }

    /// Whether neither disks nor, at a follower, late entries explain this delay.
    private mutating func waitsForLink(_ delay: UInt64) -> Bool {
        votersWithIdleDisks.count > raft.configuration.voters.count / 2
            && (isLeader || overload.lag.measure(applied: appliedIndex, at: now) < delay / 4)
    }

    /// A voter that lacks committed entries could not be elected.
    private var successors: [NodeID] {
        let (status, voters) = (raft.status, votersWithIdleDisks)
        return status.peers.filter { $0.match >= status.commit && voters.contains($0.id) && obstacle(of: $0.id) == nil }
            .map(\.id)
    }

    private mutating func testNext(of voters: [NodeID], beating rate: UInt64, asSuccessor: Bool) {
        if now.since(handOver.suspectedAt) >= HandOver.memory { handOver.backOff = HandOver.backOffs.lowerBound }
        handOver.suspectedAt = now
        let needed = HandOver.fasterByFactor * max(rate, UInt64(CommandWindow.leastRoom))
        guard now >= handOver.notBefore, needed <= LinkTest.highestRate else { return }
        guard let next = voters.first(where: { !handOver.tested.contains($0) && canBeTested($0) }) else {
            if !handOver.tested.isEmpty { handOver.backOff(at: now) }
            return
        }
        begin(.init(number: now.nanoseconds, bytesPerSecond: needed, isOfSuccessor: asSuccessor), of: next)
    }

    private func canBeTested(_ voter: NodeID) -> Bool { supports(FeatureLevels.slowMachines, voter) }

    private mutating func begin(_ test: HandOver.Test, of voter: NodeID) {
        handOver.openTests[voter] = test
        handOver.tested.insert(voter)
        let roundTrips = 3 * peers.longestLeastRoundTrip / 1_000_000
        // A test that follows a late result must not end a back-off.
        handOver.notBefore = max(
            handOver.notBefore, now.advanced(byMilliseconds: HandOver.testMilliseconds + roundTrips))
        let request = LinkTestMessage(test: test.number, content: .request(bytesPerSecond: test.bytesPerSecond))
        effects.send(.linkTest(request), to: voter)
    }

    mutating func linkTestPassed(_ number: UInt64, by voter: NodeID) {
        guard let test = handOver.openTests[voter], test.number == number else { return }
        handOver.openTests[voter] = nil
        guard test.isOfSuccessor else {
            // Perhaps only the link between these two servers is slow. So a third one should lead.
            guard let third = successors.first(where: { $0 != voter && canBeTested($0) }) else { return }
            return begin(
                .init(number: number &+ 1, bytesPerSecond: test.bytesPerSecond, isOfSuccessor: true), of: third)
        }
        handOver.openTests = [:]
        handOver.backOff(at: now)
        let drain = HandOver.drainMilliseconds
        if (try? raft.transfer(to: voter, drainMilliseconds: drain, into: &raftEffects)) != nil {
            handOver.slowLinkAt = now
            handOver.declinesUntil = now.advanced(byMilliseconds: HandOver.decliningMilliseconds)
            counters.transfersBegun += 1
            effects.notices.append(.linkTooSlowToLead(successor: voter))
        }
        absorb()
    }
}
