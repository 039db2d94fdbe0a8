import BlogModel
import TupleJSON

/// A remote actor in `InboxSimulation`, with the state that the site must have for it.
final class ModelActor {
    let id: String
    let host: String
    var user: String
    /// The key under which the site first stored the actor.
    var key: AccountName = ""
    var alias: String?
    var successor: ModelActor?

    var isSuspendedByInstance = false
    var isSuspendedByRule = false
    var isHostBlocked = false

    /// The actor's `Follow` for each local user whom it follows.
    var follows: [AccountName: JSON] = [:]
    var like: JSON?
    /// The ids of the actor's notes, and whether the site must have stored each.
    var notes: [(id: String, isStored: Bool)] = []
    var followedBy: Set<AccountName> = []
    var askedBy: Set<AccountName> = []
    var blockedBy: Set<AccountName> = []
    var mutedBy: Set<AccountName> = []

    init(number: Int, user: String, host: String) {
        id = "https://\(host)/actors/\(number)"
        self.host = host
        self.user = user
    }

    var handle: String { "\(user)@\(host)" }
    var isRefused: Bool { isSuspendedByRule || isHostBlocked }
    var isHidden: Bool { isRefused || isSuspendedByInstance }
    private var newestAccount: ModelActor { successor?.newestAccount ?? self }

    func unfollow(by name: AccountName) {
        followedBy.remove(name)
        askedBy.remove(name)
    }

    func block(by name: AccountName) {
        blockedBy.insert(name)
        unfollow(by: name)
        follows[name] = nil
    }

    /// Local followers move to the newest account, but not while the old one is hidden.
    func moveFollowers() {
        guard let new = successor?.newestAccount, !isHidden else { return }
        new.askedBy.formUnion(followedBy.union(askedBy).subtracting(new.blockedBy).subtracting(new.followedBy))
        followedBy = []
        askedBy = []
    }

    func document(publicKey: String) -> JSON {
        let key: JSON = ["id": .string("\(id)#key"), "owner": .string(id), "publicKeyPem": .string(publicKey)]
        var document: JSON = [
            "id": .string(id), "type": "Person", "preferredUsername": .string(user),
            "inbox": .string("\(id)/inbox"), "publicKey": key,
        ]
        if isSuspendedByInstance { document = document.adding(["suspended": true]) }
        if let alias { document = document.adding(["alsoKnownAs": [.string(alias)]]) }
        if let successor { document = document.adding(["movedTo": .string(successor.id)]) }
        return document
    }

    var webFinger: JSON {
        let link: JSON = ["rel": "self", "type": "application/activity+json", "href": .string(id)]
        return ["subject": .string("acct:\(handle)"), "links": .array([link])]
    }
}
