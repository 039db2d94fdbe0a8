@testable import BlogActions
@testable import BlogFederation
import BlogIndexing
import BlogJobs
import BlogMedia
import BlogModel
import BlogStore
import Testing
import TupleSpace

// Single rounds of the irreversible jobs, for tests that choose the time.

extension BlogDatabase {
    /// A permit from a runner that has always had this time.
    func permit(at time: WallTime? = nil) async throws -> JobPermit {
        let now = time ?? clock.now
        let runner = JobRunner(
            database: self, time: TrustedTime(BlogClock(ClusterClock { now.milliseconds }), directory: nil, log: log)
        ) {
            true
        }
        guard let permit = await runner.permit() else { throw BlogError.reading }
        return permit
    }
}

extension PostService {
    func postScheduled(upTo time: WallTime) async throws {
        await postScheduled(upTo: time, try await database.permit())
    }
}

extension DecisionService {
    func endDecisions(at time: WallTime) async throws { try await endDecisions(database.permit(at: time)) }
    func prune(at time: WallTime) async throws { try await prune(database.permit(at: time)) }
}

extension ModerationService {
    func pruneReports(at time: WallTime) async throws { try await pruneReports(database.permit(at: time)) }
}

extension PreviewService {
    func prune(at time: WallTime) async throws { try await prune(database.permit(at: time)) }
}

extension AccountService {
    func finishDeletion(of account: Account) async throws { try await finishDeletion(of: account, database.permit()) }
}

extension AutoDeletionWorker {
    func round() async throws { try await round(database.permit()) }
}

extension FederationMaintenance {
    func runMaintenance() async throws { try await runMaintenance(database.permit()) }
    func prune(at time: WallTime) async throws { try await prune(database.permit(at: time)) }

    func sweepPosts(_ limits: RetentionPlan.Limits, at time: WallTime) async throws {
        try await sweepPosts(limits, database.permit(at: time))
    }
}
