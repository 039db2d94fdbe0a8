/// The body of a request, in the parts in which it arrives. Read it only once.
package struct RequestBody: AsyncSequence, Sendable {
    /// Returns the next part, or nil at the end.
    package typealias Source = @Sendable () async throws -> [UInt8]?

    private let bytes: [UInt8]
    private let source: Source?

    /// A body that has arrived completely.
    package init(bytes: [UInt8]) { (self.bytes, source) = (bytes, nil) }

    package init(source: @escaping Source) { (bytes, self.source) = ([], source) }

    /// The whole body; nil if it has more than `limit` bytes.
    /// - Parameter admit: sees each part before it is kept, and throws to refuse it.
    package func collect(upTo limit: Int, admit: ([UInt8]) throws -> Void = { _ in }) async throws -> [UInt8]? {
        try admit(bytes)
        var all = bytes
        while all.count <= limit, let part = try await source?() {
            try admit(part)
            all += part
        }
        return all.count <= limit ? all : nil
    }

    package struct AsyncIterator: AsyncIteratorProtocol {
        fileprivate var bytes: [UInt8]?
        fileprivate let source: Source?

        package mutating func next() async throws -> [UInt8]? {
            if let source { try await source() } else { bytes.take() }
        }
    }

    package func makeAsyncIterator() -> AsyncIterator {
        AsyncIterator(bytes: bytes.isEmpty ? nil : bytes, source: source)
    }
}
