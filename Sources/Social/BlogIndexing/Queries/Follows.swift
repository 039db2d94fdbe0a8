import BlogModel
import TupleSpace

/// Questions about follows, whether they count or wait for approval.
package struct Follows {
    let state: BlogIndex.State

    /// The tuple of a follow, whether it counts or waits.
    func follow(_ other: AccountName, by name: AccountName) -> TupleID? {
        state.followers.follow(of: other, by: name) ?? state.requests.request(to: other, by: name)
    }

    /// Whether a local user follows a person, or wants to.
    package func isWanted(_ name: AccountName) -> Bool {
        state.followers[name] != nil || !state.requests.waiting(for: name).isEmpty
    }

    /// The follow about which another instance was told; nil if there is none, or if a program has written more of
    /// them.
    package func askedFollow(of other: AccountName, by name: AccountName) -> TupleID? {
        guard state.repeated.newest(.init(.follow, by: name, other.text)) == nil else { return nil }
        return follow(other, by: name)
    }

    /// The id of the tuple since which a follow counts; nil if it does not. Followers get no posts from before that.
    package func beginning(ofFollowOf other: AccountName, by name: AccountName) -> TupleID? {
        state.followers.follow(of: other, by: name).map { state.requests.beginning(.init(name, other), $0) }
    }

    /// The followers of a person, and then the people who wait for approval.
    package func followersAndRequesters(of name: AccountName) -> FlattenSequence<
        [Dictionary<AccountName, TupleID>.Keys]
    > {
        [state.followers.names(of: name), state.requests.waiting(for: name).keys].joined()
    }
}
