import HTTPServer
import HTTPMessages
import Microblog
import MicroblogHTTP
import TupleJSON
import TupleSpace

/// Collections of people whom users recommend.
struct CollectionRoutes: APIArea {
    let parts: APIParts

    func add(to routes: inout APIRoutes) {
        // `v1_alpha` is the path before Mastodon 4.6.
        for version in ["v1", "v1_alpha"] {
            let path = "/api/\(version)/collections"
            routes.on(.get, "/api/\(version)/accounts/:id/collections") { call in
                call.collections(relationships.collections(of: try call.account().name, for: call.member))
            }
            routes.on(.get, "/api/\(version)/accounts/:id/in_collections", needs: "read:collections") { call, user in
                guard try call.account().name == user.name else { throw APIError.notAllowed }
                return call.collections(relationships.collections(with: user))
            }
            routes.on(.get, "\(path)/:id") { call in
                let shown = try relationships.collection(try call.id(), for: call.member)
                let people = [shown.owner] + shown.people.map(\.account).filter { $0.name != shown.owner.name }
                return call.respond([
                    "accounts": .array(people.map(call.entities.account)),
                    "collection": call.entities.collection(shown),
                ])
            }
            routes.on(.post, path, needs: "write:collections") { call, user in
                let name = try call.parameters.required("name")
                let people = try call.parameters.all("account_ids").map { try account($0).name }
                let id = try await relationships.add(
                    Self.changed(PeopleCollection(name: name), call.parameters), with: people, as: user)
                return try show(id, call)
            }
            routes.on(.put, "\(path)/:id", needs: "write:collections") { call, user in
                let id = try own(call, user)
                try await relationships.changeCollection(id, as: user) { collection in
                    collection = Self.changed(collection, call.parameters)
                }
                return try show(id, call)
            }
            routes.on(.delete, "\(path)/:id", needs: "write:collections") { call, user in
                try await relationships.deleteCollection(try own(call, user), as: user)
                return call.respond([:])
            }
            addCollectionItems(to: &routes, path)
        }
    }

    private func addCollectionItems(to routes: inout APIRoutes, _ path: String) {
        routes.on(.post, "\(path)/:id/items", needs: "write:collections") { call, user in
            let id = try own(call, user)
            let account = try account(try call.parameters.required("account_id"))
            let item = try await relationships.add(account.name, toCollection: id, as: user)
            return call.respond(["collection_item": call.entities.collectionItem(item, account)])
        }
        routes.on(.delete, "\(path)/:id/items/:item", needs: "write:collections") { call, user in
            let id = try own(call, user)
            try await relationships.remove(try call.id("item"), fromCollection: id, as: user)
            return call.respond([:])
        }
        // People can leave the collections of others.
        routes.on(.post, "\(path)/:id/items/:item/revoke", needs: "write:collections") { call, user in
            let (id, item) = (try call.id(), try call.id("item"))
            let shown = try relationships.collection(id, for: user.reader)
            guard shown.people.contains(where: { $0.id == item && $0.account.name == user.name }) else {
                throw APIError.notAllowed
            }
            try await relationships.remove(item, fromCollection: id, as: user)
            return call.respond([:])
        }
    }

    private func show(_ id: TupleID, _ call: Call) throws -> Response {
        let shown = try relationships.collection(id, for: call.user?.reader)
        return call.respond(["collection": call.entities.collection(shown)])
    }

    /// The id of the user's own collection that the path names.
    private func own(_ call: Call, _ user: SignedInUser) throws -> TupleID {
        let shown = try relationships.collection(try call.id(), for: user.reader)
        guard shown.owner.name == user.name else { throw APIError.notAllowed }
        return shown.collection.id
    }

    private func account(_ id: String) throws(APIError) -> Account {
        guard let account = TupleID(id).flatMap(accounts.account) else {
            throw .invalid("there is no account '\(id.prefix(32))'")
        }
        return account
    }

    private static func changed(_ collection: PeopleCollection, _ parameters: Parameters) -> PeopleCollection {
        var new = collection
        if let name = parameters.line("name") { new.name = name }
        if let description = parameters.text("description") { new.description = description }
        if parameters["language"] != nil { new.language = parameters.language("language") }
        if let topic = parameters["tag_name"] { new.topic = topic.isEmpty ? nil : PostRules.plain(topic: topic) }
        if parameters["sensitive"] != nil { new.isSensitive = parameters.flag("sensitive") }
        if parameters["discoverable"] != nil { new.isDiscoverable = parameters.flag("discoverable") }
        return new
    }
}

extension Call {
    fileprivate func collections(_ all: [ShownCollection]) -> Response {
        let limit = parameters.limit(default: 40, maximum: 80)
        let shown = all.dropFirst(offset).prefix(limit + 1)
        return respond(shown.map(entities.collection), limit: limit, named: "collections")
    }
}
