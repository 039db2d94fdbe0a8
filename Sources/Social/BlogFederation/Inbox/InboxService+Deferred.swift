import BlogModel
import BlogStore
import Federation
import TupleSpace

/// Stores the activities that wait for a third instance, so that any server can try them again.
extension InboxService {
    /// - Throws: `busy` if the sender would have more of them than there is room for all others.
    package func postpone(_ activity: DeferredActivity) async throws {
        let (space, limit) = (FederationSpaces.hosts, FederationLimits.deferredActivities)
        let all = try await server.count(DeferredActivity.template(), in: space, consistency: .local).count
        let own = try await server.count(
            DeferredActivity.template(from: activity.sender), in: space, consistency: .local
        ).count
        guard all + own < limit, Value.list(activity.fields).encodedByteCount <= 8 << 10 else {
            throw Failure(.busy, "an instance has used its share of the \(limit) activities that may wait for a retry")
        }
        try await database.commit(
            BlogTransaction([.takeIfAny(space: space, .init(activity.template)), Self.write(activity)]))
    }

    package func deferredActivities() async throws -> [DeferredActivity] {
        try await database.readAll(DeferredActivity.template(), from: FederationSpaces.hosts).compactMap {
            DeferredActivity($0.tuple.fields)
        }
    }

    /// Counts a retry before it begins.
    /// - Returns: false if another server was first.
    package func beginRetry(of activity: DeferredActivity) async throws -> Bool {
        var next = activity
        next.retries = activity.retries + 1
        next.tried = clock.now.milliseconds
        let transaction = BlogTransaction(
            if: .take(space: FederationSpaces.hosts, .init(exactly: activity.fields)), [Self.write(next)])
        return try await database.commitIfMatched(transaction) != nil
    }

    package func forget(_ activity: DeferredActivity) async {
        await log.attempt(to: "delete a deferred activity") {
            try await database.commit(
                BlogTransaction([.takeIfAny(space: FederationSpaces.hosts, .init(activity.template))]))
        }
    }

    private static func write(_ activity: DeferredActivity) -> Transaction.Step {
        .write(activity.fields, to: FederationSpaces.hosts, lease: .milliseconds(FederationLimits.outboxMilliseconds))
    }
}
