import BlogIndexing
import BlogJobs
import BlogModel
import BlogSignIn
import BlogStore

/// The background work for decisions. All servers do it, and the first one's transaction wins.
extension DecisionService {
    /// This goes by the clock, and not by the trusted time, because people were told the end, and nothing is deleted.
    package func endDecisions(_ permit: JobPermit) async throws {
        guard clock.certainNow != nil else { return }
        let now = permit.clockTime
        for decision in index.read({ $0.moderation.expiredDecisions(at: now) }) {
            try await log.leftOut.skipIfRefused("decision", of: decision.name, from: .job) {
                try await database.expire(decision, at: now)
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
