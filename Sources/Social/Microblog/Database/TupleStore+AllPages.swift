import TupleSpace

extension TupleStore {
    /// All matching tuples, oldest first. All of them are in memory at once, so use this only where that is harmless.
    func readAllPages(
        _ template: Template, from space: String, consistency: Consistency = .linearizable
    ) async throws(Failure) -> [StoredTuple] {
        var (found, page) = ([StoredTuple](), Page(limit: Limits.pageTuples))
        while true {
            let (tuples, next, _) = try await readAll(template, from: space, page: page, consistency: consistency)
            found += tuples
            guard let next else { return found }
            page = page.behind(next)
        }
    }
}
