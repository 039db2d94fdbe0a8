import BlogText
import TupleSpace

/// The public address of this site, from which the ids of its people and posts are made. Other instances store these
/// ids, so they never change.
package struct SiteAddress: Hashable, Sendable, CustomStringConvertible {
    /// The address without a slash at its end, such as `https://blog.example`.
    package let description: String

    /// The domain in the handles of local users. Unless the admin chose another one, it is the `host`.
    package let accountDomain: String

    /// - Returns: nil unless the address begins with `https://`.
    package init?(_ text: String, accountDomain: String? = nil) {
        let scheme = "https://"
        let rest = text.dropFirst(scheme.utf8.count)
        guard text.hasPrefix(scheme), !rest.isEmpty, !rest.contains("/") else { return nil }
        description = text
        self.accountDomain = accountDomain ?? String(rest)
    }

    /// The host in the ids of local users and posts, such as `blog.example`.
    package var host: String { String(description.dropFirst(8)) }

    /// Whether a handle with this domain names a local user.
    package func owns(_ domain: some StringProtocol) -> Bool {
        let name = domain.lowercased()
        return [host, accountDomain].contains(
            name.utf8.allSatisfy { $0 < 0x80 } ? name : Handle.host(written: name[...]))
    }

    // MARK: - Ids

    /// The instance actor. It signs the requests that fetch documents.
    package var actor: String { "\(self)/actor" }
    package func person(_ name: String) -> String { "\(self)/users/\(name)" }
    package func post(_ id: TupleID) -> String { "\(self)/posts/\(id)" }
    /// The id of the `Follow` by which a local user asked to follow somebody.
    /// - Parameter fact: the id of the tuple that says so.
    package func follow(by name: String, _ fact: TupleID) -> String { "\(person(name))#follows/\(fact)" }
    /// The same for the `Announce` of a boost.
    func boost(by name: String, _ fact: TupleID) -> String { "\(person(name))#boosts/\(fact)" }
    /// The id of an actor's public key. All local actors have the same key, but each publishes it under an id of its
    /// own.
    package static func key(of actor: String) -> String { "\(actor)#main-key" }

    // MARK: - Other addresses

    /// The inbox that all local users share.
    package var inbox: String { "\(self)/inbox" }
    package func inbox(of name: String) -> String { "\(person(name))/inbox" }
    package func outbox(of name: String) -> String { "\(person(name))/outbox" }
    package func followers(of name: String) -> String { "\(person(name))/followers" }
    /// The followers that belong to the instance that signs the request: see `FollowerDigest`.
    package func followersAtCaller(of name: String) -> String { "\(person(name))/followers_synchronization" }
    package func following(of name: String) -> String { "\(person(name))/following" }
    package func featured(by name: String) -> String { "\(person(name))/featured" }
    package func quoteRequest(for post: TupleID) -> String { "\(self.post(post))#quote-request" }
    /// The id of an approval by the author of a post: see `Interaction.token`.
    package func approval(_ token: String, about post: TupleID) -> String { "\(self.post(post))/approvals/\(token)" }
    /// The list of the replies to a post: see `OutgoingCollection.replies`.
    package func replies(to post: TupleID) -> String { "\(self.post(post))/replies" }

    // MARK: - Reading

    package enum Target: Hashable, Sendable {
        case actor
        case person(String)
        case post(TupleID)
    }

    /// The person or post with this id; nil for ids of other instances, and for all other local addresses.
    package func target(of id: String) -> Target? {
        guard id.hasPrefix("\(self)/") else { return nil }
        let parts = id.dropFirst(description.utf8.count + 1).split(separator: "/", omittingEmptySubsequences: false)
        switch (parts[0], parts.count) {
        case ("actor", 1): return .actor
        case ("users", 2) where !parts[1].isEmpty && !parts[1].contains("#"): return .person(String(parts[1]))
        // `+7` and `07` are numbers, too, but no post has two ids.
        case ("posts", 2): return UInt64(parts[1]).flatMap { String($0) == parts[1] ? .post(TupleID($0)) : nil }
        default: return nil
        }
    }

    /// Reads an id that `follow(by:_:)` made.
    func follow(_ id: String) -> (person: String, fact: TupleID)? { activity(id, after: "follows/") }
    /// Reads an id that `boost(by:_:)` made.
    func boost(_ id: String) -> (person: String, fact: TupleID)? { activity(id, after: "boosts/") }

    private func activity(_ id: String, after prefix: String) -> (person: String, fact: TupleID)? {
        let parts = id.split(separator: "#", omittingEmptySubsequences: false)
        guard parts.count == 2, case .person(let name)? = target(of: String(parts[0])), parts[1].hasPrefix(prefix),
            let fact = UInt64(parts[1].dropFirst(prefix.count)).map(TupleID.init)
        else { return nil }
        return (name, fact)
    }
}
