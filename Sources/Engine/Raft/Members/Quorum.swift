/// The sets of voters that decide. Every decision needs a majority of each set. Normally there is one set. With joint consensus (dissertation 4.3)
/// there are two, the old voters and the new.
struct VoterSets: Sendable, Equatable {
    private(set) var sets: [[NodeID]]

    init(_ sets: [[NodeID]]) {
        self.sets = sets
    }

    init(_ configuration: Configuration) {
        sets = configuration.isJoint ? [configuration.outgoingVoters, configuration.voters] : [configuration.voters]
    }

    func contains(_ id: NodeID) -> Bool { sets.contains { $0.contains(id) } }

    /// Whether `id` alone decides.
    func isOnly(_ id: NodeID) -> Bool { sets.allSatisfy { $0 == [id] } }

    /// Each voter once, in ascending order.
    var all: [NodeID] {
        guard sets.count > 1 else { return sets.first ?? [] }
        return Set(sets.joined()).sorted()
    }

    /// Whether a majority of every set passes. An empty set has no majority.
    /// - Parameter missing: how many votes may be missing from a majority; 0 except in mutations.
    func hasMajority(missing: Int = 0, _ passes: (NodeID) -> Bool) -> Bool {
        for set in sets {
            var count = 0
            for id in set where passes(id) { count += 1 }
            guard count >= set.count / 2 + 1 - missing, !set.isEmpty else { return false }
        }
        return !sets.isEmpty
    }

    /// The highest index that a majority of every set has reached. It is computed anew each time, so that no cached order can become outdated when
    /// the voters change (scenario 11). Sets are small, so comparing all with all is cheap.
    func majorityIndex(missing: Int = 0, _ match: (NodeID) -> LogIndex) -> LogIndex {
        var result: LogIndex?
        for set in sets {
            var best = LogIndex.zero
            for candidate in set {
                let index = match(candidate)
                guard index > best else { continue }
                var count = 0
                for id in set where match(id) >= index { count += 1 }
                if count >= set.count / 2 + 1 - missing { best = index }
            }
            result = min(result ?? best, best)
        }
        return result ?? .zero
    }
}

/// The votes of one election or pre-vote. Later answers of the same voter do not count.
struct Ballots: Sendable {
    private var answers: [(id: NodeID, granted: Bool)] = []

    mutating func record(_ id: NodeID, granted: Bool) {
        guard !answers.contains(where: { $0.id == id }) else { return }
        answers.append((id, granted))
    }

    func hasGranted(_ id: NodeID) -> Bool { answers.contains { $0.id == id && $0.granted } }

    /// Forgets the voters that refused, because they are asked again.
    mutating func forgetRefusals() { answers.removeAll { !$0.granted } }

    func isWon(by sets: VoterSets) -> Bool {
        sets.hasMajority { id in answers.contains { $0.id == id && $0.granted } }
    }

    /// Whether so many voters have refused that the election can no longer be won.
    func isLost(by sets: VoterSets) -> Bool {
        !sets.hasMajority { id in !answers.contains { $0.id == id && !$0.granted } }
    }
}
