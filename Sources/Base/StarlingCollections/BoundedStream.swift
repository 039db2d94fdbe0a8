import Synchronization

/// A stream for one reader, whose unread elements stay within a count and a number of bytes. It ends instead of skipping an element, so that the
/// reader notices what it has missed.
public struct BoundedStream<Element: Sendable>: AsyncSequence, Sendable {
    fileprivate typealias Base = AsyncStream<(element: Element, bytes: Int)>

    /// The writers' end. Usable from any thread.
    public final class Source: Sendable {
        fileprivate let continuation: Base.Continuation
        fileprivate let unread = Atomic(0)
        private let limit: Int

        fileprivate init(_ continuation: Base.Continuation, limit: Int) {
            self.continuation = continuation
            self.limit = limit
        }

        public var unreadBytes: Int { unread.load(ordering: .relaxed) }

        /// Adds an element. A reader who has read everything gets one of any size.
        /// - Returns: false if the stream ends because the element does not fit.
        @discardableResult
        public func send(_ element: Element, bytes: Int) -> Bool {
            let (before, after) = unread.add(bytes, ordering: .relaxed)
            if before == 0 || after <= limit {
                guard case .dropped = continuation.yield((element, bytes)) else { return true }
            }
            finish()
            return false
        }

        /// The reader still gets the unread elements.
        public func finish() { continuation.finish() }
    }

    public struct AsyncIterator: AsyncIteratorProtocol {
        fileprivate var base: Base.AsyncIterator
        fileprivate let source: Source

        public mutating func next() async -> Element? {
            guard let (element, bytes) = await base.next() else { return nil }
            source.unread.subtract(bytes, ordering: .relaxed)
            return element
        }
    }

    private let base: Base
    public let source: Source

    /// - Parameter onEnd: called when the stream ends, or its reader is cancelled or releases it.
    public init(count: Int, bytes: Int, onEnd: @escaping @Sendable () -> Void = {}) {
        let (base, continuation) = Base.makeStream(bufferingPolicy: .bufferingOldest(count))
        continuation.onTermination = { _ in onEnd() }
        self.base = base
        source = Source(continuation, limit: bytes)
    }

    public func makeAsyncIterator() -> AsyncIterator { AsyncIterator(base: base.makeAsyncIterator(), source: source) }
}
