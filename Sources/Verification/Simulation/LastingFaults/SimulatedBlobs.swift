import Blobs
import ByteCoding
import Raft
import Replica

/// The blob threads of all servers, with their own disks and links. They follow the members and the log of the simulated cluster.
final class SimulatedBlobs {
    private struct Server {
        let id: NodeID
        var keeper: BlobKeeper<SimulatedFileSystem>
        /// The commit index at the server's start. Like the microblog's index, the server learns all references once it has applied this.
        let startedAt: LogIndex
        /// The number of references that it knows; nil before it has learned all.
        var known: Int?
        let referred = BlobSet()
    }

    private struct Letter {
        var time: UInt64
        var from: NodeID
        var to: NodeID
        var message: BlobMessage
    }

    /// The speed of each link.
    var bytesPerSecond: UInt64 = 100_000_000
    /// The blobs that tuples refer to, each with a log index at which its tuple is committed.
    private(set) var references: [(id: BlobID, index: LogIndex)] = []
    private(set) var outcomes: [UInt64: Result<Bool, BlobFailure>] = [:]
    private var servers: [Server] = []
    private var letters: [Letter] = []
    private var linkIsFreeAt: [[NodeID]: UInt64] = [:]
    private let cluster: SimulatedCluster

    init(_ cluster: SimulatedCluster) {
        self.cluster = cluster
        servers = cluster.servers.map(emptyServer)
    }

    private func emptyServer(_ machine: SimulatedServer) -> Server {
        var settings = BlobSettings()
        settings.mutations = cluster.options.blobMutations
        let directory = BlobDirectory("blobs", files: SimulatedFileSystem(seed: machine.random.next()))
        let keeper = BlobKeeper(
            directory, own: machine.id, settings: settings, now: machine.clock(cluster.now),
            seed: machine.random.next(), onNotice: { _ in })
        return Server(id: machine.id, keeper: keeper, startedAt: cluster.commit)
    }

    /// Gives a machine an empty volume. Call this after the cluster has wiped it.
    func wipe(_ number: Int) { servers[number] = emptyServer(cluster.servers[number]) }

    func add(_ content: [UInt8], at number: Int, for request: UInt64) {
        servers[number].keeper.add(content, as: BlobID(of: content), for: request)
    }

    /// Notes that a tuple which refers to the blob has been committed.
    func refer(to id: BlobID) { references.append((id, cluster.commit)) }

    /// Whether `/readyz` of a listed server would succeed.
    func isReady(_ number: Int) -> Bool {
        let server = servers[number]
        let votes = cluster.servers[number].process?.replica.configuration.voters.contains(server.id) ?? false
        let figures = server.keeper.figures
        return votes && server.known != nil && figures.owed == 0 && !figures.isCounting
    }

    func copies(of id: BlobID) -> Int { servers.count { (try? $0.keeper.directory.open(id)) != nil } }

    /// Runs the cluster and the blob threads until the condition holds.
    /// - Returns: whether it held in time, and no invariant was violated.
    func run(upTo milliseconds: UInt64, until condition: () -> Bool) -> Bool {
        let end = cluster.now + milliseconds * 1_000_000
        while !condition() {
            guard cluster.now < end, cluster.run(milliseconds: 10) else { return false }
            let due = letters.filter { $0.time <= cluster.now }
            letters.removeAll { [now = cluster.now] in $0.time <= now }
            for number in servers.indices { pass(number, due) }
        }
        return true
    }

    private func pass(_ number: Int, _ due: [Letter]) {
        guard let replica = cluster.servers[number].process?.replica else { return }
        let id = servers[number].id
        servers[number].keeper.update(BlobMembers(replica.configuration, own: id, isOpen: true))
        let applied = references.prefix { $0.index <= replica.appliedIndex }.map(\.id)
        if let known = servers[number].known {
            for blob in applied.dropFirst(known) {
                servers[number].referred.change(blob, isPresent: true)
                servers[number].keeper.refer(.added(blob))
            }
            servers[number].known = applied.count
        } else if replica.leader != nil, replica.appliedIndex >= servers[number].startedAt {
            let referred = servers[number].referred
            for blob in applied { referred.change(blob, isPresent: true) }
            servers[number].keeper.refer(.all(referred))
            servers[number].known = applied.count
        }
        let time = cluster.servers[number].clock(cluster.now)
        servers[number].keeper.advance(to: time, isCurrent: replica.leader != nil)
        // The transport drops the messages of servers that are not members.
        for letter in due where letter.to == id && replica.configuration[letter.from] != nil {
            servers[number].keeper.receive(letter.message, from: letter.from)
        }
        for (message, receiver) in servers[number].keeper.messages { send(message, from: id, to: receiver) }
        for (request, result) in servers[number].keeper.outcomes { outcomes[request] = result }
        servers[number].keeper.messages = []
        servers[number].keeper.outcomes = []
    }

    private func send(_ message: BlobMessage, from sender: NodeID, to receiver: NodeID) {
        var time = cluster.now
        // Only pieces use the connection for long messages.
        if case .piece(_, _, let bytes) = message.content {
            time =
                max(time, linkIsFreeAt[[sender, receiver]] ?? 0) + UInt64(bytes.count) * 1_000_000_000 / bytesPerSecond
            linkIsFreeAt[[sender, receiver]] = time
        }
        letters.append(Letter(time: time, from: sender, to: receiver, message: message))
    }
}
