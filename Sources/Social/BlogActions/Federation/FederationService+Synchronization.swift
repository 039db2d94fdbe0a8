import BlogIndexing
import BlogModel
import BlogStore
import Federation

/// Compares follows with those that another instance has, and repairs them: see `FollowerDigest`.
extension FederationService {
    /// The ids of the actors of one instance who follow a local user.
    package func followers(of name: AccountName, at host: String) -> [String] {
        index.read { state in
            (state.federation.follows.inboxes(ofFollowersOf: name) ?? InboxTable()).groups(at: host).joined().compactMap
            {
                state.follows.beginning(ofFollowOf: name, by: $0) == nil ? nil : state.federation.actors[$0]?.id
            }
        }
    }

    /// The local users who follow a remote actor.
    package func localFollowers(of person: RemotePerson) -> [AccountName] {
        let name = AccountName(identify(person).name)
        return index.read { state in state.followers.names(of: name).filter(state.isLocal) }
    }
}
