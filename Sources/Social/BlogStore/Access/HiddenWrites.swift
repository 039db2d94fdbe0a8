import BlogModel
import TupleSpace

/// Handles the tuples that an account's keys have delayed or reserved, so that none appears after the access has ended. It drops none.
///
/// The decision's `TokenRevocation` has postponed them. A delayed post becomes a held scheduled post of the account, whomever it names
/// as its author. Any other tuple appears at once, as if the key had written it just before its end.
struct HiddenWrites: BlogService {
    let database: BlogDatabase

    struct DelayedPost: Sendable {
        var id: TupleID
        var reservation: ReservationID
        var held: ScheduledPost
    }

    /// The spaces of the microblog in which members can write.
    static let spaces = [BlogSpaces.posts, BlogSpaces.relations, BlogSpaces.own]
    /// The text that surely fits into the record of a scheduled post.
    private static let textBytes = RecordLimits.Size.large.rawValue / 2

    /// Lets everything appear that the account hid before `end`, except for its delayed posts.
    /// - Returns: those posts, for `hold`.
    func releaseAllButPosts(of name: AccountName, before end: TupleID) async throws -> [DelayedPost] {
        var (posts, others) = ([DelayedPost](), [ReservationID]())
        for space in Self.spaces {
            var (after, more) = (TupleID?.none, true)
            while more {
                let page = try await server.hidden(in: space, after: after)
                (after, more) = (page.tuples.last?.stored.id, page.more)
                for hidden in page.tuples where AccountName(hidden.caller).key == name.key {
                    guard let reservation = hidden.reservation, reservation.rawValue < end.rawValue else { continue }
                    if space == BlogSpaces.posts, hidden.isDelayed, let held = heldPost(hidden, by: name) {
                        posts.append(DelayedPost(id: hidden.stored.id, reservation: reservation, held: held))
                    } else {
                        others.append(reservation)
                    }
                }
            }
        }
        try await others.forEachConcurrently { [admin] in _ = try await admin.release($0) }
        return posts
    }

    /// The copy comes first, so a crash loses nothing. Several servers may do this at once.
    func hold(_ post: DelayedPost) async throws {
        // Another server may have been first, and the member may have deleted its copy since.
        guard case .hidden? = try await server.locate(post.id, in: BlogSpaces.posts).tuple else { return }
        let record = post.held.record(by: post.held.by)
        let isNew = Transaction.Step.absent(space: record.kind.space, .init(record.template(ignoring: .time)))
        try await database.commitUnlessChanged(BlogTransaction([isNew, record.written]))
        _ = try await admin.complete(post.reservation)
    }

    private func heldPost(_ hidden: HiddenTuple, by name: AccountName) -> ScheduledPost? {
        guard let post = Post(hidden.stored),
            post.message.utf8.count + post.topic.text.utf8.count <= Self.textBytes
        else { return nil }
        var held = ScheduledPost(
            by: name, Draft(message: post.message, topic: post.topic.text),
            at: clock.now + .milliseconds(hidden.milliseconds), mark: post.id.rawValue)
        held.isHeld = true
        return held
    }
}
