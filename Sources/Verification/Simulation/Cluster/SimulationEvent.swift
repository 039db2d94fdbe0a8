import Raft
import Replica
import TupleSpace

/// An event at a certain virtual time. Events for a process contain its life, and are ignored in another one.
enum SimulationEvent {
    case tick(server: Int, life: Int)
    case pass(server: Int, life: Int)
    case deliver(to: NodeID, from: NodeID, bytes: [UInt8])
    /// A connection with a limited bandwidth may have carried its first message.
    case carried(connection: Int)
    /// The transport notices that the process of a peer is gone.
    case connectionLost(server: Int, NodeID)
    /// The current group of writes is finished.
    case writeDone(server: Int, life: Int)
    case longReadsDone(server: Int, life: Int, LongReadsToAnswer)
    case entryApplied(server: Int, life: Int, EntryToApply)
    case tuplesMoved(server: Int, life: Int)
    case snapshotWritten(server: Int, life: Int)
    case snapshotRead(server: Int, life: Int, ReplicaEffects.SnapshotRead)
    case chunkWritten(server: Int, life: Int, from: NodeID, SnapshotChunk)
    case snapshotLoaded(server: Int, life: Int, SnapshotMetadata)

    case request(server: Int, ClientRequest)
    case keepAlive(server: Int, SessionID)
    case reply(client: Int, operation: UInt64, attempt: UInt64, Reply)
    case clientWakes(Int)
    case loadWakes
    case programWakes(Int)
    case attemptOverdue(client: Int, operation: UInt64, attempt: UInt64)
    case sessionPulse(client: Int, SessionID)
    case decideHeld(client: Int, sequence: UInt64, SessionID)

    case subscribe(server: Int, ClientSubscription)
    case events(client: Int, attempt: UInt64, number: Int, EventBatch)
    case subscriptionPulse(client: Int)

    case operatorAsks(server: Int, OperatorRequest)
    case operatorHears(id: UInt64, ClusterOutcome)
    /// The operator stops a removed node for good.
    case retire(NodeID)
    /// The server stops cleanly, and starts again later.
    case stop(server: Int, life: Int)
    /// The server restarts with the current program.
    case upgrade(server: Int)

    case fault
    case end(Ending)

    enum Ending {
        case down(server: Int)
        case pause(server: Int, life: Int)
        /// - Parameter crashes: nil if only the partition ends. Otherwise, the current leader dies with it, and loses its unsynced data if this is true.
        case partition(crashes: Bool?)
        case fullDisk(server: Int)
    }
}
