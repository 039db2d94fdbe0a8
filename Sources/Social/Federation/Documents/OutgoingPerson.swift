import RichText
import TupleJSON

/// The actor document of a local user, or of the instance actor.
package struct OutgoingPerson: Sendable {
    /// The user name; nil for the instance actor.
    package var name: String?
    package var displayName = ""
    /// The description as HTML.
    package var note = ""
    /// The rows of the profile, with values as HTML.
    package var properties: [RemotePerson.Property] = []
    /// The address of the profile's page.
    package var url = ""
    package var avatar: OutgoingNote.Picture?
    package var header: OutgoingNote.Picture?
    /// When the account was made, in milliseconds since 1970.
    package var published: UInt64 = 0
    package var emoji: [CustomEmoji] = []
    package var isBot = false
    package var isSuspended = false
    package var isDiscoverable = false
    package var isIndexable = false
    package var approvesFollowers = false
    /// The ids of remote accounts that may move here.
    package var aliases: [String] = []
    /// The id of the account to which the person has moved.
    package var successor: String?
    /// The site's public key in PEM.
    package var key: String

    package init(name: String?, key: String) {
        self.name = name
        self.key = key
    }

    package func id(at site: SiteAddress) -> String { name.map(site.person) ?? site.actor }

    /// The complete activity that announces the actor's key.
    /// - Parameter number: makes its id unique.
    package func keyUpdate(number: UInt64, at site: SiteAddress) -> JSON {
        JSON.object([Documents.context]).adding([
            "id": .string("\(id(at: site))#keys/\(number)"), "type": "Update", "actor": .string(id(at: site)),
            "to": .list([Documents.everybody[0]]), "object": json(at: site),
        ])
    }

    /// The document. It is a part of an activity, or a document of its own if it gets `Documents.context`.
    package func json(at site: SiteAddress) -> JSON {
        let id = id(at: site)
        let key: JSON = [
            "id": .string(SiteAddress.key(of: id)), "owner": .string(id), "publicKeyPem": .string(key),
        ]
        guard let name else {
            // Its name must lead back to it (WebFinger), and no account can have the name of the host.
            return [
                "id": .string(id), "type": "Application", "preferredUsername": .string(site.host),
                "name": .string(site.host), "url": .string(url.isEmpty ? "\(site)/" : url),
                "inbox": .string(site.inbox), "outbox": .string("\(id)/outbox"),
                "endpoints": ["sharedInbox": .string(site.inbox)], "manuallyApprovesFollowers": true, "publicKey": key,
            ]
        }
        let rows = properties.map { row -> JSON in
            ["type": "PropertyValue", "name": .string(row.name), "value": .string(row.value)]
        }
        return .members([
            "id": .string(id), "type": isBot ? "Service" : "Person", "preferredUsername": .string(name),
            "name": .string(displayName.isEmpty ? name : displayName), "summary": .string(note),
            "url": .string(url.isEmpty ? id : url), "inbox": .string(site.inbox(of: name)),
            "outbox": .string(site.outbox(of: name)), "followers": .string(site.followers(of: name)),
            "following": .string(site.following(of: name)), "featured": .string(site.featured(by: name)),
            "tag": emoji.isEmpty ? .none : .array(emoji.map(\.json)),
            "endpoints": ["sharedInbox": .string(site.inbox)],
            // The day is enough, and tells less about the person.
            "published": published == 0 ? .none : .time(published - published % FederationLimits.day),
            "manuallyApprovesFollowers": .bool(approvesFollowers), "discoverable": .bool(isDiscoverable),
            "indexable": .bool(isIndexable), "attachment": .array(rows), "icon": avatar?.json, "image": header?.json,
            "alsoKnownAs": aliases.isEmpty ? .none : .list(aliases), "movedTo": successor.map { .string($0) },
            "suspended": isSuspended ? .bool(true) : .none,
            "publicKey": key,
        ])
    }
}
