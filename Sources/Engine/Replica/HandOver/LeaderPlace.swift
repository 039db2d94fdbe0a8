import Raft

/// How well a voter is placed in the network to lead.
public struct LeaderPlace: Sendable, Equatable {
    /// A nearer place must save this many nanoseconds, and be this many times nearer. So noise makes no place better than another.
    private static let (leastGain, leastFactor): (UInt64, UInt64) = (20_000_000, 3)

    /// The number of voters with which the server has a link in both directions, including itself.
    public var voters: UInt8
    /// The nanoseconds in which the nearest majority answers it.
    public var roundTrip: UInt64

    func isBetter(than other: LeaderPlace) -> Bool {
        guard voters == other.voters else { return voters > other.voters }
        return roundTrip <= other.roundTrip / Self.leastFactor && other.roundTrip - roundTrip >= Self.leastGain
    }
}

/// A leader's search for a better placed voter. It outlasts the term, so that leadership does not go back and forth.
struct PlaceSearch: Sendable {
    /// A voter must be better placed for this many nanoseconds without a break.
    private static let leastEvidence: UInt64 = 30_000_000_000
    /// A server forgets its moves after this many nanoseconds without one.
    private static let memory: UInt64 = 86_400_000_000_000

    private var betterSince: [NodeID: MonotonicTime] = [:]
    private var moves: (count: Int, last: MonotonicTime) = (0, .zero)

    /// Leadership that keeps coming back has a cause which the places do not show. So from the third move on, each needs four times as long,
    /// up to 8.5 hours.
    private func evidence(at now: MonotonicTime) -> UInt64 {
        Self.leastEvidence << (2 * min(max(recentMoves(at: now) - 1, 0), 5))
    }

    private func recentMoves(at now: MonotonicTime) -> Int { now.since(moves.last) < Self.memory ? moves.count : 0 }

    /// - Parameter better: the voters that are better placed now.
    /// - Returns: those of them that have been so for long enough, in the same order.
    mutating func proven(among better: [NodeID], at now: MonotonicTime) -> [NodeID] {
        if better.isEmpty, betterSince.isEmpty { return [] }
        betterSince = Dictionary(uniqueKeysWithValues: better.map { ($0, betterSince[$0] ?? now) })
        return better.filter { now.since(betterSince[$0] ?? now) >= evidence(at: now) }
    }

    mutating func moved(at now: MonotonicTime) {
        moves = (recentMoves(at: now) + 1, now)
        betterSince = [:]
    }
}
