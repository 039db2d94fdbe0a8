import Microblog
import TupleJSON
import TupleSpace

// The operator's commands print these, too.

extension BlogGroup {
    package var json: JSON {
        [
            "id": .string(id.text), "name": .string(name), "topic": .string(id.topic), "title": .string(title),
            "description": .string(settings.description), "open": .bool(settings.isOpen),
            "only_owners_post": .bool(settings.onlyOwnersPost), "members_count": .count(memberCount),
        ]
    }
}

extension GroupMember {
    package var json: JSON {
        ["id": .string(account.id.description), "name": .name(account.name), "owner": .bool(isOwner)]
    }
}
