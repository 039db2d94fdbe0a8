import BlogIndexing
import BlogModel
import BlogStore
import Localization
import TupleSpace

extension NotificationService {
    /// The positions up to which the user has read, as their apps reported them.
    package func markers(of user: SignedInUser) -> [Marker.Timeline: Marker] {
        index.read { $0.person(user.name)?.attention.markers ?? [:] }
    }

    /// Saves the position up to which the user has read.
    /// - Parameter steps: further steps for the same transaction.
    /// - Throws: `conflict` if another device of the user was further at the same moment.
    package func setMarker(
        _ timeline: Marker.Timeline, to last: TupleID, with steps: [Transaction.Step] = [], as user: SignedInUser
    ) async throws -> Marker {
        // The index must have the marker that was set at another server.
        try await setMarker(timeline, to: last, with: steps, as: user) { try await database.catchUp(.local) }
    }

    /// - Parameter rest: runs between two attempts.
    func setMarker(
        _ timeline: Marker.Timeline, to last: TupleID, with steps: [Transaction.Step] = [], as user: SignedInUser,
        _ rest: () async throws -> Void
    ) async throws -> Marker {
        let last = index.read { state in
            timeline == .notifications
                ? state.person(user.name)?.notification(near: NotificationID(last))?.tuple ?? last : last
        }
        for attempt in 0..<3 {
            let former = markers(of: user)[timeline]
            // The first attempt may have failed only because this server did not know the newest marker. Give up if that one is further.
            if attempt > 0, let former, former.lastRead >= last { break }
            if let marker = try await replace(former, by: last, in: timeline, with: steps, as: user) { return marker }
            try await rest()
        }
        throw BlogError(.conflict, "Conflict during update, please try again")
    }

    /// - Returns: nil if the marker has changed meanwhile.
    private func replace(
        _ former: Marker?, by last: TupleID, in timeline: Marker.Timeline, with steps: [Transaction.Step],
        as user: SignedInUser
    ) async throws -> Marker? {
        let space = PersonalRecord.Kind.marker.space
        // Any program may have written the former marker, with the highest possible version.
        let new = Marker.record(of: user.name, timeline, last, version: (former?.version ?? 0) &+ 1)
        let first: Transaction.Step
        if let former {
            let known = Marker.record(of: user.name, timeline, former.written, version: former.version)
            first = .take(space: space, .init(exactly: known.fields))
        } else {
            first = .absent(space: space, .init(new.template(ignoring: .lastRead, .version)))
        }
        var transaction = BlogTransaction(as: user, [first] + steps)
        let written = transaction.add(.write(new.fields, to: space))
        do {
            return Marker(new, try await database.commit(transaction).id(of: written))
        } catch let failure as Failure where failure.code == .statementFailed { return nil }
    }
}

extension BlogIndex.Person {
    /// The notification that a client means. Some clients in browsers store its id as a double, which loses the last digits.
    func notification(near id: NotificationID) -> NotificationID? {
        let sent = id.rawValue
        let first = notifications.position(of: NotificationID(rawValue: sent - min(sent, 64)))
        return notifications[first...].prefix { $0.id.rawValue <= sent &+ 64 }.last {
            Double($0.id.rawValue) == Double(sent)
        }?.id
    }
}
