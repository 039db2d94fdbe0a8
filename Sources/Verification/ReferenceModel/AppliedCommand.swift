import ByteCoding
import TupleSpace

/// One command of a batch, with all replies that it has caused in the state machine.
package struct AppliedCommand {
    /// Nil for the expiries before a batch's first command.
    package let command: (name: NaiveModel.CommandName, operation: Operation)?
    package let replies: [(name: NaiveModel.CommandName, reply: Reply)]

    /// - Parameter bytes: the header and the operation.
    init(_ bytes: ArraySlice<UInt8>, _ applied: Applied) {
        command = bytes.withUnsafeBytes { bytes in
            var reader = ByteReader(bytes)
            guard let header = try? CommandHeader(from: &reader), let operation = try? Operation(from: &reader) else {
                return nil
            }
            return (.init(session: header.session, sequence: header.sequence), operation)
        }
        replies = applied.outcomes.compactMap { outcome in
            applied.bytes.bytes[outcome.range].withUnsafeBytes { bytes in
                var reader = ByteReader(bytes)
                guard let reply = try? Reply(from: &reader) else { return nil }
                return (.init(session: outcome.session, sequence: outcome.sequence), reply)
            }
        }
    }
}
