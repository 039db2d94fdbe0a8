import BlogModel
import BlogStore
import Timeouts
import TupleSpace

/// Work that one server does for the whole cluster, such as sending a notification.
///
/// The server that claims it writes a tuple with a lease: the key, then the state and a random number. If that server dies, its lease ends, and
/// another one can claim the work.
package struct Claim: Sendable {
    package enum State: String, Sendable {
        /// No server does the work. There is no tuple for this state.
        case free
        /// A server does it, as long as the tuple's lease lasts.
        case claimed
        case done
    }

    /// The longest pause after failed attempts, in turns.
    private static let longestTurns = 4

    private let key: [Value]
    private let space: String
    private let database: BlogDatabase
    /// Tells this server's claim from that of another server, which may claim the work once this claim has expired.
    private let claimant = UInt64.random(in: 0...UInt64(Int64.max))

    package init(_ work: ClaimKey, of database: BlogDatabase) {
        key = work.fields
        space = work.kind.space
        self.database = database
    }

    private func fields(_ state: State) -> [Value] { key + [.string(state.rawValue), .unsigned(claimant)] }

    /// Finds the claim of any server.
    private var template: Template { Template(key.map { .literal($0) } + [.any, .any]) }

    /// The state as this server knows it.
    package func state() async throws(Failure) -> State {
        let found = try await database.server.read(template, from: space, timeout: .none, consistency: .local)
        return found.tuple?.tuple.fields.dropLast().last?.text.flatMap(State.init) ?? .free
    }

    /// Claims the work for this server.
    /// - Returns: false if another server was first.
    package func take(for lease: Duration) async throws(Failure) -> Bool { try await writeFirst(.claimed, lease) }

    /// Extends this server's claim, so that long work needs no long lease.
    /// - Parameter steps: run together with this, or not at all.
    /// - Returns: false if the claim had expired, so that another server may have it.
    @discardableResult
    package func renew(for lease: Duration, _ steps: [Transaction.Step] = []) async throws(Failure) -> Bool {
        try await write(.claimed, lease, if: isOurs, steps)
    }

    /// Does work that takes long, and extends this server's claim meanwhile. If the server dies, another one can claim the work after one lease.
    package func extended<Result, Time: Clock>(
        by lease: Duration, _ clock: Time = ContinuousClock(), _ work: () async -> Result
    ) async -> Result where Time.Duration == Duration {
        let renewal = Task {
            // If one attempt fails, there is time for another.
            while await Task.pause(for: lease / 3, clock: clock), !Task.isCancelled {
                await database.log.attempt(to: "renew a claim") { try await renew(for: lease) }
            }
        }
        defer { renewal.cancel() }
        return await work()
    }

    /// Records that the work is done, so that no other server does it again. Waits while the cluster is busy.
    /// - Parameter steps: run together with this, or not at all.
    /// - Returns: false if the claim had expired, so that another server may have done it, too.
    @discardableResult
    package func finish(
        rememberedFor lease: Duration, _ steps: [Transaction.Step] = []
    ) async throws(Failure) -> Bool {
        try await BackOff.whileBusy { () async throws(Failure) in try await write(.done, lease, if: isOurs, steps) }
    }

    /// Records that there is nothing to do, without a claim.
    /// - Returns: false if another server was first.
    package func skip(rememberedFor lease: Duration) async throws(Failure) -> Bool {
        try await writeFirst(.done, lease)
    }

    /// Gives the work up, so that any server can claim it again.
    package func release() async throws(Failure) {
        let steps: [Transaction.Step] = [.takeIfAny(space: space, .init(own))]
        try await database.submit(BlogTransaction(steps))
    }

    /// Ends the claim of any server.
    package var removal: Transaction.Step { .takeIfAny(space: space, .init(template)) }

    /// Finds the claim only if this server has it.
    private var own: Template { Template(exactly: fields(.claimed)) }
    private var isOurs: Transaction.Guard { .take(space: space, .init(own)) }

    private func write(
        _ state: State, _ lease: Duration, if guarded: Transaction.Guard, _ before: [Transaction.Step] = []
    ) async throws(Failure) -> Bool {
        let lease = Timeout.lasting(TimeSpan(lease))
        let steps = before + [.write(fields(state), to: space, lease: lease)]
        return try await database.submit(BlogTransaction(if: guarded, steps)) != nil
    }

    /// - Returns: false if there is a claim already.
    private func writeFirst(_ state: State, _ lease: Duration) async throws(Failure) -> Bool {
        do throws(Failure) {
            return try await write(state, lease, if: .always, [.absent(space: space, .init(template))])
        } catch {
            guard error.code == .statementFailed else { throw error }
            return false
        }
    }

    /// Does the work when no server has claimed it. Servers take turns, so that the next one does it only if the first is gone.
    /// - Parameters:
    ///   - servers: the number of servers that look before this one.
    ///   - turn: the time between the looks of two servers, and between two looks of one server. It grows while this server's attempts fail.
    ///   - timeout: how long to go on after another server last had the claim. It must be shorter than the time for
    ///     which finished work is remembered. Otherwise the work could be done twice.
    ///   - failed: called if this server cannot find out the state; nil to log the error. It tries again at its next turn.
    ///   - work: has to take the claim itself. It returns false if a server may still have to do the work.
    package func whenFree<Time: Clock>(
        after servers: Int, every turn: Duration, within timeout: Duration, by clock: Time = ContinuousClock(),
        failed: ((Failure) -> Void)? = nil, _ work: () async -> Bool
    ) async where Time.Duration == Duration {
        var end = clock.now.advanced(by: timeout)
        var (rest, failures) = (turn * servers, 0)
        while await Task.pause(for: rest, clock: clock), clock.now < end {
            do throws(Failure) {
                switch try await state() {
                case .done: return
                case .claimed: (end, failures) = (clock.now.advanced(by: timeout), 0)
                case .free:
                    if await work() { return }
                    failures += 1
                }
            } catch {
                if let failed { failed(error) } else { database.log.record(error, failingTo: "read a claim") }
                failures += 1
            }
            // Thousands of notifications may wait here, and each attempt is a write.
            rest = turn * min(max(1, failures), Self.longestTurns)
        }
    }
}
