import BlogIndexing
import BlogModel
import BlogStore
import Localization
import TupleSpace

/// Pins posts to the top of their group.
package struct GroupPins: BlogService {
    package let database: BlogDatabase

    /// The newest pin comes first. The caller must read the posts with its reader's rights.
    package func posts(in group: GroupID) -> [TupleID] { index.read { $0.groups.pinnedPosts(in: group) } }

    package func set(_ isPinned: Bool, _ post: TupleID, as user: SignedInUser) async throws {
        try await database.catchUp(.linearizable)
        guard let author = index.read({ $0.access(for: user.reader).allows(post) ? $0.author(ofPost: post) : nil })
        else { throw BlogError.noPost }
        guard let group = index.read({ $0.groups.id(ofPost: post, ownedBy: user.reader) }),
            let right = PostRight(of: user, owning: group, in: index)
        else { throw BlogError(.notAllowed, "Only the group’s owners can do that.") }
        guard isPinned != index.read({ $0.groups.isPinned(post, in: group) }) else { return }
        var transaction = try BlogTransaction(for: user, atLeast: right.role, right.checks)
        transaction.add(.takeIfAny(space: BlogSpaces.settings, .init(GroupPin.template(in: group, post: post))))
        transaction.add(Announcement.removal(ofPost: post))
        if isPinned { transaction.add(contentsOf: try steps(toPin: post, by: author, in: group)) }
        do {
            try await database.commit(transaction.essential)
        } catch let failure as Failure where failure.code == .statementFailed { throw BlogError.justChanged }
    }

    /// These steps fail if another pin has just taken the slot.
    private func steps(toPin post: TupleID, by author: AccountName, in group: GroupID) throws -> [Transaction
        .Step]
    {
        let (pins, shown) = index.read { ($0.groupNews.pins(in: group), $0.groups.pinnedPosts(in: group)) }
        let empty = (0..<GroupLimits.pins).first { slot in !pins.contains { $0.slot == slot } }
        // The pin of a deleted post gives way last, because the deletion may be undone.
        let stale = empty == nil ? pins.last { !shown.contains($0.post) } : nil
        guard let slot = empty ?? stale?.slot else {
            throw BlogError(
                .invalid, "A group can have at most \(String(GroupLimits.pins)) pinned posts. Unpin one first.")
        }
        return [
            .takeIfAny(
                space: BlogSpaces.settings, .init(GroupPin.template(in: group, slot: slot, post: stale?.post ?? .zero))),
            .absent(space: BlogSpaces.settings, .init(GroupPin.template(in: group, slot: slot))),
            GroupPin.step(toPin: .value(.id(post)), by: author, in: group, slot: slot),
        ]
    }
}

extension PostService {
    package var groupPins: GroupPins { GroupPins(database: database) }
}
