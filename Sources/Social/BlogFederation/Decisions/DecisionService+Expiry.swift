import BlogIndexing
import BlogJobs
import BlogModel
import BlogSignIn
import BlogStore

/// The background work for decisions. All servers do it, and the first one's transaction wins.
extension DecisionService {
    package func endDecisions(_ permit: JobPermit) async throws {
        let now = permit.clockTime
        let due = index.read { state in
            state.moderation.expiredDecisions(at: now).compactMap { decision, end -> Decision? in
                // A decision from after a jump of the clock began by the same clock, so it has lasted its time.
                let isAfterJump = permit.time > .epoch && clock.time(of: decision.id) > permit.time + .days(1)
                return end <= permit.time || isAfterJump ? decision : nil
            }
        }
        for decision in due {
            var transaction = BlogTransaction([
                .auditEntry("expiry", AccountName(BlogSpaces.server), decision.name, decision.kind.rawValue)
            ])
            transaction.end([decision], at: now)
            try await reactivate(after: decision, in: &transaction)
            try await log.leftOut.skipIfRefused("decision", of: decision.name, from: .job) {
                try await database.commitUnlessChanged(transaction)
            }
        }
    }

    /// Deletes finished decisions after a year, or sooner if an account has too many.
    package func prune(_ permit: JobPermit) async throws {
        let finished = index.read { $0.moderation.allDecisions.filter { !$0.isInForce && !$0.hasOpenAppeal } }
        for decisions in Dictionary(grouping: finished, by: \.name).values {
            // The notices of a bulk deletion must not push the account's warnings and suspensions out of its history.
            let newest = decisions.sorted { $0.id > $1.id }
            let ranked = newest.filter { $0.kind != .deletedPost } + newest.filter { $0.kind == .deletedPost }
            for (position, decision) in ranked.enumerated() {
                let expiry = (decision.ended ?? clock.time(of: decision.id)) + .longestLease
                guard position >= BlogLimits.decisionsPerAccount || expiry <= permit.time else { continue }
                try await log.leftOut.skipIfRefused("decision", of: decision.name, from: .job) {
                    try await database.commitUnlessChanged(BlogTransaction([decision.removal]))
                }
            }
        }
    }
}
