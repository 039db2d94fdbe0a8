import ByteCoding
import Raft
import TupleSpace

// All servers keep the same tuples, so the server with the least memory, and the one with the smallest disk, determine the limits.

extension Replica {
    /// Tells a peer how much memory and disk this server has, unless the peer's version does not know these messages.
    mutating func tellMemory(to peer: NodeID) {
        let level = peers.featureLevel(of: peer) ?? 0
        if settings.memoryForTuples > 0, level >= FeatureLevels.memory {
            effects.send(.memory(settings.memoryForTuples), to: peer)
        }
        if settings.diskForTuples > 0, level >= FeatureLevels.disk {
            effects.send(.disk(settings.diskForTuples), to: peer)
        }
    }

    /// Adds the limits for the state machine to a batch with a client's command. So an idle cluster writes nothing.
    mutating func limitMemory() {
        guard machine.featureLevel >= FeatureLevels.memory, commands.postponed == nil else { return }
        if let limit = newLimit(machine.memoryLimit, own: settings.memoryForTuples, peers.memory(of:)) {
            propose(.limitMemory(limit))
        }
        guard machine.featureLevel >= FeatureLevels.disk else { return }
        if let limit = newLimit(machine.diskLimit, own: settings.diskForTuples, peers.disk(of:)) {
            propose(.limitDisk(limit))
        }
    }

    private mutating func propose(_ operation: Operation) {
        var writer = ByteWriter()
        operation.encode(into: &writer)
        writer.bytes.withUnsafeBytes {
            commands.batch.append(CommandHeader(session: SessionID(0), sequence: 0), operation: $0)
        }
    }

    /// The room of the smallest server. Until all servers have reported theirs, the limit does not grow.
    /// - Returns: nil if the present limit stays.
    private func newLimit(_ present: UInt64, own: UInt64, _ reported: (NodeID) -> UInt64?) -> UInt64? {
        guard own > 0 else { return nil }
        var (limit, isComplete) = (own, true)
        for member in raft.configuration.members where member.id != id {
            if let room = reported(member.id) { limit = min(limit, room) } else { isComplete = false }
        }
        if !isComplete, present > 0 { limit = min(limit, present) }
        // After a restart, a server measures slightly more or less than before. Ignore that.
        return max(limit, present) - min(limit, present) > present / 16 ? limit : nil
    }
}
