import ClientProtocol
import TupleSpace

/// Independent people who write at a steady rate, whether or not earlier writes were answered. They repeat nothing. Unlike a client that waits for
/// its answers, this load does not fall when the cluster is slow, so it shows an overload that feeds itself.
final class SteadyLoad {
    struct Write {
        var operation: UInt64
        var begunAt: UInt64
        var server: Int
    }

    static let intervalNanoseconds: UInt64 = 50_000_000

    let client: SimulatedClient
    /// The size of each write.
    let bytes: Int
    var isOn = true
    /// The nanoseconds between two writes.
    var interval = intervalNanoseconds
    private(set) var writes: [Write] = []
    private var random: SeededRandom

    init(client: SimulatedClient, bytes: Int, random: SeededRandom) {
        self.client = client
        self.bytes = bytes
        self.random = random
    }

    func wake(in cluster: SimulatedCluster) {
        guard isOn else { return }
        cluster.plan(.loadWakes, after: interval)
        if client.state == .none { client.openSession(in: cluster) }
        guard client.isOpen, let server = random.pick(cluster.members) else { return }
        let operation = write(bytes, at: server.number, in: cluster)
        writes.append(Write(operation: operation, begunAt: cluster.now, server: server.number))
    }

    @discardableResult
    func write(_ bytes: Int, at server: Int, in cluster: SimulatedCluster) -> UInt64 {
        cluster.nextUnique += 1
        let tuple = Tuple([.bytes([UInt8](repeating: 7, count: bytes)), .int(cluster.nextUnique)])
        // Most commands replace a tuple that does not exist. They cost links and disks the same, and keep snapshots small.
        let operation: TupleSpace.Operation =
            bytes <= self.bytes && random.chance(percent: 5)
            ? .write(space: "load", tuple: tuple) : .replace(space: "load", id: TupleID(1), tuple: tuple)
        return cluster.begin(operation, by: client, at: server, once: true)
    }

    /// Whether the cluster has answered a write with its result.
    func isDone(_ write: Write) -> Bool {
        guard let reply = client.replies[write.operation] else { return false }
        guard case .failed(let failure) = reply else { return true }
        return !failure.code.isPassing
    }

    /// Ends the load, and gives up the writes that have no answer.
    func stop(in cluster: SimulatedCluster) {
        isOn = false
        for operation in client.operations { cluster.history.gaveUp(operation.id) }
        client.operations.removeAll()
    }
}
