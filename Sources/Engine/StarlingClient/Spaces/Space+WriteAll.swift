import TupleSpace

extension Space {
    /// Writes many tuples with few requests. Each request writes up to 500 tuples, atomically.
    /// - Returns: the ids of the tuples, in the same order.
    @discardableResult
    public func writeAll(_ tuples: [Tuple], lease: Timeout = .forever) async throws(Failure) -> [TupleID] {
        var ids: [TupleID] = []
        for batch in tuples.writeBatches(bytes: { $0.fields.reduce(0) { $0 + $1.encodedByteCount } }) {
            let steps = batch.map { Transaction.Step.write(space: name, .init($0), lease: lease) }
            let results = try await store.run(Transaction([.init(.always, steps)])).done?.results ?? []
            ids += results.compactMap { if case .written(let id, _) = $0 { id } else { nil } }
        }
        return ids
    }
}

extension Array {
    private static var tuplesAtOnce: Int { 500 }
    /// The limit is lower than `Limits.statementBytes`, because each tuple needs some bytes around it.
    private static var bytesAtOnce: Int { 900_000 }

    /// Divides elements that become one tuple each, so that one request can write each batch.
    func writeBatches(bytes size: (Element) -> Int) -> [ArraySlice<Element>] {
        var batches: [ArraySlice<Element>] = []
        var rest = self[...]
        while let first = rest.first {
            var (count, bytes) = (1, size(first))
            while count < Swift.min(rest.count, Self.tuplesAtOnce) {
                bytes += size(rest[rest.startIndex + count]) + 64
                if bytes > Self.bytesAtOnce { break }
                count += 1
            }
            batches.append(rest.prefix(count))
            rest = rest.dropFirst(count)
        }
        return batches
    }
}
