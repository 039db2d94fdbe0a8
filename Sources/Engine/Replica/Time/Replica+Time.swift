import Raft
import TupleSpace

/// Servers exchange the times of their wall clocks, and report wrong ones.
extension Replica {
    private static let comparisonMilliseconds: UInt64 = 1_000
    /// The interval while the leader waits for the other clocks.
    private static let questionMilliseconds: UInt64 = 100
    /// How long a new leader waits for the other clocks if its process has just started. They usually arrive within a round trip.
    private static let answerTimeoutMilliseconds: UInt64 = 1_000

    /// The cluster's time in milliseconds since 1970, as far as this server knows it.
    public var clusterTime: UInt64 { clocks.time(at: now) }

    /// Whether the cluster's time is certain enough to base decisions on it. Older versions do not report their clocks. While such servers are
    /// members, it is enough to have run for some seconds.
    public var isTimeCertain: Bool {
        clocks.isAgreed || featureLevel < FeatureLevels.clocks && now.since(startedAt) > 5_000_000_000
    }

    /// The milliseconds that the cluster's time is ahead of this machine's monotonic clock; nil before the first pass.
    public var clusterTimeAhead: Int64? { clocks.isRead ? clocks.ahead : nil }

    /// False while clocks differ and no majority shows which is right.
    public var clocksAgree: Bool { clocks.doubt <= ClockComparison.toleranceMilliseconds }

    /// Whether a majority of the clocks has agreed since this process started. Until then, another clock may turn out to be right.
    public var hasSettledTime: Bool { clocks.isAgreed && clocks.hasSettled }

    /// How many milliseconds a member's wall clock is ahead of the cluster's time; nil if that is not known.
    public func clockDeviation(of id: NodeID) -> Int64? { clocks.deviation(of: id, own: self.id, at: now) }

    /// Takes the time of this server's clock, and exchanges times with the other servers now and then.
    mutating func readClock(_ wall: UInt64) {
        wallMilliseconds = wall
        let jump = clocks.read(own: wall, at: now)
        if let jump {
            clocksAwaitedSince = now
            effects.notices.append(.clockWasSet(byMilliseconds: jump))
        }
        let interval = isLeader && awaitsClocks ? Self.questionMilliseconds : Self.comparisonMilliseconds
        guard jump != nil || now.since(timers.clocks) >= interval * 1_000_000 else { return }
        timers.clocks = now
        for member in reachableMembers where member.id != id && tellsClock(member.id) {
            sendClock(to: member.id, asks: !clocks.isKnown(member.id))
        }
        compareClocks()
        tellOfClocks()
    }

    private func tellsClock(_ peer: NodeID) -> Bool { supports(FeatureLevels.clocks, peer) }

    /// - Parameter asks: whether the peer must answer at once.
    private mutating func sendClock(to peer: NodeID, asks: Bool) {
        effects.send(.clock(clocks.message(to: peer, wall: wallMilliseconds, at: now, asks: asks)), to: peer)
    }

    /// Asks for the clock of a peer that has just reported that it supports this.
    mutating func askForClock(of peer: NodeID) {
        if peer != id, tellsClock(peer), !clocks.isKnown(peer) { sendClock(to: peer, asks: true) }
    }

    mutating func receive(_ clock: PeerClock, from sender: NodeID) {
        clocks.heard(clock, from: sender, at: now)
        if clock.echo == 0 { sendClock(to: sender, asks: false) }
        compareClocks()
    }

    mutating func compareClocks() {
        clocks.compare(raft.configuration.voters, own: id, lastStamp: machine.wallStamp, at: now)
    }

    // MARK: - The leader

    /// Whether a leader must wait for the other clocks before it sets the cluster's time. Its own clock may be years ahead, and ids never go back.
    var awaitsClocks: Bool {
        guard !hasSettledTime, now.since(clocksAwaitedSince) < Self.answerTimeoutMilliseconds * 1_000_000 else {
            return false
        }
        let voters = raft.configuration.voters
        // If all clocks are known and still disagree, waiting changes nothing.
        guard voters.contains(where: { $0 != id && !clocks.isKnown($0) }) else { return false }
        let telling = voters.count { $0 == id || peers.featureLevel(of: $0) ?? .max >= FeatureLevels.clocks }
        return telling > voters.count / 2
    }

    // MARK: - Reports

    /// How long a server listens after its start before it reports clocks that disagree. Earlier, it might know only one clock besides its own.
    private static let hearingMilliseconds: UInt64 = 5_000

    /// Reports a clock when it turns out to be wrong, when its deviation has changed much since the last report, and when it is right again.
    private mutating func tellOfClocks() {
        guard clocksAgree || now.since(startedAt) > Self.hearingMilliseconds * 1_000_000 else { return }
        for member in raft.configuration.members {
            guard let deviation = clockDeviation(of: member.id) else { continue }
            let wrong = WrongClock(aheadMilliseconds: deviation, isCertain: clocksAgree)
            let told = wrongClocks[member.id]
            if deviation.magnitude > ClockComparison.toleranceMilliseconds.magnitude {
                guard told.map({ wrong.isNews(after: $0) }) ?? true else { continue }
                wrongClocks[member.id] = wrong
                effects.notices.append(
                    .clockIsWrong(member.id, aheadMilliseconds: deviation, isCertain: wrong.isCertain))
            } else if told != nil, deviation.magnitude < ClockComparison.toleranceMilliseconds.magnitude / 2 {
                wrongClocks[member.id] = nil
                effects.notices.append(.clockIsRight(member.id))
            }
        }
    }
}

/// The last report to operators about a wrong clock.
struct WrongClock: Sendable {
    var aheadMilliseconds: Int64
    var isCertain: Bool

    /// Whether this differs enough from the last report.
    func isNews(after told: WrongClock) -> Bool {
        let change = (aheadMilliseconds - told.aheadMilliseconds).magnitude
        return isCertain != told.isCertain
            || change > max(ClockComparison.toleranceMilliseconds.magnitude, told.aheadMilliseconds.magnitude / 2)
    }
}
