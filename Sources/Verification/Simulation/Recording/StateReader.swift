import Raft
import ReferenceModel
import Replica
import TupleSpace

/// Reads the state of a simulated cluster for its recording, and changes nothing in it.
struct StateReader {
    private static let shownEntries: UInt64 = 24
    private static let shownTuples = 30

    private var entries: [[UInt64]: RunRecording.Entry] = [:]
    /// The last state of each running server. Only a pass or a pause changes it.
    private var known: [Int: (version: [Int], state: RunRecording.Server)] = [:]
    /// The spaces in which a script's clients have written or taken, in that order.
    private var spaces: [String] = []
    /// The numbers of fields of their tuples.
    private var lengths: Set<Int> = []

    mutating func note(_ operation: TupleSpace.Operation) {
        switch operation {
        case .write(let space, let tuple), .writeLeased(let space, let tuple, _):
            lengths.insert(tuple.fields.count)
            fallthrough
        case .take(let space, _, _, _):
            if !spaces.contains(space) { spaces.append(space) }
        default: break
        }
    }

    mutating func servers(of cluster: SimulatedCluster) -> [RunRecording.Server] {
        cluster.servers.map { server in
            guard !server.isRetired else { return .init(name: server.name, role: "unused") }
            guard let process = server.process else { return state(of: server, with: server.durable, cluster) }
            let version = [server.life, process.passes, server.isPaused ? 1 : 0]
            if let last = known[server.number], last.version == version { return last.state }
            var state = state(of: server, with: process.issued, cluster)
            add(process.replica, to: &state, cluster)
            if server.isPaused { state.role = "paused" }
            known[server.number] = (version, state)
            return state
        }
    }

    /// The part of the state that survives a crash.
    private mutating func state(
        of server: SimulatedServer, with log: LogImage, _ cluster: SimulatedCluster
    ) -> RunRecording.Server {
        let last = log.last.rawValue
        var state = RunRecording.Server(name: server.name, role: "down")
        state.log = (last - min(last, Self.shownEntries)...last).compactMap { index in
            guard let stamped = log.stamped(LogIndex(index)) else { return nil }
            let entry = entries[[index, stamped.hash]] ?? stamped.entry.recorded
            entries[[index, stamped.hash]] = entry
            return entry
        }
        (state.term, state.vote) = (log.hardState.term.rawValue, log.hardState.vote.map { cluster.name($0) })
        (state.snapshot, state.synced) = (log.snapshot.index.rawValue, last)
        if let latest = log.configuration { state.members = .init(latest.configuration) }
        return state
    }

    private func add(_ replica: Replica, to state: inout RunRecording.Server, _ cluster: SimulatedCluster) {
        let (node, status) = (replica.consensus, replica.status)
        (state.role, state.term) = (node.role.rawValue, node.term.rawValue)
        (state.commit, state.synced) = (node.commit.rawValue, node.durableIndex.rawValue)
        state.vote = node.vote.map { cluster.name($0) }
        if node.role != .follower { state.votes = node.supporters.map { cluster.name($0) }.sorted() }
        state.followers = node.followerIndices.map {
            .init(
                name: node.configuration[$0.id]?.name ?? cluster.name($0.id), next: $0.next.rawValue,
                match: $0.match.rawValue)
        }
        let heard = status.peers.filter { $0.silentMilliseconds ?? .max < status.electionTimeoutMilliseconds / 2 }
        state.missesMajority = !node.configuration.isMajority { id in id == node.id || heard.contains { $0.id == id } }
        // In a run from a seed, a read of the tuple file could meet damage, and so change the run.
        if cluster.faults.isEmpty, cluster.clients.allSatisfy(\.isScripted) {
            state.tuples = tuples(of: replica.machine)
        }
    }

    private func tuples(of machine: StateMachine) -> [String] {
        let all = spaces.flatMap { space in
            lengths.sorted().flatMap { count -> [StoredTuple] in
                let template = Template(Array(repeating: .any, count: count))
                let page = Page(limit: Self.shownTuples, order: .newest)
                let reply = machine.answer(.readAll(space: space, template: template, page: page), as: .operator)
                return if case .tuples(let found, _) = reply { found } else { [] }
            }
        }
        return Self.words(all.sorted { $0.id < $1.id }.map(\.tuple))
    }

    private static func words(_ tuples: [Tuple]) -> [String] {
        tuples.suffix(shownTuples).map { String($0.words.prefix(80)) }
    }

    func state(of cluster: SimulatedCluster, _ servers: [RunRecording.Server]) -> RunRecording.State {
        var state = RunRecording.State(servers: servers)
        for from in servers.indices {
            for to in servers.indices where from != to && cluster.network.isBlocked(from: from, to: to) {
                if !cluster.network.isBlocked(from: to, to: from) {
                    state.oneWayCuts.append([from, to])
                } else if from < to {
                    state.cuts.append([from, to])
                }
            }
        }
        state.timers = cluster.servers.map { server in
            guard let (deadline, longest) = server.process?.replica.consensus.electionTimer else { return nil }
            let now = server.clock(cluster.now)
            let left = max(deadline, now).since(now) / 1_000_000
            return .init(left: left, longest: max(left, longest))
        }
        // After a broken rule, the servers differ from the checker's model.
        let running = servers.indices.filter { servers[$0].tuples != nil }
        let newest = running.max { (servers[$0].commit, servers[$0].term) < (servers[$1].commit, servers[$1].term) }
        if let newest, let machine = cluster.machine(newest) {
            state.tuples = servers[newest].tuples ?? []
            state.takes = spaces.flatMap { machine.waiting(in: $0, limit: Self.shownTuples) }.map(\.template.words)
        } else {
            let model = cluster.checker.reference.model
            state.tuples = Self.words(model.visibleTuples)
            state.takes = model.waitingTemplates.suffix(Self.shownTuples).map { $0?.words ?? "a transaction" }
        }
        return state
    }
}
