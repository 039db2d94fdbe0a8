import HTMLTemplates
import HTTPServer
import Microblog
import MicroblogHTTP
import TupleJSON
import TupleSpace

extension Entities {
    func collection(_ shown: ShownCollection) -> JSON {
        let (collection, created) = (shown.collection, JSON.string(time(shown.collection.id)))
        return [
            "id": .string(collection.id.description), "account_id": .string(shown.owner.id.description),
            "uri": .string("\(origin)/collections/\(collection.id)"),
            "url": .string("\(origin)/collections/\(collection.id)"), "name": .string(collection.name),
            "description": .string(HTML(text: collection.description).markup), "language": .text(collection.language),
            "local": true, "sensitive": .bool(collection.isSensitive), "discoverable": .bool(collection.isDiscoverable),
            "tag": collection.topic.map { ["name": .string($0), "url": .string(tagURL($0))] } ?? .null,
            "item_count": .count(shown.people.count),
            "items": .array(shown.people.map { collectionItem($0.id, $0.account) }), "created_at": created,
            "updated_at": created,
        ]
    }

    func collectionItem(_ id: TupleID, _ account: Account) -> JSON {
        [
            "id": .string(id.description), "account_id": .string(account.id.description), "state": "accepted",
            "created_at": .string(time(id)),
        ]
    }
}
