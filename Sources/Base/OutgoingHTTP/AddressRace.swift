import Synchronization
import WebBasics

/// Reaches a host although some of its addresses are dead (RFC 8305). A site's name often lists all its machines, also one that has just died.
///
/// An attempt begins only when the previous one has failed or is late, so a host that answers gets one connection. The first attempt that is ready
/// to send wins, and only the winner may send. libcurl would try the addresses of one family in turn, and a silent one would use up the time.
package final class AddressRace: Sendable {
    /// The maximum number of attempts. A stranger's name may have hundreds of addresses.
    package static let limit = 8
    /// The number of further head starts for an attempt whose host has answered. A handshake with a distant host takes several round trips.
    private static let handshakeFactor = 5

    /// One attempt's part in the race.
    package struct Entry: Sendable {
        fileprivate let race: AddressRace
        fileprivate let place: Int

        /// Delays the next attempt, because this one's host has accepted the connection.
        func noteHandshake() { race.state.withLock { _ = $0.inHandshake.insert(place) } }

        /// Returns whether this attempt may send. The first call cancels all other attempts.
        package func claim() -> Bool {
            let (isWinner, cancellations) = race.state.withLock { state in
                state.winner = state.winner ?? place
                return (state.winner == place, exchange(&state.cancellations, with: [:]))
            }
            for (other, cancel) in cancellations where other != place { cancel() }
            return isWinner
        }
    }

    private struct State {
        var winner: Int?
        var inHandshake: Set<Int> = []
        /// Empty once there is a winner.
        var cancellations: [Int: @Sendable () -> Void] = [:]
    }

    private let state = Mutex(State())
    private var winner: Int? { state.withLock { $0.winner } }

    private init() {}

    /// Lets IPv6 and IPv4 take turns, because a whole family may be broken. The first address stays first.
    package static func interleaved(_ addresses: [IPAddress]) -> [IPAddress] {
        let preferred = addresses.filter { $0.isVersion4 == addresses[0].isVersion4 }
        let others = addresses.filter { $0.isVersion4 != addresses[0].isVersion4 }
        let pairs = zip(preferred, others).flatMap { [$0, $1] }
        return pairs + preferred.dropFirst(others.count) + others.dropFirst(preferred.count)
    }

    /// Returns when all attempts have ended.
    /// - Parameters:
    ///   - targets: at least one.
    ///   - headStart: how long an attempt may take before the next one begins, too.
    ///   - isTelling: without a winner, the first result with this property is returned, or else the first result.
    ///   - attempt: must claim its entry before it sends anything, and must end soon if it is cancelled.
    package static func run<Target: Sendable, Value: Sendable>(
        _ targets: [Target], headStart: Duration, preferring isTelling: (Value) -> Bool,
        attempt: @escaping @Sendable (Target, Entry) async -> Value
    ) async -> (result: Value, winner: Target?) {
        let race = AddressRace()
        let results =
            targets.count == 1
            ? [await attempt(targets[0], Entry(race: race, place: 0))]
            : await race.results(count: min(targets.count, limit), headStart) { await attempt(targets[$0.place], $0) }
        if let winner = race.winner { return (results[winner], targets[winner]) }
        return (results.first(where: isTelling) ?? results[0], nil)
    }

    /// The results of the attempts that began, in their order.
    private func results<Value: Sendable>(
        count: Int, _ headStart: Duration, _ attempt: @escaping @Sendable (Entry) async -> Value
    ) async -> [Value] {
        // An event without a result is the end of a head start.
        await withTaskGroup(of: (place: Int, result: Value?).self) { group in
            var results = [Value?](repeating: nil, count: count)
            attempts: for place in 0..<count {
                group.addTask { (place, .some(await self.run(at: place, attempt))) }
                group.addTask {
                    await self.wait(headStart, for: place)
                    return (place, .none)
                }
                while let event = await group.next() {
                    if case .some = event.result { results[event.place] = event.result }
                    let canGoOn = winner == nil && place + 1 < count && !Task.isCancelled
                    if event.place == place, canGoOn { continue attempts }
                    if results[...place].allSatisfy({ $0 != nil }) { break attempts }
                }
            }
            group.cancelAll()
            return results.compactMap { $0 }
        }
    }

    /// These pauses are the head start. The end of the race cancels them.
    private func wait(_ headStart: Duration, for place: Int) async {
        try? await Task.sleep(for: headStart)
        guard state.withLock({ $0.winner == nil && $0.inHandshake.contains(place) }) else { return }
        try? await Task.sleep(for: headStart * Self.handshakeFactor)
    }

    /// The attempt gets a task of its own, because a group cannot cancel all its tasks but one.
    private func run<Value: Sendable>(at place: Int, _ attempt: @escaping @Sendable (Entry) async -> Value) async
        -> Value
    {
        let task = Task { await attempt(Entry(race: self, place: place)) }
        // The task refers to this race.
        defer { state.withLock { $0.cancellations[place] = nil } }
        let winner = state.withLock { state in
            if state.winner == nil { state.cancellations[place] = { task.cancel() } }
            return state.winner
        }
        if let winner, winner != place { task.cancel() }
        return await withTaskCancellationHandler {
            await task.value
        } onCancel: {
            task.cancel()
        }
    }
}
