import Localization
import Microblog
import MicroblogHTTP
import TupleSpace
import WebBasics

/// A decision with its appeal, for `decision.mustache`.
package struct DecisionView: Encodable, Sendable {
    struct End: Encodable, Sendable {
        var label: String
        var iso: String
        var time: String
    }

    var id: String
    var heading: String
    var iso: String
    var relative: String
    var subject: String
    /// The next two are only for the staff.
    var subjectURL: String?
    var moderator: String?
    var isInForce: Bool
    var effect: String?
    var message: String?
    var citations: [String]
    var deletedText: String?
    /// The reported posts that still exist, and that the viewer may read.
    var decidedPosts: [PostView.Link] = []
    var end: End?
    var appealText: String?
    var appealState: String?
    var appealAnswer: String?
    var canAppeal: Bool
    var canAnswer: Bool
    var canWithdraw: Bool
    let appealLength = BlogLimits.appealLength
    let answerLength = BlogLimits.suspensionReasonLength

    fileprivate init(_ decision: Decision, _ clock: BlogClock, _ viewer: Viewer) {
        func shown(_ text: String?) -> String? { text?.isEmpty == false ? text : nil }
        let say = viewer.say
        let time = clock.time(of: decision.id)
        let isOwn = viewer.user?.name == decision.name
        id = decision.id.description
        subject = decision.name.text
        (iso, relative) = (Timestamp.iso8601(time), say.time(time, now: clock.now))
        heading =
            switch decision.kind {
            case .warning: say("Warning")
            case .limit: say("Account limited")
            case .suspension: say("Account suspended")
            case .deletedPost: decision.post == nil ? say("Posts deleted") : say("Post deleted")
            }
        (isInForce, message) = (decision.isInForce, shown(decision.text))
        citations = decision.rules.map { say("Rule: \($0.text)") }
        canAppeal = isOwn && decision.canAppeal(clock)
        canAnswer = !isOwn && decision.hasOpenAppeal
        canWithdraw = !isOwn && decision.kind == .warning && decision.ended == nil && !decision.hasOpenAppeal
        if !isOwn {
            (subjectURL, moderator) = (
                PagePath.moderation(of: decision.name), shown(decision.moderator.text)
            )
        }
        if isOwn, isInForce, decision.kind == .limit { effect = Self.effectOfLimit(say) }
        // The post may have been private, so the staff reads it only if its author appeals.
        if isOwn || decision.appeal != nil { deletedText = shown(decision.excerpt) }
        if let time = decision.ended ?? decision.until {
            let label = isInForce ? say("Ends:") : decision.kind.lasts ? say("Ended:") : say("Withdrawn:")
            end = End(label: label, iso: Timestamp.iso8601(time), time: Decision.text(ofTime: time))
        }
        guard let appeal = decision.appeal else { return }
        (appealText, appealAnswer) = (appeal.text, shown(appeal.answer))
        appealState =
            switch appeal.state {
            case .pending: say("Appeal waiting")
            case .approved: say("Appeal approved")
            case .rejected: say("Appeal rejected")
            }
    }

    package static func effectOfLimit(_ say: Language) -> String {
        say(
            "Only followers see the account’s posts in timelines and searches. Other people must accept its notifications and follows first."
        )
    }
}

/// Prepares decisions for the person concerned, or for the staff.
package struct DecisionViews: PagePart {
    package let parts: PageParts

    package func views(of decisions: some Sequence<Decision>, _ viewer: Viewer) async throws -> [DecisionView] {
        var views: [DecisionView] = []
        for decision in decisions {
            var view = DecisionView(decision, clock, viewer)
            view.decidedPosts = try await timelines.statuses(decision.reportedPosts, for: viewer.user?.reader)
                .map {
                    PostView.Link(name: $0.original.post.excerpt(viewer.say), url: PagePath.status($0))
                }
            views.append(view)
        }
        return views
    }
}

extension PagePart {
    package var decisionViews: DecisionViews { DecisionViews(parts: parts) }
}
