import TupleSpace

extension TupleStore {
    /// All tokens that the cluster knows, ascending by digest. Only operators and admins may read them.
    package func allTokens(consistency: Consistency = .linearizable) async throws(Failure) -> [TokenRecord] {
        var found: [TokenRecord] = []
        while true {
            let page = try await tokens(after: found.last?.digest, consistency: consistency)
            found += page.tokens
            guard page.more else { return found }
        }
    }
}
