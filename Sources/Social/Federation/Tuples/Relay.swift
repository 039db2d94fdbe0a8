import RecordCoding
import TupleJSON
import TupleSpace

/// A subscription to a relay, which passes on the public posts of its members: `("relay", inbox, map)` in the settings.
package struct Relay: Hashable, Sendable {
    package enum Column: Int, CaseIterable { case inbox, map }
    package static let format = RecordFormat<Column>("relay")

    package enum State: String, Sendable {
        case pending, accepted, rejected
    }

    package var inbox: String
    /// The id of the relay's actor. If the admin gave only the inbox, it is nil until the relay responds.
    package var actor: String?
    package var state = State.pending
    /// The id and the object of our `Follow`. Mastodon's relays are followed as everybody, and Pleroma's as an actor.
    package private(set) var follow: String
    private var object: String
    /// The second field of the tuple. Release 0.2.0 wrote the host.
    private var key: String

    /// - Parameter number: differs from that of earlier subscriptions.
    package init?(inbox: String, actor: String?, number: UInt64, at site: SiteAddress) {
        guard RemoteURL.areOfOneHost(inbox, actor ?? inbox) else { return nil }
        self.inbox = inbox
        self.actor = actor
        key = inbox
        follow = "\(site.actor)#relays/\(number)"
        object = actor ?? Documents.everybody[0]
    }

    package var host: String { RemotePerson.host(of: inbox) }

    // MARK: - Activities

    package func subscription(at site: SiteAddress) -> JSON { activity("Follow", follow, .string(object), site) }
    package func cancellation(at site: SiteAddress) -> JSON {
        activity("Undo", "\(follow)/undo", subscription(at: site), site)
    }

    /// Accepts the `Follow` with this id. Pleroma's relays follow their members.
    package func acceptance(of id: String, at site: SiteAddress) -> JSON {
        let theirs: JSON = [
            "id": .string(id), "type": "Follow", "actor": .string(actor ?? ""), "object": .string(site.actor),
        ]
        return activity("Accept", "\(follow)/accept", theirs, site)
    }

    private func activity(_ type: String, _ id: String, _ object: JSON, _ site: SiteAddress) -> JSON {
        // Activity-Relay takes everything that is addressed to the public for a post.
        .members([
            "id": .string(id), "type": .string(type), "actor": .string(site.actor),
            "to": self.object == Documents.everybody[0] ? .none : .list([self.object]), "object": object,
        ])
    }

    // MARK: - As a tuple

    package var template: Template { Self.format.template([.inbox: .string(key)]) }

    package init?(_ fields: [Value]) {
        guard let row = Self.format.row(fields), case .map(let entries) = row[.map],
            let inbox = entries["inbox"]?.text,
            let state = entries["state"]?.text.flatMap(State.init), let follow = entries["follow"]?.text,
            let object = entries["object"]?.text
        else { return nil }
        self.inbox = inbox
        actor = entries["actor"]?.text
        self.state = state
        key = row[.inbox].text ?? ""
        self.follow = follow
        self.object = object
    }

    package var fields: [Value] {
        let map = Value.map([
            "inbox": .string(inbox), "actor": actor.map { .string($0) }, "state": .string(state.rawValue),
            "follow": .string(follow),
            "object": .string(object),
        ])
        return Self.format.fields {
            switch $0 {
            case .inbox: .string(key)
            case .map: map
            }
        }
    }
}
