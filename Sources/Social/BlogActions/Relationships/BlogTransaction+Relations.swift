import BlogModel
import BlogStore
import Federation
import TupleSpace

/// Steps by which a server changes the relations between two people. They write no outbox entries.
extension BlogTransaction {
    /// Writes a fact, in place of an equal one.
    @discardableResult
    package mutating func set(_ fact: Fact) -> StepReference {
        add(.takeIfAny(space: fact.space, .init(fact.template)))
        return add(.write(fact.fields, to: fact.space))
    }

    /// Writes a block, and ends the follows in both directions.
    @discardableResult
    package mutating func block(_ other: AccountName, by name: AccountName) -> StepReference {
        let written = set(.block(by: name, other))
        endFollow(of: other, by: name)
        endFollow(of: name, by: other)
        return written
    }

    package mutating func endFollow(of followed: AccountName, by follower: AccountName) {
        let follow = Fact.follow(by: follower, followed)
        add(.takeIfAny(space: follow.space, .init(follow.template)))
        add(RemoteFollow.removal(of: followed, by: follower))
    }
}
