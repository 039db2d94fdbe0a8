import MicroblogHTTP
import Localization
import Microblog
import TupleJSON
import TupleSpace

extension Entities {
    /// The member `moderation_warning` of a notification; no member for other kinds.
    func warning(_ decision: Decision?) -> JSON {
        guard let decision else { return [:] }
        let action =
            switch decision.kind {
            case .warning: "none"
            case .limit: "silence"
            case .suspension: "suspend"
            case .deletedPost: "delete_statuses"
            }
        // The entity has no members for the rules, the end and the contact, so its text includes them.
        let say = preferences(of: decision.name).language.flatMap { Languages.named($0) } ?? Languages.english
        let contact = say("If you have questions, ask: \(sources.site.moderationContact)")
        let lines = [decision.text] + decision.terms.map { say($0) } + [contact]
        let appeal: JSON? = decision.appeal.map { ["text": .string($0.text), "state": .string($0.state.rawValue)] }
        let warning: JSON = [
            "id": .string(decision.id.description), "action": .string(action),
            "text": .string(lines.filter { !$0.isEmpty }.joined(separator: "\n")),
            "status_ids": .array(
                (decision.post.map { [$0] } ?? decision.reportedPosts).map { .string($0.description) }),
            "target_account": sources.accounts.account(named: decision.name).map { account($0) } ?? .null,
            "appeal": appeal ?? .null, "created_at": .string(time(decision.id)),
        ]
        return ["moderation_warning": warning]
    }
}
