import Federation
import RecordCoding
import TupleSpace

/// Questions about follows, whether they count or wait for approval.
struct Follows {
    let state: BlogIndex.State

    /// The tuple of a follow, whether it counts or waits.
    func follow(_ other: AccountName, by name: AccountName) -> TupleID? {
        state.followers[other]?[name] ?? state.requests.waiting[other]?[name]
    }

    /// Whether a local user follows a person, or wants to.
    func isWanted(_ name: AccountName) -> Bool { state.followers[name] != nil || state.requests.waiting[name] != nil }

    /// Whether somebody asked to follow another person, who has not accepted or rejected the follow yet.
    func hasAsked(_ name: AccountName, toFollow other: AccountName) -> Bool { state.requests.waiting[other]?[name] != nil }

    /// The follow about which another instance was told; nil if there is none, or if a program has written more of
    /// them.
    func askedFollow(of other: AccountName, by name: AccountName) -> TupleID? {
        guard state.repeated.newest(.init(.follow, by: name, other.text)) == nil else { return nil }
        return follow(other, by: name)
    }

    /// The id of the tuple since which a follow counts; nil if it does not. Followers get no posts from before that.
    func beginning(ofFollowOf other: AccountName, by name: AccountName) -> TupleID? {
        state.followers[other]?[name].map { state.requests.beginning(.init(name, other), $0) }
    }
}
