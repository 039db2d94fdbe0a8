import HTTPServer
import HTTPMessages
import Synchronization
import TupleJSON
import TupleSpace

/// Joins events and heartbeats into one sequence of blocks of text. The queue fetches the next batch only when the last one was written, and holds at
/// most one heartbeat. So a slow client slows down the store's stream, which is bounded, and does not fill the memory here.
final class EventQueue: Sendable {
    private enum Block: Sendable {
        case text([UInt8])
        case events([UInt8], upTo: Position)
        case heartbeat
    }

    private struct State {
        /// The position up to which everything was written.
        var position: Position?
        var hasHeartbeatWaiting = false
    }

    private let blocks: AsyncThrowingStream<Block, any Error>
    private let blockSource: AsyncThrowingStream<Block, any Error>.Continuation
    private let written: AsyncStream<Void>
    private let writtenSource: AsyncStream<Void>.Continuation
    private let state: Mutex<State>
    private let heartbeat: String

    /// - Parameter heartbeat: the lines of a heartbeat, without its id.
    init(startingAt position: Position?, heartbeat: String = ": heartbeat") {
        self.heartbeat = heartbeat
        (blocks, blockSource) = AsyncThrowingStream.makeStream()
        (written, writtenSource) = AsyncStream.makeStream()
        state = Mutex(State(position: position))
    }

    func fail(_ error: any Error) { blockSource.finish(throwing: error) }

    /// Feeds the queue until the events end or the task is cancelled.
    /// - Parameter isWelcome: called before each batch and heartbeat. The queue ends once it returns false.
    func pump(
        _ stream: EventStream, heartbeat: Duration, while isWelcome: @escaping @Sendable () async -> Bool = { true }
    ) async throws {
        blockSource.yield(.text(Array("retry: 1000\n: starling\n\n".utf8)))
        let beat = Task {
            while true {
                // Proxies close a stream that stays silent.
                try await Task.sleep(for: heartbeat)
                guard await isWelcome() else { return blockSource.finish() }
                offerHeartbeat()
            }
        }
        defer { beat.cancel() }
        var acknowledgements = written.makeAsyncIterator()
        for try await var batch in stream {
            if batch.events.isEmpty {
                // The next heartbeat sends this position.
                state.withLock { $0.position = batch.position }
                continue
            }
            guard await isWelcome() else { break }
            offer(batch)
            // Decoded tuples can be many times as large as their text, and the client may never read it.
            batch.events = []
            guard await acknowledgements.next() != nil else { break }
        }
        try Task.checkCancellation()
        blockSource.finish()
    }

    func offer(_ batch: EventBatch) { blockSource.yield(.events(Self.block(batch), upTo: batch.position)) }

    func offerHeartbeat() {
        let isNew = state.withLock { state in
            defer { state.hasHeartbeatWaiting = true }
            return !state.hasHeartbeatWaiting
        }
        if isNew { blockSource.yield(.heartbeat) }
    }

    /// Writes the blocks from `pump` until they end. An error is sent as an event, because the status was sent long ago.
    func drain(into writer: any ResponseBodyWriter) async throws {
        defer { writtenSource.finish() }
        do {
            for try await block in blocks {
                switch block {
                case .text(let text): try await writer.write(text)
                case .events(let text, let position):
                    try await writer.write(text)
                    // Advance before a waiting heartbeat is written. With an older id, the client would ask again for events that it has seen.
                    state.withLock { $0.position = position }
                    writtenSource.yield()
                case .heartbeat:
                    let position = state.withLock { state in
                        state.hasHeartbeatWaiting = false
                        return state.position
                    }
                    // Browsers do not dispatch an event without data, but remember its id.
                    let id = position.map { "id: \($0)\n" } ?? ""
                    try await writer.write(Array("\(heartbeat)\n\(id)\n".utf8))
                }
            }
        } catch let failure as Failure {
            try await writer.write(Self.block(APIError(failure)))
        } catch let error as APIError {
            try await writer.write(Self.block(error))
        } catch is CancellationError {
            return
        }
    }

    private static func block(_ batch: EventBatch) -> [UInt8] {
        var buffer = [UInt8]()
        for event in batch.events {
            let kind = event.kind.word
            let json = JSON.object([
                .init("kind", .string(kind)), .init("space", .string(event.space)),
                .init("id", .string(event.tuple.id.description)), .init("tuple", TupleJSON.json(event.tuple.tuple)),
                .init("caller", .string(event.caller)), .init("position", .string(event.position.description)),
            ])
            buffer += "id: \(event.position)\nevent: \(kind)\ndata: ".utf8
            buffer += json.bytes
            buffer += "\n\n".utf8
        }
        return buffer
    }

    private static func block(_ error: APIError) -> [UInt8] {
        var buffer = Array("event: error\ndata: ".utf8)
        buffer += error.json.bytes
        buffer += "\n\n".utf8
        return buffer
    }
}
