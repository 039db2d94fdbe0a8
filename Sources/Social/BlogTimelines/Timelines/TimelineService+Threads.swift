import BlogIndexing
import BlogModel
import BlogStore
import TupleSpace

/// The part of a thread that fits on the page of a post.
package struct PostThread: Sendable {
    /// The ancestors of the post, the nearest last.
    package var above: [Status]
    /// The post that began the thread, if it is above the posts in `above`.
    package var first: TupleID?
    /// The newest replies and the posts below them, in the order in which they were written.
    package var below: [Status]
    /// Posts in `below` that have further replies. Their own pages show those.
    package var cut: Set<TupleID>
    /// The next page has the replies before this one; nil if there are none.
    package var earlier: TupleID?
    /// The newest reply in any thread of which the reader may know. Only replies after this one are new to readers of
    /// the page.
    package var newest: TupleID
}

/// The thread around a post.
extension TimelineService {
    /// The posts above and below a post, in the order in which apps draw them.
    /// - Parameter limit: the maximum number of posts above, and also of those below.
    package func context(
        of id: TupleID, for reader: Reader?, upTo limit: Int = Threads.threadLimit
    ) async throws -> (ancestors: [Status], descendants: [Status]) {
        let original = try await status(id, for: reader).original.id
        let (above, below) = index.read { state in
            let (above, below) = state.threads.context(of: original, upTo: limit)
            let isListed = state.listings.isListed(for: reader)
            return (above.filter(isListed), below.filter(isListed))
        }
        // The nearest ancestors come first, in case the thread is cut.
        let ids = (above.reversed() + below)
        let found = try await statuses(ids, for: reader, upTo: ResponseLimits.threadBytes).filter {
            !$0.isHidden(in: .thread)
        }
        let isAbove = Set(above)
        let ancestors = found.prefix { isAbove.contains($0.id) }
        return (ancestors.reversed(), Array(found.dropFirst(ancestors.count)))
    }

    /// The posts with these ids, without those that the reader's filters hide in threads.
    func inThread(_ ids: [TupleID], for reader: Reader?) async throws -> [Status] {
        try await statuses(ids, for: reader).filter { !$0.isHidden(in: .thread) }
    }

    /// - Parameters:
    ///   - last: only replies before this one; nil for the newest.
    ///   - former: `newest` of the page that the reader has. The replies that are new since then are added, wherever
    ///     they are in the thread.
    ///   - limits: the maximum numbers of posts above and below.
    package func thread(
        around id: TupleID, before last: TupleID?, since former: TupleID? = nil,
        upTo limits: (above: Int, below: Int), for reader: Reader?
    ) async throws -> PostThread {
        let (above, first, answers, newest) = index.read { state in
            let isListed = state.listings.isListed(for: reader)
            let ancestors = state.threads.ancestors(of: id, upTo: Threads.longestWalk)
            var answers = state.threads.replies(to: id, before: last, upTo: limits.below, for: reader)
            if let former {
                state.threads.addNewReplies(to: &answers, below: id, after: former, for: reader)
            }
            return (
                ancestors.suffix(limits.above).filter(isListed),
                ancestors.dropLast(limits.above).first { state.isPresent($0) && isListed($0) },
                answers, max(state.threads.newestReply(for: reader) ?? .zero, answers.ids.last ?? .zero, id)
            )
        }
        return PostThread(
            above: try await inThread(above, for: reader), first: first,
            below: try await inThread(answers.ids, for: reader), cut: Set(answers.cut),
            earlier: answers.earlier, newest: newest)
    }
}
