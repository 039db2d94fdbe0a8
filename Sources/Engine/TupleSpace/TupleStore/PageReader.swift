/// Reads all tuples that match a template, one page at a time.
package struct PageReader: Sendable {
    /// The consistency of the next read.
    package var consistency: Consistency
    /// The position at which the latest page was read; nil before the first one.
    package private(set) var position: Position?

    private let store: any TupleStore
    private let template: Template
    private let space: String
    /// Nil after the last page.
    private var page: Page?

    /// - Parameter first: its size, order and bounds apply to all pages.
    package init(
        _ template: Template, from space: String, of store: any TupleStore,
        first: Page = Page(limit: Limits.pageTuples), consistency: Consistency = .linearizable
    ) {
        self.store = store
        self.template = template
        self.space = space
        self.page = first
        self.consistency = consistency
    }

    package var hasMore: Bool { page != nil }

    /// - Returns: nil after the last page. Any page may be empty, because the work for one read is limited.
    package mutating func next() async throws(Failure) -> [StoredTuple]? {
        guard let wanted = page else { return nil }
        let found = try await store.readAll(template, from: space, page: wanted, consistency: consistency)
        page = found.next.map(wanted.behind)
        position = found.position
        return found.tuples
    }
}

extension TupleStore {
    /// All matching tuples, oldest first. All of them are in memory at once, so use this only where that is harmless.
    package func readAllPages(
        _ template: Template, from space: String, consistency: Consistency = .linearizable
    ) async throws(Failure) -> [StoredTuple] {
        var found: [StoredTuple] = []
        var pages = PageReader(template, from: space, of: self, consistency: consistency)
        while let tuples = try await pages.next() { found += tuples }
        return found
    }
}
