import ByteCoding
import TupleSpace

extension Array {
    /// The elements in slices of this size, for work that must not hold the index's lock for long, or whose elements are all small.
    package func batches(of size: Int) -> [ArraySlice<Element>] {
        stride(from: 0, to: count, by: size).map { self[$0..<Swift.min($0 + size, count)] }
    }

    /// The elements in slices whose steps fit into one transaction, by their number and by their bytes. A large element gets a slice of its own.
    package func batches(ofSteps limit: Int, _ steps: (Element) -> [Transaction.Step]) -> [ArraySlice<Element>] {
        // The other half is for the guard, the outbox and the tuples that the steps find.
        let byteLimit = Limits.statementBytes / 2
        var batches: [ArraySlice<Element>] = []
        var (start, used) = (0, (steps: 0, bytes: 0))
        for (position, element) in enumerated() {
            let own = steps(element)
            var writer = ByteWriter()
            Transaction([.init(.always, own)]).encode(into: &writer)
            if position > start, used.steps + own.count > limit || used.bytes + writer.count > byteLimit {
                batches.append(self[start..<position])
                (start, used) = (position, (0, 0))
            }
            used = (used.steps + own.count, used.bytes + writer.count)
        }
        return isEmpty ? [] : batches + [self[start...]]
    }
}

extension [[Transaction.Step]] {
    /// Joins these groups into as few transactions as they fit in. No step may refer to another one.
    package func joined(upTo limit: Int) -> [[Transaction.Step]] {
        filter { !$0.isEmpty }.batches(ofSteps: limit) { $0 }.map { $0.flatMap { $0 } }
    }
}

extension Array where Element: Sendable {
    /// Runs the body for several elements at a time. The cluster handles concurrent requests in one batch.
    package func forEachConcurrently(_ body: @escaping @Sendable (Element) async throws -> Void) async throws {
        for batch in batches(of: 32) {
            try await withThrowingTaskGroup(of: Void.self) { group in
                for element in batch { group.addTask { try await body(element) } }
                try await group.waitForAll()
            }
        }
    }
}
