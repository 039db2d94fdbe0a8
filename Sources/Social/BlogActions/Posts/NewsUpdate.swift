import BlogModel
import BlogStore
import TupleSpace

/// A change of an event's one news post. It is part of the transaction that changes the event, and fails if another
/// server has changed the news meanwhile.
struct NewsUpdate {
    /// The present post.
    var former: Post?
    var next: Post?
    /// Whether `next` keeps the id of `former`. Only a post with a new id notifies.
    var isInPlace = false
    /// The steps that change the event's `NewsPause`.
    var pauseSteps: [Transaction.Step] = []

    func add(to transaction: inout BlogTransaction) {
        transaction.add(contentsOf: pauseSteps)
        if isInPlace, let former, var next {
            next.takePlace(of: former)
            transaction.replace(Template(exactly: former.fields), in: former.space, with: next.fields)
            return
        }
        if let former {
            transaction.add(.take(space: former.space, .init(exactly: former.fields)))
            transaction.add(PostRemains(of: former).written)
        }
        if var next {
            next.forgetPlace()
            PostWriter.add(next, to: &transaction)
        }
    }
}
