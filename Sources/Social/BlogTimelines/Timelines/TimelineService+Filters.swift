import BlogIndexing
import BlogModel
import BlogStore
import Localization
import Synchronization
import TupleSpace

/// A user's filters. They are applied whenever a post is shown, so that new filters also apply to old posts.
extension TimelineService {
    /// The user's filters, oldest first, including expired ones.
    package func filters(of name: AccountName) -> [PostFilter] {
        index.read { $0.personal.filters(of: name) }.values.sorted { $0.id < $1.id }
    }

    package func filter(_ id: TupleID, of name: AccountName) throws -> PostFilter {
        guard let filter = index.read({ $0.personal.filters(of: name)[id] }) else { throw BlogError.noRecord }
        return filter
    }

    package func add(_ filter: PostFilter, as user: SignedInUser) async throws -> PostFilter {
        guard filters(of: user.name).count < BlogLimits.filters else {
            throw BlogError(.tooMany, "You already have \(BlogLimits.filters) filters, the most you can.")
        }
        try filter.check(by: user.name, in: index)
        var new = filter
        new.id = try await database.add(filter.record(by: user.name), as: user)
        return new
    }

    package func changeFilter(
        _ id: TupleID, as user: SignedInUser, _ body: (inout PostFilter) throws -> Void
    ) async throws -> PostFilter {
        try await database.change(id, as: user, body)
    }

    package func deleteFilter(_ id: TupleID, as user: SignedInUser) async throws {
        try await database.delete(PostFilter.self, id, as: user)
    }

    /// Adds the matches of the reader's filters to the posts. The reader's own posts are not filtered.
    package func filtered(_ statuses: [Status], for reader: AccountName?) -> [Status] {
        guard let reader, case let known = index.read({ $0.personal.filters(of: reader) }), !known.isEmpty else {
            return statuses
        }
        let now = clock.now
        // Any program may have written more words than the limit allows.
        var rest = BlogLimits.filterWords
        let filters = known.values.filter { !$0.isOver(at: now) }.sorted { $0.id < $1.id }.filter { filter in
            rest -= filter.words.count
            return rest >= 0
        }
        let set = knownFilters.set(of: filters, for: reader)
        func filtered(_ status: Status) -> Status {
            status.original.account.name == reader ? status : status.filtered(by: set)
        }
        return statuses.map { status in
            filtered(status).changed { post in
                guard let quoted = post.quote?.status else { return }
                post.quote?.status = filtered(quoted)
            }
        }
    }
}

/// A cache of readers' filters. To prepare hundreds of words takes longer than to look for them in a post.
final class KnownFilters: Sendable {
    private struct State {
        var sets: [AccountName: FilterSet] = [:]
        /// The number of letters in all words.
        var letters = 0
    }

    /// Each letter takes some 100 bytes.
    private static let limit = 500_000

    private let state = Mutex(State())

    func set(of filters: [PostFilter], for reader: AccountName) -> FilterSet {
        if let known = state.withLock({ $0.sets[reader] }), known.filters == filters { return known }
        let set = FilterSet(filters)
        let letters = filters.reduce(0) { $0 + $1.words.reduce(0) { $0 + $1.text.utf8.count } }
        state.withLock { state in
            if state.letters + letters > Self.limit { state = State() }
            state.letters += letters
            state.sets[reader] = set
        }
        return set
    }
}

extension PostFilter: ChangeableRecord {
    package static let kind = PersonalRecord.Kind.filter

    package func check(by name: AccountName, in index: BlogIndex) throws(BlogError) {
        try check()
        let others = index.read { $0.personal.filters(of: name) }.values.filter { $0.id != id }
        guard others.reduce(words.count, { $0 + $1.words.count }) <= BlogLimits.filterWords else {
            throw BlogError(
                .tooMany, "All your filters together can have \(BlogLimits.filterWords) words and phrases.")
        }
    }
}
