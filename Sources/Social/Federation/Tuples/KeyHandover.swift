import RecordCoding
import TupleSpace

/// The progress of one instance in taking the site's new key. Instances store a key for each actor, so each local actor
/// must announce it. They do so in the order of their accounts' ids.
package struct KeyHandover: Hashable, Sendable {
    package enum Column: Int, CaseIterable { case host, key, state, next, missed, failures, nextTry }
    package static let format = RecordFormat<Column>("key handover")

    package enum State: String, Sendable, CaseIterable {
        /// The instance has not failed, but some actors have not had their turn.
        case waiting
        case unreachable
        /// The instance responds, but does not accept the new key for some actors.
        case refused
        /// A rule of this site forbids requests to the instance.
        case blocked
        case done
    }

    /// Stands for the instance actor among the ids of accounts. It comes first, because it signs all fetches.
    package static let instanceActor = TupleID(0)
    /// How long a replaced key is kept. An instance that knows an actor only from a search may turn up months later.
    package static let formerKeyMilliseconds = 365 * FederationLimits.day
    static let actorsPerBatch = 25
    /// An actor needs two requests. So this takes a third of the 300 requests in five minutes that GoToSocial allows.
    static let millisecondsPerActor: UInt64 = 6_000
    /// With so many refused actors, the others wait until the instance accepts some.
    static let missedLimit = 1_000

    package let host: String
    /// The id of the new key's tuple. Progress with an earlier key does not count.
    package let key: TupleID
    package private(set) var state = State.waiting
    /// All actors with smaller ids have had their turn.
    private var next = Self.instanceActor
    /// The actors who need another turn.
    private var missed: [TupleID] = []
    /// The batches since the instance last took a key.
    private var failures = 0
    /// Milliseconds since 1970.
    package var nextTry: UInt64 = 0

    package init(host: String, key: TupleID) {
        self.host = host
        self.key = key
    }

    /// Whether the instance has the actor's new key. A newer account never had another one.
    package func isConfirmed(_ actor: TupleID) -> Bool { (actor < next || actor > key) && !missed.contains(actor) }

    /// The actors whose turn it is.
    /// - Parameter actors: all local actors, ascending.
    package func batch(of actors: [TupleID]) -> [TupleID] {
        let waiting = missed.count < Self.missedLimit ? actors.filter { $0 >= next && $0 < key } : []
        return Array((waiting + missed).prefix(failures == 0 ? Self.actorsPerBatch : 1))
    }

    /// The result of a batch.
    package struct Result: Sendable {
        /// The first actors of the batch, each with whether the instance accepts its new key.
        package var actors: [(id: TupleID, isConfirmed: Bool)] = []
        /// The reason why the batch ended early, and the milliseconds for which the instance asked to be left alone.
        package var obstacle: (state: State, pause: UInt64)?

        package init(obstacle: State? = nil) { self.obstacle = obstacle.map { ($0, 0) } }
    }

    package mutating func finish(_ result: Result, of actors: [TupleID], at now: UInt64) {
        for (actor, isConfirmed) in result.actors {
            if actor < key { next = max(next, TupleID(actor.rawValue + 1)) }
            missed.removeAll { $0 == actor }
            if !isConfirmed { missed.append(actor) }
        }
        failures = result.actors.contains { $0.isConfirmed } ? 0 : failures + 1
        state = batch(of: actors).isEmpty ? .done : result.obstacle?.state ?? (missed.isEmpty ? .waiting : .refused)
        let pace = UInt64(result.actors.count) * Self.millisecondsPerActor
        let backOff = HostProgress.pause(failures, wanted: result.obstacle?.pause ?? 0, for: host)
        nextTry = now + max(pace, failures > 0 || result.obstacle != nil ? backOff : 0)
    }

    /// Gives an actor another turn, because the instance has turned out to have its old key.
    package mutating func reopen(for actor: TupleID) {
        guard isConfirmed(actor), missed.count < Self.missedLimit else { return }
        missed.append(actor)
        if state == .done { state = .waiting }
    }

    // MARK: - The tuple

    package init?(_ fields: [Value]) {
        guard let row = Self.format.row(fields), let host = row[.host].text, let key = row[.key].tupleID,
            let state = row[.state].text.flatMap(State.init), let next = row[.next].tupleID,
            let failures = row[.failures].id, let nextTry = row[.nextTry].id
        else { return nil }
        self.init(host: host, key: key)
        self.state = state
        self.next = next
        missed = row[.missed].elements.compactMap(\.tupleID)
        self.failures = Int(clamping: failures)
        self.nextTry = nextTry
    }

    package var fields: [Value] {
        Self.format.fields {
            switch $0 {
            case .host: .string(host)
            case .key: .id(key)
            case .state: .string(state.rawValue)
            case .next: .id(next)
            case .missed: .list(missed.map { .id($0) })
            case .failures: .id(UInt64(failures))
            case .nextTry: .id(nextTry)
            }
        }
    }

    package static func template(of host: String? = nil, key: TupleID? = nil, state: State? = nil) -> Template {
        format.template([
            .host: host.map { .string($0) }, .key: key.map { .id($0) }, .state: state.map { .string($0.rawValue) },
        ])
    }
}
