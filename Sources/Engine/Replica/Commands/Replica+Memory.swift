import ByteCoding
import Raft
import TupleSpace

// All servers keep the same tuples in memory, so the server with the least memory determines the limit.

extension Replica {
    /// Tells a peer how much memory this server has, unless the peer's version does not know this message.
    mutating func tellMemory(to peer: NodeID) {
        guard settings.memoryForTuples > 0, peers.featureLevel(of: peer) ?? 0 >= FeatureLevels.memory else { return }
        effects.send(.memory(settings.memoryForTuples), to: peer)
    }

    /// Adds the memory limit for the state machine to a batch with a client's command. So an idle cluster writes nothing.
    mutating func limitMemory() {
        guard machine.featureLevel >= FeatureLevels.memory, commands.postponed == nil, let limit = memoryLimit else {
            return
        }
        // After a restart, a server measures slightly more or less memory than before. Ignore that.
        let difference = max(limit, machine.memoryLimit) - min(limit, machine.memoryLimit)
        guard difference > machine.memoryLimit / 16 else { return }
        var writer = ByteWriter()
        Operation.limitMemory(limit).encode(into: &writer)
        writer.bytes.withUnsafeBytes {
            commands.batch.append(CommandHeader(session: SessionID(0), sequence: 0), operation: $0)
        }
    }

    /// The memory of the smallest server. Until all servers have reported theirs, the limit does not grow.
    private var memoryLimit: UInt64? {
        guard settings.memoryForTuples > 0 else { return nil }
        let told = raft.configuration.members.map { $0.id == id ? settings.memoryForTuples : peers.memory(of: $0.id) }
        let smallest = told.compactMap { $0 }.min() ?? settings.memoryForTuples
        let isComplete = !told.contains(nil)
        return isComplete || machine.memoryLimit == 0 ? smallest : min(smallest, machine.memoryLimit)
    }
}
