import Synchronization

/// Limits the number of requests at the same time, for each host and in all. So a slow host delays only its own requests.
public final class HostTurns: Sendable {
    private struct State {
        var busy: [String: Int] = [:]
        var total = 0
        /// The waiting requests of each host, the oldest first.
        var waiting: [String: [(number: UInt64, continuation: CheckedContinuation<Bool, Never>)]] = [:]
        var lastNumber: UInt64 = 0
        /// The numbers of the running requests, each with whether it has given up its place to others.
        var running: [UInt64: Bool] = [:]
        var overdue = 0
        /// The hosts that did not answer last time.
        var silent: Set<String> = []
        var prompt = PromptHosts()
    }

    private static let rememberedHosts = 1_000

    private let perHost: Int
    private let limit: Int
    private let promptly: Duration
    private let overdueLimit: Int
    private let state = Mutex(State())

    /// - Parameters:
    ///   - promptly: a quarter of all places is reserved for hosts that answered within this time.
    ///   - overdue: how many requests may take longer than that without keeping a place from others. So thousands of silent hosts delay the others by
    ///     little.
    public init(perHost: Int = 4, inAll total: Int = 64, promptly: Duration = .seconds(2), overdue: Int = 0) {
        self.perHost = perHost
        limit = total
        self.promptly = promptly
        overdueLimit = overdue
    }

    /// Whether the host answered quickly last time.
    public func isPrompt(_ host: String) -> Bool { state.withLock { $0.prompt.contains(host) } }

    /// Runs `body` when it is its turn.
    /// - Parameter body: also returns whether the host answered, or nil if it was not asked. A host that did not answer gets single requests until it does.
    /// - Returns: nil if the task was cancelled before.
    public func run<Result: Sendable>(
        _ host: String, _ body: () async -> (result: Result, hasAnswered: Bool?)
    ) async -> Result? {
        let number = state.withLock { state in
            state.lastNumber += 1
            return state.lastNumber
        }
        guard await enter(host, number) else { return nil }
        let began = ContinuousClock.now
        let alarm: Task<Void, Never>? =
            overdueLimit == 0
            ? nil : Task { if (try? await Task.sleep(for: promptly)) != nil { makeRoom(number) } }
        let (result, hasAnswered) = await body()
        alarm?.cancel()
        leave(host, number, hasAnswered: hasAnswered, after: .now - began)
        return result
    }

    private func enter(_ host: String, _ number: UInt64) async -> Bool {
        await withTaskCancellationHandler {
            await withCheckedContinuation { continuation in
                state.withLock { $0.waiting[host, default: []].append((number, continuation)) }
                // If the task was cancelled before it was in `waiting`, the handler did not find it there.
                if Task.isCancelled { giveUp(number, host) }
                letIn()
            }
        } onCancel: {
            giveUp(number, host)
        }
    }

    private func giveUp(_ number: UInt64, _ host: String) {
        let continuation = state.withLock { state -> CheckedContinuation<Bool, Never>? in
            guard let index = state.waiting[host]?.firstIndex(where: { $0.number == number }) else { return nil }
            return state.waiting[host]?.remove(at: index).continuation
        }
        continuation?.resume(returning: false)
    }

    /// Lets others begin while a request goes on that takes long.
    private func makeRoom(_ number: UInt64) {
        let hasRoom = state.withLock { state in
            guard state.running[number] == false, state.overdue < overdueLimit else { return false }
            state.running[number] = true
            state.overdue += 1
            state.total -= 1
            return true
        }
        if hasRoom { letIn() }
    }

    private func leave(_ host: String, _ number: UInt64, hasAnswered: Bool?, after time: Duration) {
        state.withLock { state in
            if state.running.removeValue(forKey: number) == true { state.overdue -= 1 } else { state.total -= 1 }
            state.busy[host, default: 1] -= 1
            if state.busy[host] == 0 { state.busy[host] = nil }
            guard let hasAnswered else { return }
            state.prompt.note(host, isPrompt: hasAnswered && time <= promptly)
            if hasAnswered {
                state.silent.remove(host)
            } else {
                if state.silent.count >= Self.rememberedHosts { state.silent.removeAll() }
                state.silent.insert(host)
            }
        }
        letIn()
    }

    private func letIn() {
        let next = state.withLock { state -> [CheckedContinuation<Bool, Never>] in
            var next: [CheckedContinuation<Bool, Never>] = []
            // The hosts have no order, so each one is as likely to be the next.
            for host in state.waiting.keys {
                let room = state.silent.contains(host) ? 1 : perHost
                let places = state.prompt.contains(host) ? limit : limit - limit / 4
                while state.total < places, state.busy[host, default: 0] < room, let first = state.waiting[host]?.first
                {
                    state.waiting[host]?.removeFirst()
                    state.running[first.number] = false
                    state.busy[host, default: 0] += 1
                    state.total += 1
                    next.append(first.continuation)
                }
                if state.waiting[host]?.isEmpty ?? false { state.waiting[host] = nil }
            }
            return next
        }
        for continuation in next { continuation.resume(returning: true) }
    }
}
