import Microblog
import TupleJSON

extension Entities {
    /// - Parameter count: the number of conversations in the response.
    func conversation(_ conversation: Conversation, oneOf count: Int = 1) -> JSON {
        [
            "id": .string(String(conversation.id)), "unread": .bool(conversation.isUnread),
            "accounts": unpaged(conversation.people, oneOf: count), "last_status": status(conversation.last),
        ]
    }
}
