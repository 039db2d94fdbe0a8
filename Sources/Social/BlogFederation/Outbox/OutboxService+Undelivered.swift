import BlogActions
import BlogIndexing
import BlogModel
import BlogStore
import Federation
import RecordCoding
import TupleSpace

/// Tells authors that a post which is not public has not reached somebody whom it names.
extension OutboxService {
    /// Notes that an instance has refused an activity, or is still waiting for it.
    package func noteUndelivered(_ entry: OutboxEntry, to host: String) async {
        guard index.read({ Self.isMessage(entry, to: host, in: $0) }) else { return }
        await tellAuthor(of: entry, about: host)
    }

    /// Withdraws the notice after a late delivery.
    package func noteDelivered(_ entry: OutboxEntry, to host: String) async {
        guard index.read({ Self.isMessage(entry, to: host, in: $0) }) else { return }
        let record = AccountNotice.undelivered(target: host, post: entry.object).record(
            for: AccountName(entry.person))
        await log.attempt(to: "withdraw the notice of an undelivered post") {
            try await database.take(
                database.readAll(record.template, from: record.kind.space).map { .init($0, in: record.kind.space) })
        }
    }

    /// Notes the recipients whom the search for mentions has not found.
    package func noteUnreachedPeople(in entry: OutboxEntry) async {
        guard index.read({ Self.isMessage(entry, in: $0) }) else { return }
        for name in unreachedPeople(in: entry.object) { await tellAuthor(of: entry, about: "@\(name)") }
    }

    /// Notes the posts that have been waiting for an unreachable instance for an hour.
    func noteDelayedMessages(at now: WallTime) async throws {
        let silent = try await hostRecords().filter { $0.silentSince > 0 }
        let late = try await database.readAll(LateRecord.template, from: FederationSpaces.hosts).compactMap {
            LateRecord($0.tuple.fields)
        }
        guard !silent.isEmpty || !late.isEmpty else { return }
        let posts = try await database.readAll(
            OutboxEntry.layout.template([.action: .string(OutboxEntry.Action.post.rawValue)]),
            from: FederationSpaces.out)
        for stored in posts
        where clock.time(of: stored.id) + .milliseconds(FederationLimits.undeliveredMilliseconds) <= now {
            guard let entry = OutboxEntry(stored), index.read({ Self.isMessage(entry, in: $0) }) else { continue }
            let hosts =
                silent.filter { $0.sent < entry.id }.map(\.host) + late.filter { $0.entry == entry.id }.map(\.host)
            for host in hosts { await noteUndelivered(entry, to: host) }
        }
    }

    private func tellAuthor(of entry: OutboxEntry, about target: String) async {
        await log.attempt(to: "tell an author of an undelivered post") {
            try await BackOff.whileBusy {
                try await database.tell(AccountName(entry.person), .undelivered(target: target, post: entry.object))
            }
        }
    }

    private static func isMessage(_ entry: OutboxEntry, in state: BlogIndex.State) -> Bool {
        entry.action == .post && state.limited.visibility(of: entry.object)?.isClosed == true
            && state.author(ofPost: entry.object)?.text == entry.person
    }

    private static func isMessage(_ entry: OutboxEntry, to host: String, in state: BlogIndex.State) -> Bool {
        isMessage(entry, in: state)
            && state.limited.audience(of: entry.object).contains {
                state.federation.account(named: $0)?.remote?.host == host
            }
    }
}
