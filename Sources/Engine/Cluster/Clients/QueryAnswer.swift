import ByteCoding
import Semaphores
import TupleSpace

extension LocalClient {
    /// The answer to a query on its way to the caller, who decodes it. A page of a thousand tuples takes a millisecond to decode, and the replica thread
    /// serves everybody.
    enum QueryAnswer: Sendable {
        case decoded(Answer)
        /// An encoded `Reply`. It has a ticket if it is large, and its reader has a share.
        case encoded([UInt8], at: Position, UnreadBytes.Ticket?)
    }

    private static let largeAnswerBytes = 16 << 10

    /// - Parameter reader: nil for the reply to a command, which must never be replaced by a refusal.
    func answer(with reply: UnsafeRawBufferPointer, at position: Position, for reader: Requester?) -> QueryAnswer {
        guard reply.count >= Self.largeAnswerBytes, let reader, reader.hasShare else {
            return .encoded([UInt8](reply), at: position, nil)
        }
        do {
            let ticket = try unread.hold(reply.count, for: reader)
            return .encoded([UInt8](reply), at: position, ticket)
        } catch {
            return .decoded(Answer(reply: .failed(error), position: position))
        }
    }

    func decode(_ answer: QueryAnswer) async -> Answer {
        switch answer {
        case .decoded(let answer): return answer
        case .encoded(let bytes, let position, let ticket):
            let decode = { bytes.withUnsafeBytes { Answer(decoding: $0, at: position) } }
            guard let ticket else { return decode() }
            let answer = try? await decoding.run(for: ticket.reader.name) { withExtendedLifetime(ticket) { decode() } }
            return answer ?? .failed(.outcomeUnknown, "the request was cancelled")
        }
    }
}

extension LocalClient.Answer {
    init(decoding reply: UnsafeRawBufferPointer, at position: Position) {
        var reader = ByteReader(reply)
        do throws(MalformedBytes) {
            self.init(reply: try Reply(from: &reader), position: position)
        } catch {
            // Our own state machine made this reply, so this is a bug in this program. Report it instead of hiding it.
            self = .failed(.malformed, "the reply cannot be read: \(error)")
        }
    }
}
