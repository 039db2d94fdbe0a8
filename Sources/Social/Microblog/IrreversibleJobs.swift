import Blobs
import BlogIndexing
import BlogStore
import Timeouts
import TupleSpace

/// All background work that deletes, overwrites or publishes by the index or by the time. Each job's function takes a `JobPermit`.
///
/// All servers run all jobs. Each transaction checks the present state, so the first one wins.
struct IrreversibleJobs: BlogService {
    private let blog: Microblog
    let runner: JobRunner
    var database: BlogDatabase { blog.database }

    private static let hour = Duration.seconds(3_600)

    init(_ blog: Microblog) {
        self.blog = blog
        runner = JobRunner(database: blog.database, time: blog.trustedTime) { try await blog.restoring.stage() == nil }
    }

    /// Runs until the task is cancelled. No job waits for another.
    func run() async {
        let jobs: [@Sendable () async -> Void] = [
            publishScheduledPosts, deleteOldPosts, finishPostDeletions, finishAccountDeletions, endDecisions,
            pruneDecisions, pruneReports, prunePreviews, maintainFederation, pruneRemoteData, deleteUnusedFiles,
            resizeProfilePictures, giveUpConversions, continueImports, correctEvents, passGroupsOn,
            tellOfHiddenEvents, tellOfStalledSeries, repeatEvents, releaseHeldNews, settleDeletedGroups,
            settleDepartures, cleanUpEndedAccess,
        ]
        await withTaskGroup(of: Void.self) { group in
            for job in jobs { group.addTask { await job() } }
        }
    }

    // MARK: - Posts and accounts

    private func publishScheduledPosts() async {
        let isDue = { index.read { !$0.scheduledPosts.due(at: clock.now, limit: 1).isEmpty } }
        await runner.run("publish scheduled posts", every: .seconds(1), if: isDue) {
            await Task.pause(for: blog.posts.postScheduled($0))
        }
    }

    private func correctEvents() async {
        let corrector = EventCorrector(posts: blog.posts)
        await runner.run("keep events at their local times", every: .seconds(5), if: { corrector.search() }) {
            await corrector.correct($0)
        }
    }

    private func tellOfHiddenEvents() async {
        let events = HiddenEvents(posts: blog.posts)
        await runner.run("tell of hidden events", every: .seconds(5), if: { events.search() }) {
            try await events.tell($0)
        }
    }

    private func tellOfStalledSeries() async {
        let series = StalledSeries(posts: blog.posts)
        await runner.run("tell of weekly events that cannot go on", every: .seconds(5), if: { series.search() }) {
            try await series.tell($0)
        }
    }

    private func releaseHeldNews() async {
        let news = HeldNews(database: database)
        await runner.run("tell of an event's last change", every: .seconds(5), if: { await news.isDue() }) {
            try await news.release($0)
        }
    }

    private func repeatEvents() async {
        let events = WeeklyEvents(posts: blog.posts)
        await runner.run("repeat weekly events", every: .seconds(5), if: { events.isDue }) {
            await events.postNextDates($0)
        }
    }

    private func passGroupsOn() async {
        let succession = GroupSuccession(database: database)
        await runner.run("pass groups on", every: .seconds(5), if: { succession.isDue }) { _ in
            try await succession.settle()
        }
    }

    private func settleDepartures() async {
        let departures = blog.groups.departures
        await runner.run("update the groups of people who left", every: .seconds(5), if: { departures.isDue }) { _ in
            try await departures.settle()
        }
    }

    private func settleDeletedGroups() async {
        let groups = blog.groups.deleted
        let isDue = { index.isServing ? (try? await groups.unsettled())?.isEmpty == false : false }
        await runner.run("finish the deletion or return of a group", every: .seconds(5), if: isDue) { _ in
            for id in try await groups.unsettled() { try await groups.settle(id) }
        }
    }

    private func deleteOldPosts() async {
        let worker = AutoDeletionWorker(database: database, posts: blog.posts)
        await runner.run("delete old posts", every: .seconds(15), if: { worker.hasRules }) {
            try await worker.round($0)
        }
    }

    private func finishPostDeletions() async {
        let cleanUp = blog.posts.cleanUp
        var seen: Set<TupleID> = []
        await runner.run("finish the deletion of a post", every: .seconds(5), if: { await cleanUp.isPending() }) {
            seen = try await cleanUp.finishInterrupted(among: seen, $0)
        }
    }

    private func finishAccountDeletions() async {
        var finished: Set<TupleID> = []
        let isDue = { !blog.accounts.deletedAccounts(except: finished).isEmpty }
        // The data must be gone within a minute, and nobody sees it until then.
        await runner.run("finish the deletion of accounts", every: .seconds(30), if: isDue) { permit in
            for account in blog.accounts.deletedAccounts(except: finished) {
                await log.attempt(to: "finish the deletion of an account") {
                    try await blog.accounts.finishDeletion(of: account, permit)
                    finished.insert(account.id)
                }
            }
        }
    }

    private func cleanUpEndedAccess() async {
        let cleanUp = AccessCleanUp(database: database)
        let isDue = { cleanUp.isDue || !cleanUp.halfExcluded.isEmpty }
        await runner.run("clean up after the end of an access", every: .seconds(2), if: isDue) { _ in
            try await cleanUp.finishExclusions()
            try await cleanUp.finish()
        }
    }

    private func continueImports() async { await ImportWorker(blog.imports).run(runner) }

    // MARK: - Moderation

    private func endDecisions() async {
        let isDue = { index.read { $0.moderation.hasExpiredDecisions(at: clock.now) } }
        await runner.run("end limits and suspensions", every: .seconds(1), if: isDue) {
            try await blog.decisions.endDecisions($0)
        }
    }

    private func pruneDecisions() async {
        await runner.run("delete old decisions", every: Self.hour) { try await blog.decisions.prune($0) }
    }

    private func pruneReports() async {
        await runner.run("prune the copies of reported posts", every: Self.hour) {
            try await blog.moderation.pruneReports($0)
        }
    }

    // MARK: - Federation

    private func hasFederated() -> Bool { blog.federation.setting != nil }

    private func maintainFederation() async {
        await runner.run("run the maintenance of federation", every: .seconds(1), if: hasFederated) { permit in
            try await blog.federationMaintenance.runMaintenance(permit)
            let isBusy =
                blog.federation.setting?.state == .on || index.read { !$0.federation.follows.followedUsers.isEmpty }
            if !isBusy { await Task.pause(for: .seconds(9)) }
        }
    }

    private func pruneRemoteData() async {
        await runner.run("prune remote data", every: .seconds(600), if: hasFederated) {
            try await blog.federationMaintenance.prune($0)
        }
    }

    // MARK: - Pictures and videos

    private func deleteUnusedFiles() async {
        await runner.run("delete unused files", every: BlobDeletionWindow.renewal) {
            blog.blobDeletion.open($0)
        }
    }

    private func prunePreviews() async {
        await runner.run("prune link previews", every: Self.hour) { try await blog.previews.prune($0) }
    }

    private func resizeProfilePictures() async {
        var done: Set<TupleID> = []
        await runner.run("resize profile pictures", every: Self.hour) {
            await blog.pictures.resizeProfilePictures(except: &done, $0)
        }
    }

    private func giveUpConversions() async {
        var uploads = StrandedUploads(pictures: blog.pictures)
        let isDue = { index.read { !$0.media.conversions.isEmpty } }
        await runner.run("give up conversions", every: .seconds(60), if: isDue) { await uploads.check($0) }
    }
}
