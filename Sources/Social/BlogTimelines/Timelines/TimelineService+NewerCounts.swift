import BlogIndexing
import BlogModel
import BlogStore
import TupleSpace

/// The numbers of new posts, as the reader would see them.
extension TimelineService {
    /// The number of newer posts in a list, up to one page.
    package func countNewer(than newest: TupleID, in selection: PostSelection, for reader: Reader?) async throws
        -> Int
    {
        let page = StatusPage(limit: StatusPage.limits.upperBound, sinceID: newest)
        // Filters need the text of posts, which the index does not have.
        if hasFilters(reader.name) { return try await statuses(selection, page, for: reader).statuses.count }
        return try ids(of: selection, page, for: reader).ids.count
    }

    /// The number of replies below a post, in the whole thread, that others wrote after `newest`, up to one page.
    package func countAnswers(to post: TupleID, newerThan newest: TupleID, for reader: Reader?) async throws -> Int {
        let ids = index.read { $0.threads.newReplies(below: post, after: newest, for: reader) }
        return ids.isEmpty || !hasFilters(reader.name) ? ids.count : try await inThread(ids, for: reader).count
    }

    /// Whether a list has a post or boost, apart from the reader's filters.
    package func contains(_ id: TupleID, in selection: PostSelection, for reader: Reader?) -> Bool {
        (try? ids(of: selection, StatusPage(only: id), for: reader))?.ids.isEmpty == false
    }

    /// Whether `countAnswers` counts a new post, apart from the reader's filters.
    package func isNewAnswer(_ id: TupleID, to post: TupleID, for reader: Reader?) -> Bool {
        id > post && index.read { $0.threads.newReplies(below: post, after: id.previous, for: reader).contains(id) }
    }

    private func hasFilters(_ reader: AccountName?) -> Bool { reader.map { !filters(of: $0).isEmpty } ?? false }
}
