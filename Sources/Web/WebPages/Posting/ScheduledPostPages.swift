import HTMLTemplates
import HTTPServer
import MicroblogHTTP
import HTTPMessages
import Localization
import Microblog
import TupleSpace
import WebBasics

/// The page of a user's scheduled posts. Somebody who lost the phone that scheduled them can cancel them here.
struct ScheduledPostPages: PageArea {
    let parts: PageParts

    func addRoutes(to routes: inout Routes) {
        viewers.onPage(&routes, "/scheduled", needs: .user) { await scheduledPage($1, $2) }
        routes.on(.post, "/scheduled/:id/cancel") { context in
            try await forms.answer(context, showing: scheduledPage) { user, _ in
                try await posts.cancel(scheduled: try context.postID(), as: user)
                let say = context.language
                return say("Deleted. It will not be published.")
            }
        }
        routes.on(.post, "/scheduled/:id/publish") { context in
            try await forms.reply(to: context, showing: scheduledPage) { user, _ in
                let status = try await posts.publish(scheduled: try context.postID(), as: user)
                let say = context.language
                return FlashMessage(say("Published."), address: PagePath.post(status.id, by: user.name))
            }
        }
    }

    private func scheduledPage(
        _ viewer: Viewer, _ user: SignedInUser, _ outcome: FormOutcome = .none
    ) async -> Response {
        let (say, now) = (viewer.say, clock.now)
        let all = self.posts.scheduledPosts(of: user).withinResponseLimits
        var records: [TupleID: PictureRecord] = [:]
        for later in all {
            // A video or sound is its post's only attachment. The list is shown even if its state cannot be read.
            guard let first = later.draft.details.attachments.first else { continue }
            records[later.id] = try? await pictures.image(first.id)
        }
        let posts = all.sorted { ($0.time, $0.id) < ($1.time, $1.id) }.map { later in
            let (draft, content) = (later.draft, self.posts.content(of: later))
            let text = content.shown(draft.message)
            var details = draft.details
            details.warning = content.shownWarning
            let failure = records[later.id]?.problem
            let isProcessing = records[later.id]?.isProcessing == true && failure == nil
            let readers = formReaders.named(self.posts.audience(of: later), user)
            return ScheduledView.Post(
                id: later.id.description, iso: Timestamp.iso8601(later.time),
                readable: Timestamp.readable(later.time),
                isMissed: later.isMissed(at: now) && !isProcessing && failure == nil,
                isProcessing: isProcessing, failure: failure.map { say($0) },
                audience: readers.label(say), isPrivate: readers.isLimited,
                warning: PostView.warning(of: details, say),
                html: accounts.withLinks(draft.quoted?.added(to: text) ?? text), beginning: text.clipped(to: 40),
                pictures: details.attachments.map {
                    EnteredPicture(pictures.shown($0, of: user.name, for: user.name)).view
                }, options: details.poll?.options ?? [])
        }
        let view = ScheduledView(
            frame: await frames.frame(say("Scheduled posts"), at: "/scheduled", viewer),
            problem: outcome.problem, posts: posts, hasPosts: !posts.isEmpty,
            hasMissed: posts.contains(where: \.isMissed))
        return .page(view, template: "scheduled", status: outcome.status)
    }
}

struct ScheduledView: FramedView {
    struct Post: Encodable, Sendable {
        var id: String
        var iso: String
        var readable: String
        /// Whether the post was not published at its time.
        var isMissed: Bool
        /// Whether the post waits for the conversion of its video.
        var isProcessing: Bool
        /// The reason why that conversion failed.
        var failure: String?
        /// The people who will be able to read the post.
        var audience: String
        var isPrivate: Bool
        var warning: String?
        var html: HTML
        /// The beginning of the text, by which screen readers tell the buttons apart.
        var beginning: String
        var pictures: [PictureView]
        /// The options of a poll.
        var options: [String]
    }

    var frame: Frame
    var problem: String?
    /// The next post comes first.
    var posts: [Post]
    var hasPosts: Bool
    var hasMissed: Bool
}
