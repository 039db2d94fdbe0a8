import BlogIndexing
import BlogJobs
import BlogMedia
import BlogModel
import BlogSignIn
import BlogStore
import BlogText
import Localization
import TupleSpace

/// Scheduled posts. Any server that runs at the given time publishes them.
extension PostService {
    /// - Parameter key: a second call with the same key schedules nothing more.
    package func schedule(
        _ draft: Draft, at time: WallTime, as user: SignedInUser, key: IdempotencyKey? = nil
    ) async throws -> ScheduledPost {
        guard draft.details.event == nil else {
            throw BlogError(.invalid, "An event cannot be scheduled. Post it now.")
        }
        var draft = draft
        // Fix the topic and the readers now. If the parent post is deleted before the time comes, more people could
        // read the post otherwise.
        let post = try await prepare(draft, as: user).post
        let audience = post.audience
        _ = try writer.steps(toCheck: user, mayPostTo: post.topic)
        draft.topic = post.topic.text
        // A reply that becomes a message is for the parent's author.
        if case .people = audience, draft.visibility != .direct { draft.addressesParent = true }
        draft.choice = audience.choice
        // The change of `time` moves the end of the poll, so that it will be open as long as it would be now.
        var later = ScheduledPost(by: user.name, draft, at: clock.now)
        later.time = time
        later.audience = audience
        try later.check(by: user.name, in: index)
        let images = draft.details.attachments.map(\.id)
        var transaction = BlogTransaction(as: user)
        let written = transaction.add(later.record(by: user.name).written)
        transaction.add(contentsOf: PictureService.steps(toShow: images, by: user.name))
        later.id = try await pictures.holding(images, of: user, allowsProcessing: true) {
            try await database.commit(transaction, key: key).id(of: written)
        }
        return later
    }

    /// Schedules a post for the moment when its attachment has been converted. If that fails, the post stays in its author's list.
    package func postWhenProcessed(_ draft: Draft, as user: SignedInUser, key: IdempotencyKey? = nil) async throws
        -> ScheduledPost
    {
        try await schedule(draft, at: clock.now, as: user, key: key)
    }

    private static let noScheduled = BlogError(.notFound, "There is no such scheduled post.")

    /// The newest first, and as many as a user may schedule.
    package func scheduledPosts(of user: SignedInUser) -> [ScheduledPost] {
        Array(index.read { $0.ownRecords.scheduled(by: user.name) }.prefix(BlogLimits.scheduledPosts))
    }

    /// The newest first.
    package func scheduledPosts(_ page: StatusPage, of user: SignedInUser) -> [ScheduledPost] {
        page.part(of: index.read { $0.ownRecords.scheduled(by: user.name) }, \.id)
    }

    package func scheduledPost(_ id: TupleID, of user: SignedInUser) throws -> ScheduledPost {
        guard let post = index.read({ $0.ownRecords.scheduled(id) }), post.by == user.name else {
            throw Self.noScheduled
        }
        return post
    }

    package func reschedule(_ id: TupleID, to time: WallTime, as user: SignedInUser) async throws -> ScheduledPost {
        try await database.change(id, as: user) {
            $0.time = time
            $0.isHeld = false
        }
    }

    package func cancel(scheduled id: TupleID, as user: SignedInUser) async throws {
        let old = try await database.delete(ScheduledPost.self, id, as: user)
        await pictures.leave(old.draft.details.attachments.map(\.id), by: user.name)
    }

    /// Publishes a scheduled post now, whatever its time is.
    package func publish(scheduled id: TupleID, as user: SignedInUser) async throws -> Status {
        try await database.check(user)
        let later = try scheduledPost(id, of: user)
        try await pictures.checkProcessed(later.draft.details.attachments.map(\.id))
        do {
            return try await publish(later, as: user, at: clock.now)
        } catch let problem as BlogError where problem.kind == .signedOut {
            // The transaction did not find the scheduled post, because it was published or cancelled at this moment.
            throw Self.noScheduled
        }
    }

    // MARK: - When their time has come

    /// Publishes the posts that are due by this server's time and also by the leader's.  The two can differ. All servers
    /// try. The transaction takes the scheduled post, so one succeeds.
    ///
    /// This goes by the clock, and not by the trusted time, because posts must be punctual after an outage, too.
    /// - Returns: how long to put off the next call, if only the leader's time is behind. Asking for that time costs a write.
    package func postScheduled(_ permit: JobPermit) async -> Duration {
        let own = permit.clockTime
        guard clock.certainNow != nil, let first = index.read({ $0.scheduledPosts.due(at: own, limit: 1) }).first,
            let now = await log.attempt(to: "read the leader's time", { try await database.clusterTime() })
        else { return .zero }
        guard first.time <= now else { return min(first.time.since(now), .seconds(30)).duration }
        await postScheduled(upTo: min(own, now), permit)
        return .zero
    }

    func postScheduled(upTo now: WallTime, _: JobPermit) async {
        for (id, time) in index.read({ $0.scheduledPosts.due(at: now, limit: 100) }) {
            guard await !post(scheduled: id, at: now) else {
                // A post may fail for long, for example while its author's share is full. No others may wait behind it.
                index.requeue(scheduledPost: id, from: time, to: now)
                continue
            }
            // Do not try again. The post stays in its author's list.
            index.dequeue(scheduledPost: id, at: time)
        }
    }

    /// - Returns: false if the post must not be tried again for this time.
    private func post(scheduled id: TupleID, at now: WallTime) async -> Bool {
        do {
            guard let later = index.read({ $0.ownRecords.scheduled(id) }), later.time <= now, !later.isHeld else {
                return false
            }
            // The post may be from before a recovery, whose server has crashed.
            if try await AccessCleanUp(database: database).finish(for: later.by) { return true }
            let isPaused = index.read { $0.settings.isPaused(later.by) }
            // Do not publish a scheduled post that is more than a day overdue. It stays in its author's list, too.
            guard now.since(later.time) < BlogLimits.latestPostDelay else {
                await tellAuthor(
                    of: later,
                    isPaused ? Phrase("Your access was paused.") : Phrase("No server was running at its time."))
                return false
            }
            guard !later.awaitsConversion, !isPaused else {
                // The post goes to the end of the line, so that no others wait behind it.
                index.enqueue(scheduledPost: id, at: now + .seconds(isPaused ? 10 : 2))
                return false
            }
            guard let account = try await database.currentAccount(later.by) else {
                _ = try await server.take(id, from: BlogSpaces.own)
                return false
            }
            let hasFailed = index.read { state in
                later.draft.details.attachments.contains { state.media[$0.id]?.problem != nil }
            }
            guard account.standing == .active, !hasFailed else {
                try await database.hold(later)
                let lockout =
                    account.standing == .left
                    ? Phrase("You had left this site.") : Phrase("Your account was suspended.")
                await tellAuthor(of: later, hasFailed ? Phrase("Its file could not be converted.") : lockout)
                return false
            }
            let session = SessionRecord(
                digest: Secret.digest(""), name: account.name, kind: .application, application: "A scheduled post")
            _ = try await publish(later, as: SignedInUser(account: account, session: session), at: now)
            return true
        } catch {
            // `signedOut` means that the guard found nothing: another server has published the post, or its author cancelled it.
            let kind = (error as? BlogError)?.kind
            if kind != .signedOut { log.record(error, failingTo: "publish a scheduled post") }
            guard kind != .signedOut else { return false }
            if let code = (error as? Failure)?.code, code == .limitReached || code == .busy {
                // Other people's posts must not wait for this author's shares.
                index.enqueue(scheduledPost: id, at: now + .seconds(code == .busy ? 1 : 10))
                return false
            }
            guard let reason = Self.reason(ofLasting: error) else { return true }
            if let later = index.read({ $0.ownRecords.scheduled(id) }) {
                await log.attempt(to: "hold a scheduled post") { try await database.hold(later) }
                await tellAuthor(of: later, reason)
            }
            return false
        }
    }

    /// The reason for the author; nil if another attempt may succeed.
    static func reason(ofLasting error: any Error) -> Phrase? {
        switch error {
        case let problem as BlogError: return problem.kind == .notReady ? nil : problem.phrase
        case let problem as PostError: return problem.phrase
        case let failure as Failure:
            // A program may have written a tuple that is too large for a post. Do not retry it, because other posts would wait behind it.
            let codes: [Failure.Code] = [.notAllowed, .statementFailed, .tupleTooLarge, .invalidTuple, .malformed]
            return codes.contains(failure.code) ? Phrase("You may no longer post there, or a picture is gone.") : nil
        default: return nil
        }
    }

    /// All servers do this, and the author hears of it once for each time at which the post was due.
    private func tellAuthor(of later: ScheduledPost, _ reason: Phrase) async {
        await database.tell(
            later.by, of: .scheduledPostFailed, key: later.id.rawValue ^ later.time.milliseconds, reason)
    }

    private func publish(_ later: ScheduledPost, as user: SignedInUser, at time: WallTime) async throws -> Status {
        let taken = Transaction.Guard.take(space: BlogSpaces.own, .init(later.template))
        var now = later
        // The post is late if no server was running. The end of its poll moves, too.
        now.time = time
        (now.draft.isStored, now.draft.decided) = (true, later.audience)
        now.draft.isTopicFinal = later.audience != nil
        var lost = BlogError.noPost
        for draft in now.draft.remainders {
            do {
                return try await publish(draft, as: user, authorizedBy: taken)
            } catch let problem as BlogError where problem.kind == .notFound {
                // The parent or the quoted post is gone, so publish this one without it.
                lost = problem
            }
        }
        throw lost
    }
}

extension ScheduledPost: ChangeableRecord {
    package static let kind = PersonalRecord.Kind.scheduled

    package func check(by name: AccountName, in index: BlogIndex) throws(BlogError) {
        let times = index.read { $0.ownRecords.scheduled(by: name) }.filter { $0.id != id }.map(\.time)
        guard times.count < BlogLimits.scheduledPosts else {
            throw BlogError(
                .invalid, "You already have \(BlogLimits.scheduledPosts) scheduled posts, the most you can.")
        }
        let day = time.dayNumber
        guard times.count(where: { $0.dayNumber == day }) < BlogLimits.scheduledPostsPerDay else {
            throw BlogError(
                .invalid,
                "You already have \(BlogLimits.scheduledPostsPerDay) scheduled posts on that day, the most you can.")
        }
    }
}
