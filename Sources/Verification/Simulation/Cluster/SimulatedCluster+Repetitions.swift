import Raft
import Replica
import TupleSpace

/// Checks that a leader does not make a slow commit slower by copies.
extension SimulatedCluster {
    /// A leader must not append a command while an earlier copy of its term waits to be applied.
    func checkRepetitions(in write: StorageWrite, by server: SimulatedServer, _ process: ServerProcess) {
        let (term, applied) = (process.replica.status.term, process.replica.appliedIndex)
        for entry in write.entries where entry.kind == .command && entry.term == term {
            for key in Self.keys(inBatch: entry.payload) where key.session.rawValue != 0 {
                let earlier = process.appended.updateValue((entry.index, term), forKey: key)
                guard let earlier, earlier.term == term, earlier.index > applied else { continue }
                checker.report(
                    "a leader appends a command once",
                    "\(name(server)) appends command \(key.sequence) of session \(key.session) at \(entry.index),"
                        + " and has it at \(earlier.index)")
            }
        }
    }

    /// See `AppendBounds`. Only connections deliver in order, so copies of entries count only there.
    func checkBounds(of message: Message, from server: SimulatedServer, to: Int) {
        guard case .appendRequest(let request) = message.body, let process = server.process else { return }
        let (known, life) = (process.appendBounds.removeValue(forKey: to), servers[to].life)
        var bounds =
            known.flatMap { $0.term == message.term && $0.life == life ? $0 : nil }
            ?? AppendBounds(term: message.term, life: life)
        if connections.isEmpty { bounds.forgetCopies() }
        if let excess = bounds.excess(of: request, at: server.clock(now)) {
            checker.report("an entry costs few messages", "\(name(server)) sends \(name(servers[to])) \(excess)")
        }
        process.appendBounds[to] = bounds
    }

    func noteLoss(between one: Int, and other: Int) {
        servers[one].process?.appendBounds[other]?.forgetCopies()
        servers[other].process?.appendBounds[one]?.forgetCopies()
    }

    /// Reads a batch by docs/formats/tuples.md: 17 bytes of version and stamps, then each command with its length.
    private static func keys(inBatch batch: [UInt8]) -> [CommandKey] {
        batch.withUnsafeBytes { bytes in
            var keys: [CommandKey] = []
            var offset = 17
            while offset < bytes.count {
                let session = bytes.loadUnaligned(fromByteOffset: offset + 4, as: UInt64.self).littleEndian
                let sequence = bytes.loadUnaligned(fromByteOffset: offset + 12, as: UInt64.self).littleEndian
                keys.append(CommandKey(session: SessionID(session), sequence: sequence))
                offset += 4 + Int(bytes.loadUnaligned(fromByteOffset: offset, as: UInt32.self).littleEndian)
            }
            return keys
        }
    }
}
