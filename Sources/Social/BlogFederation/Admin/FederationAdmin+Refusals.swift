import BlogActions
import BlogModel
import BlogStore
import Federation
import TupleSpace

/// The reason why something did not pass between this instance and another. The raw values are in
/// `RefusalRecord.reason`.
package enum RefusalReason: String, Sendable, CaseIterable {
    /// The request was not signed, or the signature was wrong or too old.
    case signature
    /// A rule of the admins refuses the instance, or the person.
    case blocked
    /// The request could not be understood, or was too long.
    case malformed
    /// The instance sent too much.
    case flood
    /// The instance was unreachable when this one asked for the key or the profile of a sender.
    case silence
    /// The other instance refused a delivery.
    case rejected
    /// Posts from the instance, or posts that a local user chose, will expire because their quota is full.
    case quota
    /// The instance holds most of the approvals of a local author whose quota is full.
    case approvals
}

extension RefusalRecord {
    /// The steps that store this record instead of an earlier one with the same instance and reason.
    var replacement: [Transaction.Step] {
        [
            .takeIfAny(space: FederationSpaces.hosts, .init(Self.template(host: host, reason: reason))),
            .write(fields, to: FederationSpaces.hosts, lease: .milliseconds(FederationLimits.outboxMilliseconds)),
        ]
    }
}

extension FederationAdmin {
    /// The maximum number of records about instances without a follow to or from here. Forged requests can name any
    /// number of hosts, so all others share the records of the host "".
    static let refusingStrangers = 300
    /// The maximum number of records about all instances.
    static let refusals = 2_000
    /// How many records one call changes. That is two steps for each, and a transaction has a thousand.
    private static let refusalsAtOnce = 400

    /// Adds to the counts of refusals that admins see.
    /// - Parameter refusals: what this server has counted since the last call.
    package func add(_ refusals: [RefusalRecord]) async throws {
        for attempt in 0..<4 {
            let steps = try await steps(toAdd: refusals)
            do {
                try await database.commit(BlogTransaction(steps, federating: .nothing))
                return
            } catch let failure as Failure where failure.code == .statementFailed && attempt < 3 {
                // Another server has just changed the same counts.
            }
        }
    }

    private func steps(toAdd refusals: [RefusalRecord]) async throws -> [Transaction.Step] {
        var known: [String: RefusalRecord] = [:]
        func key(_ record: RefusalRecord) -> String { "\(record.reason) \(record.host)" }
        for stored in try await database.readAll(RefusalRecord.template(), from: FederationSpaces.hosts) {
            if let record = RefusalRecord(stored.tuple.fields) { known[key(record)] = record }
        }
        var changed: [String: RefusalRecord] = [:]
        var strangers = known.values.count { !federation.isLinked(host: $0.host) }
        for refusal in refusals.sorted(by: { key($0) < key($1) }) {
            var new = refusal
            if known[key(new)] == nil, changed[key(new)] == nil {
                let isLinked = federation.isLinked(host: new.host)
                let hasRoom = isLinked || strangers < Self.refusingStrangers
                if !hasRoom || known.count + changed.count >= Self.refusals || changed.count >= Self.refusalsAtOnce {
                    new.host = ""
                } else if !isLinked {
                    strangers += 1
                }
            }
            if let former = changed[key(new)] ?? known[key(new)] {
                new.count = min(former.count + new.count, Int(Int32.max))
                new.latest = max(former.latest, new.latest)
            }
            changed[key(new)] = new
        }
        return changed.sorted { $0.key < $1.key }.flatMap { key, record -> [Transaction.Step] in
            let space = FederationSpaces.hosts
            let former =
                known[key].map { Template(exactly: $0.fields) }
                .map { Transaction.Step.take(space: space, .init($0)) }
                ?? .absent(space: space, .init(RefusalRecord.template(host: record.host, reason: record.reason)))
            let lease = Timeout.milliseconds(FederationLimits.outboxMilliseconds)
            return [former, .write(record.fields, to: space, lease: lease)]
        }
    }
}
