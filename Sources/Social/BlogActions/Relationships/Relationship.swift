import BlogModel

package enum Relation: Sendable {
    case follow, mute, block
}

package struct Relationship: Equatable, Sendable {
    package var isFollowing = false
    package var isFollowedBy = false
    /// Whether the user waits until the other person accepts them as a follower.
    package var hasAsked = false
    /// Whether the other person waits for the user.
    package var isAsked = false
    /// Whether the user blocks the other person's whole instance.
    package var isBlockingHost = false
    package var isMuting = false
    package var isBlocking = false
    package var isBlockedBy = false
    package var isEndorsed = false
    package var followOptions = FollowOptions()
    /// The user's private note about the other person.
    package var note = ""
}
