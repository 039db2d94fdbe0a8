import Microblog
import StarlingClient
import Synchronization
import TupleSpace

/// Posts numbered messages continuously at all servers, and remembers which ones were acknowledged.
final class CheckWriters: Sendable {
    struct Figures: Sendable {
        var sent = 0
        var acknowledged = 0
        var unknown = 0
        /// The longest time from sending a post to its acknowledgement.
        var longest = Duration.zero
    }

    static let user = "check"
    private static let writersPerServer = 4
    /// The time between two posts of one writer. It prevents that the load takes up the whole machine.
    private static let pause = Duration.milliseconds(4)

    private struct State {
        var figures = Figures()
        var acknowledged: [Int] = []
        var problem: String?
    }

    private let topic: String
    private let cluster: DemoCluster
    private let clients: Mutex<[String: StarlingClient]> = Mutex([:])
    private let state = Mutex(State())
    private let work = Mutex<Task<Void, Never>?>(nil)
    private let clock = ContinuousClock()

    init(topic: String, cluster: DemoCluster) {
        self.topic = topic
        self.cluster = cluster
    }

    var figures: Figures { state.withLock { $0.figures } }
    /// The numbers of the acknowledged posts, in ascending order.
    var acknowledged: [Int] { state.withLock { $0.acknowledged.sorted() } }

    /// Starts several writers for each server. Their clients try this server first.
    func begin() async throws {
        for name in cluster.names {
            let client = try ClusterAddress(cluster, startingAt: name).client()
            clients.withLock { $0[name] = client }
        }
        let all = clients.withLock { $0 }
        let task = Task {
            await withTaskGroup(of: Void.self) { group in
                for client in all.values {
                    for _ in 0..<Self.writersPerServer { group.addTask { await self.write(through: client) } }
                }
            }
        }
        work.withLock { $0 = task }
    }

    func end() async {
        let task = work.withLock { $0 }
        task?.cancel()
        await task?.value
        for client in clients.withLock({ $0 }).values { await client.close() }
    }

    private func write(through client: StarlingClient) async {
        while !Task.isCancelled {
            _ = await post(through: client)
            try? await Task.sleep(for: Self.pause)
        }
    }

    /// - Returns: the time of the acknowledgement, or nil if there was none.
    private func post(through client: StarlingClient) async -> ContinuousClock.Instant? {
        let number = state.withLock { state in
            state.figures.sent += 1
            return state.figures.sent
        }
        let began = clock.now
        // A task of its own is not cancelled with the writer, so the outcome of every post is known.
        let outcome = await Task {
            try? await PostStore(store: client).post(user: Self.user, topic: topic, message: "post \(number)")
        }.value
        let now = clock.now
        state.withLock { state in
            if outcome == nil {
                state.figures.unknown += 1
            } else {
                state.figures.acknowledged += 1
                state.acknowledged.append(number)
                state.figures.longest = max(state.figures.longest, now - began)
            }
        }
        return outcome == nil ? nil : now
    }

    /// Sends a new post to each of these servers.
    /// - Returns: the time of the first acknowledgement.
    func firstSuccess(at names: [String]) async throws -> ContinuousClock.Instant {
        let clients = clients.withLock { all in names.compactMap { all[$0] } }
        let first = await withTaskGroup(of: ContinuousClock.Instant?.self) { group in
            for client in clients { group.addTask { await self.post(through: client) } }
            var first: ContinuousClock.Instant?
            for await instant in group { first = [first, instant].compactMap { $0 }.min() }
            return first
        }
        guard let first else {
            throw CLIError(.failed, "no post succeeded after the leader was killed")
        }
        return first
    }
}
