import BlogIndexing
import BlogModel
import BlogStore
import Federation
import TupleSpace

/// Provides this server's knowledge of remote users and posts, and of the rules for them.
extension FederationService: KnownState {
    package var ownAddress: SiteAddress? { index.read { $0.federation.site } }
    package func person(id: String) -> RemotePerson? { index.read { $0.federation.actors.person(id: id) } }
    package func person(keyID: String) -> RemotePerson? { index.read { $0.federation.actors.person(keyID: keyID) } }
    package func relays(at host: String) -> [Relay] {
        index.read { $0.federation.relays.filter { $0.host == host } }.sorted { $0.inbox < $1.inbox }
    }
    package func hasApproval(_ id: String, by name: String) -> Bool {
        index.read { $0.federation.author(ofApproval: id) }?.text == name
    }
    package func isTaken(_ name: String) -> Bool { person(AccountName(name)) != nil }

    /// Suspended members count, so that their messages are there when the suspension ends.
    package func isLocalUser(_ name: String) -> Bool { index.read { $0.isLocal(AccountName(name)) } }

    /// The inbox responds and fetches by this. So it treats a hidden member like an unused name, until the activity is applied.
    package func mayBeLocalUser(_ name: String) -> Bool {
        index.read { $0.outsiders.include(nil) } || isLocalUser(name)
    }

    package func post(uri: String) -> KnownPost? {
        index.read { state in
            let id: TupleID
            if case .post(let own)? = state.federation.site?.target(of: uri) {
                id = own
            } else if let known = state.federation.posts.post(uri: uri) {
                id = known
            } else {
                return nil
            }
            guard let author = state.author(ofPost: id) else { return nil }
            let isForAll =
                state.federation.posts[id] == nil ? state.federatedPosts.isPublic(id) : state.audiences.isForAll(id)
            var known = KnownPost(id: id, author: author.text, isForAll: isForAll)
            known.isFetched = state.federation.posts[id] != nil && state.limited[id]?.isBackfilled ?? false
            known.isHidden =
                !isForAll && state.federation.posts[id] != nil && state.limited.visibility(of: id)?.isClosed != true
            known.isInLocalThread = isForAll && state.threads.isInLocalThread(id)
            return known
        }
    }

    package func isBlocked(host: String) -> Bool { index.read { $0.federation.isBlocked(host) } }

    package func isBlocked(_ name: String, _ other: String) -> Bool {
        index.read { $0.blocks.areApartOrHostBlocked(AccountName(name), AccountName(other)) }
    }

    /// The first posts may arrive before the `Accept` of a follow, so actors who have not accepted yet count, too.
    package func isFollowed(_ name: String) -> Bool { index.read { $0.follows.isWanted(AccountName(name)) } }

    package func hasAsked(_ name: String, toFollow other: String) -> Bool {
        // A server that has just started does not know all follows. `accept` asks the cluster.
        guard index.isServing else { return isLocalUser(name) }
        let (name, other) = (AccountName(name), AccountName(other))
        return index.read { $0.requests.hasAsked(name, toFollow: other) || $0.followers.contains(name, of: other) }
    }

    package func follow(of other: String, by name: String) -> TupleID? {
        index.read { $0.follows.askedFollow(of: AccountName(other), by: AccountName(name)).map($0.federation.sentID) }
    }

    /// The id by which other instances know a follow or block: see `SentID`.
    package func sentID(of tuple: TupleID) -> TupleID { index.read { $0.federation.sentID(of: tuple) } }

    package func mayRead(_ post: TupleID, _ name: String) -> Bool {
        index.read { $0.federatedPosts.remoteUserMayRead(post, AccountName(name)) }
    }

    package func aliases(of name: String) -> [String] {
        index.read { $0.moves.aliases(of: AccountName(name)).map(\.account) }
    }

    /// Whether a follow links any actor of another instance to a local user.
    package func isLinked(host: String) -> Bool { index.read { $0.federation.follows.isLinked(host: host) } }

    /// Whether only followers see the posts of this remote user. Mastodon calls such people limited.
    package func isLimited(_ name: AccountName) -> Bool { index.read { $0.isLimited(name) } }

    /// Whether no picture may be fetched from an instance.
    package func refusesPictures(from host: String) -> Bool {
        index.read { $0.federation.refusesPictures(from: host) }
    }
}
