import Microblog
import TupleJSON

extension Entities {
    func conversation(_ conversation: Conversation) -> JSON {
        [
            "id": .string(String(conversation.id)), "unread": .bool(conversation.isUnread),
            "accounts": .array(conversation.people.map(account)), "last_status": status(conversation.last),
        ]
    }
}
