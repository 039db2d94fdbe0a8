/// One change of the members. Several changes are made together, or none of them. A change that has no effect is no error.
public enum MemberChange: Equatable, Sendable {
    /// Adds a server. Its id must be that of its data directory, and must not belong to a removed member: such a server must be initialised again.
    /// Its name, peer address and key must be unique. A new voter counts at once, although its log is empty. A learner with `promoteWhenCaughtUp`
    /// becomes a voter once that no longer delays the others.
    case add(Member)
    /// Removes a member. A leader that is removed hands over when the change is complete. The last voter cannot be removed.
    case remove(NodeID)
    /// Makes a voter a learner, or a learner a voter. The latter happens at once, even if the learner has not caught up.
    case setRole(NodeID, Member.Role)
    /// Sets whether a learner becomes a voter once it has caught up.
    case setPromoteWhenCaughtUp(NodeID, Bool)
    /// Sets the addresses of a member's three listeners, as `host:port`. Any number of members may move at once.
    case setAddresses(NodeID, peer: String, client: String, http: String)
    /// Sets the next key of a member: 32 bytes, or nil to remove it. Until `adoptNextKey`, both keys are accepted.
    case setNextKey(NodeID, [UInt8]?)
    /// Makes the next key the only one.
    case adoptNextKey(NodeID)
}
