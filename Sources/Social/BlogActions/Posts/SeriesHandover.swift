import BlogIndexing
import BlogJobs
import BlogModel
import BlogStore
import Localization
import TupleSpace

/// Passes a weekly event on to its next date, or ends it.
///
/// Either is one transaction, which finds the former date unchanged and takes the series from it. So of all servers that try, one succeeds.
package struct SeriesHandover: BlogService {
    package let plan: EventPlan
    private let posts: PostService
    private let former: Post
    private let isUnchanged: Transaction.Guard

    package var database: BlogDatabase { posts.database }

    /// Nil unless the post's next date is due.
    package init?(from id: TupleID, _ posts: PostService, _ permit: JobPermit) async throws {
        guard let post = try await posts.database.storedPost(id), let plan = post.details.event,
            let due = plan.nextDateDue, due <= permit.clockTime
        else { return nil }
        (self.plan, self.posts, former) = (plan, posts, post)
        isUnchanged = .read(space: post.space, .init(exactly: post.fields))
    }

    /// - Throws: only if another attempt may succeed.
    package func pass(to next: EventPlan) async throws {
        do { try await publish(next) } catch {
            // The guard has found nothing: another server or an edit was faster.
            guard (error as? BlogError)?.kind != .signedOut else { return }
            let isFull = (error as? Failure)?.code == .limitReached
            let reason = isFull ? Phrase("There is no room for more posts.") : PostService.reason(ofLasting: error)
            guard let reason, clock.now < next.start.moment else { throw error }
            try await end(because: reason)
        }
    }

    private func publish(_ next: EventPlan) async throws {
        guard let account = try await database.currentAccount(former.user), account.standing == .active else {
            throw BlogError(.notAllowed, "Your account was suspended.")
        }
        let author = SignedInUser(account: account, mandate: isUnchanged)
        let mayPost = index.read { state in
            state.groups.id(of: former).map { state.groups[$0]?.mayPost(author) == true }
        }
        guard mayPost != false else { throw BlogError(.notAllowed, "You can no longer post in its group.") }
        let details = former.details
        var draft = Draft(message: details.ownText(of: former.message), topic: former.topic.text)
        (draft.choice, draft.details, draft.isStored, draft.isTopicFinal) = (
            former.audience.choice, details, true, true
        )
        draft.decided = try posts.audience(of: former, saying: former.message, details, as: author)
        draft.quotePolicy = index.read { $0.claims.all(of: former.id)?.quotePolicy } ?? .everybody
        // The next date neither replies nor quotes.
        (draft.details.replySeal, draft.details.needsQuoteApproval) = (nil, false)
        draft.details.question = .event(next)
        _ = try await posts.publish(draft, as: author, authorizedBy: isUnchanged, further: [release(hasNextDate: true)])
    }

    private func end(because reason: Phrase) async throws {
        guard let notices = SeriesEnd(of: former.id, database)?.steps() else { return }
        let transaction = BlogTransaction(
            if: isUnchanged, [release(hasNextDate: false)] + (plan.isStalled ? [] : notices), federating: .nothing)
        guard try await database.submit(transaction.charged(to: former.user).essential) != nil else { return }
        try await database.catchUp(.linearizable)
        guard index.read({ $0.events.organizers(of: former.id).contains(former.user) }) else { return }
        await database.tell(former.user, of: .nextDateFailed, reason)
    }

    private func release(hasNextDate: Bool) -> Transaction.Step {
        var (post, plan) = (former, plan)
        plan.leaveSeries(hasNextDate: hasNextDate)
        post.details.question = .event(plan)
        return .replace(.guard, with: post.fields)
    }
}
