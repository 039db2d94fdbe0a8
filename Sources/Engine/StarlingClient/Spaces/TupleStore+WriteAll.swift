import TupleSpace

extension Space {
    /// Writes many tuples with few requests. Each request writes up to 500 tuples, atomically.
    /// - Returns: the ids of the tuples, in the same order.
    @discardableResult
    public func writeAll(_ tuples: [Tuple], lease: Timeout = .forever) async throws(Failure) -> [TupleID] {
        try await store.writeAll(
            tuples.map {
                (.write(space: name, .init($0), lease: lease), $0.fields.reduce(0) { $0 + $1.encodedByteCount })
            })
    }
}

extension TupleStore {
    private static var tuplesAtOnce: Int { 500 }
    /// The limit is lower than `Limits.statementBytes`, because each tuple needs some bytes around it.
    private static var bytesAtOnce: Int { 900_000 }

    /// - Parameter steps: steps that write one tuple each, and the sizes of the tuples.
    func writeAll(_ steps: [(step: Transaction.Step, bytes: Int)]) async throws(Failure) -> [TupleID] {
        var ids: [TupleID] = []
        var rest = steps[...]
        while let first = rest.first {
            var (count, bytes) = (1, first.bytes)
            while count < min(rest.count, Self.tuplesAtOnce) {
                bytes += rest[rest.startIndex + count].bytes + 64
                if bytes > Self.bytesAtOnce { break }
                count += 1
            }
            let piece = rest.prefix(count).map(\.step)
            let results = try await run(Transaction([.init(.always, piece)])).done?.results ?? []
            ids += results.compactMap { if case .written(let id, _) = $0 { id } else { nil } }
            rest = rest.dropFirst(count)
        }
        return ids
    }
}
