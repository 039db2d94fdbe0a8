import ByteCoding
import TupleSpace

/// Reads what a program needs to know about a reply that it only passes on, without decoding the tuples.
public enum ReplyPeek {
    private static let found: UInt8 = 2
    private static let failed: UInt8 = 6
    private static let transaction: UInt8 = 7

    /// The failure in an encoded `Reply`, or nil if the reply is no failure. An unreadable failure becomes `malformed`.
    public static func failure(in reply: UnsafeRawBufferPointer) -> Failure? {
        guard let first = reply.first else { return Failure(.malformed, "an empty reply") }
        guard first == failed else { return nil }
        var reader = ByteReader(reply, from: 1)
        do throws(MalformedBytes) {
            return try Failure(from: &reader)
        } catch {
            return Failure(.malformed, "\(error)")
        }
    }

    /// Whether a read or a take has found a tuple.
    public static func isFound(_ reply: UnsafeRawBufferPointer) -> Bool { reply.first == found }

    /// Whether a tuple was found, or a transaction was done that may have taken one.
    public static func mayHold(_ reply: UnsafeRawBufferPointer) -> Bool {
        reply.first == found || reply.first == transaction
    }
}
