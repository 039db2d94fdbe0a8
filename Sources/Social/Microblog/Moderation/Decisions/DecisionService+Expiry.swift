import Timeouts
import TupleSpace

/// The background work for decisions. All servers do it, and the first one's transaction wins.
extension DecisionService {
    /// Runs until the task is cancelled.
    func run() async {
        var nextPruning = ContinuousClock.now
        while await Task.pause(for: .seconds(5)) {
            guard index.isServing else { continue }
            await log.attempt(to: "end limits and suspensions") { try await endDecisions(at: clock.now) }
            guard nextPruning <= .now else { continue }
            nextPruning = .now + .seconds(3_600)
            await log.attempt(to: "delete old decisions") { try await prune(at: clock.now) }
        }
    }

    func endDecisions(at now: UInt64) async throws {
        let due = index.read { state in
            state.moderation.ends.compactMap { id, end in end <= now ? state.moderation.decisions[id] : nil }
        }
        for decision in due {
            var transaction = BlogTransaction([
                .auditEntry("expiry", AccountName(BlogSpaces.server), decision.name, decision.kind.rawValue)
            ])
            transaction.end([decision], at: now)
            try await reactivate(after: decision, in: &transaction)
            try await database.commitUnlessChanged(transaction)
        }
    }

    /// Deletes finished decisions after a year, or sooner if an account has too many.
    func prune(at now: UInt64) async throws {
        let finished = index.read { $0.moderation.decisions.values.filter { !$0.isInForce && !$0.hasOpenAppeal } }
        for decisions in Dictionary(grouping: finished, by: \.name).values {
            // The notices of a bulk deletion must not push the account's warnings and suspensions out of its history.
            let newest = decisions.sorted { $0.id > $1.id }
            let ranked = newest.filter { $0.kind != .deletedPost } + newest.filter { $0.kind == .deletedPost }
            for (position, decision) in ranked.enumerated() {
                let expiry = (decision.ended ?? clock.time(of: decision.id)) + Limits.leaseMilliseconds
                guard position >= BlogLimits.decisionsPerAccount || expiry <= now else { continue }
                try await database.commitUnlessChanged(BlogTransaction([decision.removal]))
            }
        }
    }
}
