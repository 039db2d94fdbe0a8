import Microblog
import TupleJSON
import TupleSpace
import WebBasics

extension Entities {
    func scheduled(_ later: ScheduledPost, of owner: Account) -> JSON {
        let (draft, details) = (later.draft, later.draft.details)
        let post = sources.posts.content(of: later)
        let source = AppLines(post: post).source(sources.posts.groupNames(of: later.by), origin: origin)
        let media = FurtherPictures.shown(of: details)
        let poll: JSON? = details.poll.map { poll in
            [
                "options": .array(poll.options.map { .string($0) }), "expires_in": .count(later.pollSeconds),
                "multiple": .bool(poll.isMultiple), "hide_totals": .bool(poll.hidesTotals),
            ]
        }
        return [
            "id": .string(later.id.description), "scheduled_at": .string(Timestamp.precise(later.time)),
            "params": [
                "text": .string(source), "poll": poll ?? .null,
                "media_ids": media.isEmpty
                    ? nil : .array(media.map { .string($0.id.description) }),
                "sensitive": .bool(details.isSensitive),
                "spoiler_text": .text(details.warning.isEmpty ? nil : details.warning),
                "visibility": .string(post.visibilityForApps.rawValue), "language": .text(details.language),
                "in_reply_to_id": .text(draft.inReplyTo?.description), "application_id": 0, "scheduled_at": nil,
                "quoted_status_id": .text(draft.quoted?.post.description),
                "quote_approval_policy": .string(draft.quotePolicy.rawValue),
                "idempotency": nil, "with_rate_limit": false, "local_only": .bool(post.audience.isMembersOnly),
            ],
            "media_attachments": .array(media.map { image($0, of: owner) }),
        ]
    }
}
