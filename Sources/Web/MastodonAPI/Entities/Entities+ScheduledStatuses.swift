import Microblog
import TupleJSON
import TupleSpace
import WebBasics

extension Entities {
    func scheduled(_ later: ScheduledPost, of owner: Account) -> JSON {
        let (draft, details) = (later.draft, later.draft.details)
        let source = sources.posts.sourceForApps(of: later)
        let poll: JSON? = details.poll.map { poll in
            [
                "options": .array(poll.options.map { .string($0) }), "expires_in": .count(later.pollSeconds),
                "multiple": .bool(poll.isMultiple), "hide_totals": .bool(poll.hidesTotals),
            ]
        }
        return [
            "id": .string(later.id.description), "scheduled_at": .string(Timestamp.precise(later.time)),
            "params": [
                "text": .string(source.text), "poll": poll ?? .null,
                "media_ids": details.attachments.isEmpty
                    ? nil : .array(details.attachments.map { .string($0.id.description) }),
                "sensitive": .bool(details.isSensitive),
                "spoiler_text": .text(details.warning.isEmpty ? nil : details.warning),
                "visibility": .string(source.visibility.rawValue), "language": .text(details.language),
                "in_reply_to_id": .text(draft.inReplyTo?.description), "application_id": 0, "scheduled_at": nil,
                "quoted_status_id": .text(draft.quoted?.post.description),
                "quote_approval_policy": .string(draft.quotePolicy.rawValue),
                "idempotency": nil, "with_rate_limit": false, "local_only": .bool(details.isMembersOnly),
            ],
            "media_attachments": .array(details.attachments.map { image($0, of: owner) }),
        ]
    }
}
