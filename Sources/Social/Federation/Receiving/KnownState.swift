import TupleSpace

/// The local state, which this server can read without waiting. It is consulted before anything is fetched.
package protocol KnownState: Sendable {
    /// The address of this site, from which nothing is fetched; nil if federation was never on.
    var ownAddress: SiteAddress? { get }
    /// The person with this id.
    func person(id: String) -> RemotePerson?
    /// The person whose document has the key with this id.
    func person(keyID: String) -> RemotePerson?
    /// Whether a remote account has this name as its key or handle.
    func isTaken(_ name: String) -> Bool
    /// Whether a local account has exactly this user name. A site that hides its members says so of every name.
    func mayBeLocalUser(_ name: String) -> Bool
    /// The local or remote post with this id.
    func post(uri: String) -> KnownPost?
    /// Whether an admin blocks this host, or a domain above it. Ask also with full names, because rules can be about one person.
    func isBlocked(host: String) -> Bool
    /// Whether one of two people blocks the other.
    func isBlocked(_ name: String, _ other: String) -> Bool

    /// Whether a local user follows this remote actor, so that the actor's posts are wanted.
    func isFollowed(_ name: String) -> Bool
    /// Whether the local user has asked to follow this remote actor, or already follows them.
    func hasAsked(_ name: String, toFollow other: String) -> Bool
    /// The id of the follow's tuple; nil if it is unknown. Then an `Accept` or `Reject` of an earlier follow counts,
    /// too.
    func follow(of other: String, by name: String) -> TupleID?
    /// Whether this remote actor may read a post, which need not be public.
    func mayRead(_ post: TupleID, _ name: String) -> Bool
    /// The ids of the remote accounts that may move to this local user.
    func aliases(of name: String) -> [String]
    /// Whether an admin ignores reports from this host.
    func refusesReports(from host: String) -> Bool
    /// Whether a stored quote rests on the approval with this id.
    func hasApproval(_ id: String, by name: String) -> Bool
    /// This site's subscriptions to relays on a host.
    func relays(at host: String) -> [Relay]
}

extension KnownState {
    package func follow(of other: String, by name: String) -> TupleID? { nil }
    package func refusesReports(from host: String) -> Bool { false }
    package func isTaken(_ name: String) -> Bool { false }
    package func relays(at host: String) -> [Relay] { [] }
    package func hasApproval(_ id: String, by name: String) -> Bool { false }

    /// The relay that has sent an activity. One host may have several, such as one for each hashtag.
    /// - Parameters:
    ///   - signer: nil if only the host is known.
    ///   - follow: the id of the activity's object, which may be our `Follow`.
    package func relay(at host: String, signer: String?, follow: String? = nil) -> Relay? {
        let possible = relays(at: host).filter { signer == nil || $0.actor == nil || $0.actor == signer }
        return possible.first { $0.follow == follow } ?? possible.first { $0.actor != nil } ?? possible.first
    }

    /// Whether a document may be fetched. Posts and people of this site must never come back as those of another one.
    package func allows(_ url: String) -> Bool {
        let host = RemotePerson.host(of: url)
        return RemoteURL.isValid(url) && ownAddress?.owns(host) != true && !isBlocked(host: host)
    }

    /// Whether an admin blocks the actor, or the host in its handle or id. A new handle does not end a block.
    package func refuses(_ person: RemotePerson) -> Bool {
        let handles = [person.handle, self.person(id: person.id)?.handle].compactMap { $0 }
        let hosts = handles.compactMap { $0.split(separator: "@").last.map { String($0) } }
        return ([person.host] + hosts + handles).contains { isBlocked(host: $0) }
    }
}

package struct KnownPost: Hashable, Sendable {
    package var id: TupleID
    /// The author's name: `ada`, or `bea@b.example`.
    package var author: String
    /// Whether other instances may know of the post.
    package var isForAll: Bool
    /// Whether the post is remote and was fetched. If its instance delivers it later, it still counts as new.
    package var isFetched = false
    /// Whether the post is remote and public or unlisted, but hidden here. For example, its author is suspended.
    package var isHidden = false
    /// Whether the post is a remote reply that this site publishes below a local post.
    package var isInLocalThread = false

    package init(id: TupleID, author: String, isForAll: Bool) {
        self.id = id
        self.author = author
        self.isForAll = isForAll
    }
}

/// A verified activity of a remote actor. `BlogFederation` applies it in one transaction.
package struct VerifiedActivity: Sendable {
    package indirect enum Kind: Sendable {
        /// Follows the local user with this user name.
        case follow(String)
        /// The actor asks to follow a local user who blocks them.
        case refusedFollow(String)
        /// - Parameter answers: the post that the note replies to, if this instance knows it.
        case post(Note, answers: KnownPost?)
        case edit(Note)
        /// - Parameter uri: the post's id.
        case delete(uri: String)
        case like(KnownPost)
        /// Chooses the option with this text in a local poll.
        case vote(String, in: KnownPost)
        /// Asks for the approval of a quote or reply. The request has its id, and perhaps the note itself.
        case request(Interaction, about: KnownPost, instrument: String, Note?)
        /// Approves of a quote, reply or boost, or rejects it if there is no approval. A boost has its own id here.
        case response(Interaction, to: KnownPost, approval: String?)
        case pin(uri: String, isSet: Bool)
        case relay(RelayEvent)
        case boost(KnownPost)
        /// Boosts a remote post that this instance did not know. The post was fetched from its origin.
        case boostNote(FetchedNote)
        /// Accepts the follow of the local user with this user name.
        case accept(String)
        /// Rejects this follow, or ends it.
        case reject(String)
        /// The person has moved to another account, whose document names the old one. `RemotePerson.successor` has its id.
        case move(to: Successor)
        /// Another instance reports local users or posts.
        case report(RemoteReport)
        /// Blocks the local user with this user name.
        case block(String)
        /// The profile has changed. The new one is in `person`.
        case changeProfile
        case deleteAccount
        /// - Parameter id: the id of the activity that is undone.
        case undo(Kind, id: String)
        /// Undoes the actor's activity with this id, whatever it was.
        case undoByID(String)
    }

    package var person: RemotePerson
    package var kind: Kind
    /// The id of the activity; empty if it has none.
    package var id: String
    /// Whether the activity is addressed to some people only. Only the actor's followers see such a boost.
    package var isClosed = false
    /// The id of the approval that a boost claims to have. It is not verified yet.
    package var approval: String?
    /// The whole activity, if its author has sent it with a signature inside. Only such a one can be passed on.
    package var signedBody: String?
    /// What the author's instance says about the author's followers here.
    package var followers: FollowerDigest?
    /// The SHA-256 of the body: see `SeenActivity`.
    package var digest: [UInt8]

    package init(_ kind: Kind, by person: RemotePerson, id: String, digest: [UInt8]) {
        self.kind = kind
        self.person = person
        self.id = id
        self.digest = digest
    }
}
