import HTTPServer
import StarlingCollections

/// The events that wait to be written to one connection.
struct StreamOutlet: Sendable {
    /// A client that has more unread events is disconnected, and can connect again.
    let texts = BoundedStream<[UInt8]>(count: 256, bytes: GatewayLimits.unreadEventBytes)
    let connection: Connection

    func send(_ text: [UInt8]) {
        guard texts.source.send(text, bytes: text.count) else { return connection.close() }
        connection.note(backlog: texts.source.unreadBytes)
    }

    func finish() { texts.source.finish() }
}
