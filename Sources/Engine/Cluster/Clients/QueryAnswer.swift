import ByteCoding
import TupleSpace

extension LocalClient {
    /// The answer to a query on its way to the caller, who decodes it. A page of a thousand tuples takes a millisecond to decode, and the replica thread
    /// serves everybody.
    enum QueryAnswer: Sendable {
        case decoded(Answer)
        /// An encoded `Reply`.
        case encoded([UInt8], at: Position)

        var decoded: Answer {
            switch self {
            case .decoded(let answer): answer
            case .encoded(let bytes, let position): bytes.withUnsafeBytes { Answer(decoding: $0, at: position) }
            }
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
