import HTTPServer
import MicroblogHTTP
import StarlingCollections
import Synchronization

/// The events that wait to be written to one connection, in the order in which they were sent.
///
/// If either of its queues is full, the client is disconnected, and can connect again.
final class StreamOutlet: Sendable {
    private enum Waiting: Sendable {
        case text([UInt8])
        case personal(PersonalEvent, MastodonStreams.Audience, StreamClient)
    }

    /// The events that are ready for the client.
    private let texts = BoundedStream<[UInt8]>(count: 256, bytes: GatewayLimits.unreadEventBytes)
    /// The personal events that have no text yet, and all events behind them.
    private let waiting = BoundedStream<Waiting>(count: 1_024, bytes: GatewayLimits.unreadEventBytes)
    /// The number of events in `waiting`, with the one whose text is being made.
    private let waitingCount = Atomic(0)
    private let connection: Connection
    private let access: StreamAccess

    init(connection: Connection, access: StreamAccess) { (self.connection, self.access) = (connection, access) }

    /// Writes the texts until the outlet is finished, or the client has lost its access.
    func drain(_ write: ([UInt8]) async throws -> Void) async rethrows {
        for await text in texts {
            guard access.holds else { return }
            try await write(text)
        }
    }

    func send(_ text: [UInt8]) {
        if waitingCount.load(ordering: .acquiring) == 0 { sendAhead(text) } else { add(.text(text), bytes: text.count) }
    }

    func send(_ event: PersonalEvent, to audience: MastodonStreams.Audience, _ client: StreamClient) {
        add(.personal(event, audience, client), bytes: MemoryLayout<Waiting>.stride)
    }

    /// Sends a text that may overtake the waiting events, such as a heartbeat.
    func sendAhead(_ text: [UInt8]) {
        guard texts.source.send(text, bytes: text.count) else { return connection.close() }
        noteBacklog()
    }

    private func add(_ event: Waiting, bytes: Int) {
        waitingCount.add(1, ordering: .relaxed)
        guard waiting.source.send(event, bytes: bytes) else { return connection.close() }
        noteBacklog()
    }

    private func noteBacklog() { connection.note(backlog: texts.source.unreadBytes + waiting.source.unreadBytes) }

    /// Moves the waiting events to `texts`, until the outlet is finished or the task is cancelled. Only one task may call it.
    /// - Parameter make: returns the text of a personal event, or nil if the client must not get it.
    func passOnWaitingEvents(
        _ make: (PersonalEvent, MastodonStreams.Audience, StreamClient) async throws -> [UInt8]?
    ) async rethrows {
        for await next in waiting {
            guard !Task.isCancelled else { return }
            switch next {
            case .text(let text): sendAhead(text)
            case .personal(let event, let audience, let client):
                if let text = try await make(event, audience, client) { sendAhead(text) }
            }
            waitingCount.subtract(1, ordering: .releasing)
        }
    }

    func finish() {
        waiting.source.finish()
        texts.source.finish()
    }
}
