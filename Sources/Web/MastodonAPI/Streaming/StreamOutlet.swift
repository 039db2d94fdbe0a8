/// The events that wait to be written to one connection.
struct StreamOutlet: Sendable {
    /// A client that has so many unread events is disconnected, and can connect again.
    private static let unread = 256

    let texts: AsyncStream<[UInt8]>
    private let source: AsyncStream<[UInt8]>.Continuation
    private let hangUp: @Sendable () -> Void

    init(hangUp: @escaping @Sendable () -> Void) {
        (texts, source) = AsyncStream.makeStream(of: [UInt8].self, bufferingPolicy: .bufferingOldest(Self.unread))
        self.hangUp = hangUp
    }

    func send(_ text: [UInt8]) {
        guard case .dropped = source.yield(text) else { return }
        source.finish()
        hangUp()
    }

    func finish() { source.finish() }
}
