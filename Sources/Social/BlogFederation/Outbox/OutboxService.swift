import BlogActions
import BlogIndexing
import BlogJobs
import BlogModel
import BlogStore
import BlogTimelines
import Federation
import Timeouts
import RecordCoding
import TupleSpace

/// A change that a `DeliveryScheduler` must learn of.
package enum OutgoingChange: Sendable {
    case written(OutboxEntry)
    /// The activity's lease has ended, or its tuple was taken.
    case removed(TupleID)
    /// An unreachable instance has sent something to one of our servers.
    case heard(String)
}

/// Provides the data that remote instances get from this site: outbox entries, their recipients and posts, and the
/// records of their delivery.
package struct OutboxService: BlogService {
    package let database: BlogDatabase
    let federation: FederationService
    let timelines: TimelineService

    package init(database: BlogDatabase, federation: FederationService, timelines: TimelineService) {
        self.database = database
        self.federation = federation
        self.timelines = timelines
    }

    /// The work of sending for the whole cluster. Its lease is `FederationLimits.senderMilliseconds`.
    package var claimToSend: Claim { Claim(.sender, of: database) }

    /// The changes that a scheduler may leave unread. A user who posts a lot writes a few hundred activities an hour.
    private static let unreadChangeLimit = 10_000

    /// The state from which a `DeliveryScheduler` begins, and a stream of all later changes. The stream ends if this
    /// server is too busy to read it. Then begin again with a new scheduler.
    package func outgoing() async throws -> (
        entries: [OutboxEntry], hosts: [HostRecord], late: [LateRecord], news: AsyncStream<OutgoingChange>
    ) {
        // An index that is being built anew does not know the people whom new posts mention.
        guard index.isServing else { throw BlogError.reading }
        let start = try await index.position(of: server, .local)
        var (entries, last) = ([OutboxEntry](), TupleID.zero)
        try await database.forEach(OutboxEntry.template, in: FederationSpaces.out) { stored in
            last = stored.id
            if let entry = entry(in: stored) { entries.append(entry) }
        }
        let hosts = try await hostRecords()
        let late = try await database.readAll(LateRecord.template, from: FederationSpaces.hosts).compactMap {
            LateRecord($0.tuple.fields)
        }
        try await database.catchUp(.local)
        let (news, continuation) = AsyncStream.makeStream(
            of: OutgoingChange.self, bufferingPolicy: .bufferingOldest(Self.unreadChangeLimit))
        let newest = last
        let listening = Task {
            await withTaskGroup(of: Void.self) { group in
                group.addTask {
                    await log.attempt(to: "follow the outbox") {
                        try await forward(entriesAfter: newest, from: start, continuation)
                    }
                }
                group.addTask {
                    await log.attempt(to: "follow the unreachable instances") {
                        try await forward(hostsHeardFrom: start, continuation)
                    }
                }
                await group.next()
                group.cancelAll()
            }
            continuation.finish()
        }
        continuation.onTermination = { _ in listening.cancel() }
        return (entries.map(withoutForgedSeal), hosts, late, news)
    }

    /// Reads a tuple of the outbox, and reports it if it is too large or no entry.
    private func entry(in stored: StoredTuple) -> OutboxEntry? {
        if let entry = OutboxEntry(stored) { return entry }
        let writer = OutboxEntry.format.row(stored.tuple.fields)?[.writer].name
        log.leftOut.report("outgoing activity", of: writer, id: stored.id, from: .job)
        return nil
    }

    /// Reports those of the entries that the scheduler has refused, because their writer's programs have written too many.
    package func reportRefused(among entries: [OutboxEntry], by scheduler: DeliveryScheduler) {
        for entry in entries where !scheduler.has(entry.id) {
            log.leftOut.report("outgoing activity", of: AccountName(entry.person), id: entry.id, from: .job)
        }
    }

    /// The entry without a seal that a user's program has made up.
    private func withoutForgedSeal(_ entry: OutboxEntry) -> OutboxEntry {
        var entry = entry
        if entry.seal != nil, entry.seal != index.read({ OutboxSteps(state: $0).seal }) { entry.seal = nil }
        return entry
    }

    /// - Parameter newest: the last activity that the scheduler knows already.
    private func forward(
        entriesAfter newest: TupleID, from start: Position, _ news: AsyncStream<OutgoingChange>.Continuation
    ) async throws {
        let events = try await server.events(
            matching: OutboxEntry.template, in: FederationSpaces.out, after: start)
        for try await batch in events where !batch.events.isEmpty {
            // The scheduler asks at once who must receive the activity.
            // If the index does not serve, the stream ends, and the next scheduler begins with these activities.
            guard index.isServing else { return }
            try await index.reach(batch.position)
            for event in batch.events {
                guard event.kind.makesVisible else {
                    guard Self.isHeard(news.yield(.removed(event.tuple.id))) else { return }
                    continue
                }
                guard event.tuple.id > newest, let entry = entry(in: event.tuple) else { continue }
                guard Self.isHeard(news.yield(.written(withoutForgedSeal(entry)))) else { return }
            }
        }
    }

    private func forward(
        hostsHeardFrom start: Position, _ news: AsyncStream<OutgoingChange>.Continuation
    ) async throws {
        for heard in try await database.readAll(HeardRecord.template, from: FederationSpaces.hosts) {
            if let heard = HeardRecord(heard.tuple.fields) { _ = news.yield(.heard(heard.host)) }
        }
        let events = try await server.events(
            matching: HeardRecord.template, in: FederationSpaces.hosts, after: start)
        for try await batch in events {
            for event in batch.events where event.kind.makesVisible {
                guard let heard = HeardRecord(event.tuple.tuple.fields) else { continue }
                guard Self.isHeard(news.yield(.heard(heard.host))) else { return }
            }
        }
    }

    private static func isHeard(_ result: AsyncStream<OutgoingChange>.Continuation.YieldResult) -> Bool {
        if case .enqueued = result { true } else { false }
    }

    // MARK: - Whether there is work

    /// Whether a server must take `claimToSend`: an activity is newer than the `SettledRecord`, a retry is due, or an
    /// unreachable instance has sent something. It reads only this server's data.
    package func hasWork(at now: WallTime) async throws -> Bool {
        // An index that is being built does not know all recipients.
        guard index.isServing else { return false }
        let settled = try await settledRecord()
        if let next = settled?.nextTry, next > 0, next <= now.milliseconds { return true }
        let heard = try await server.read(
            HeardRecord.template, from: FederationSpaces.hosts, timeout: .none, consistency: .local)
        if heard.tuple != nil { return true }
        // Users can write anything here. The scheduler never settles a tuple that is not an outbox entry.
        var pages = PageReader(
            OutboxEntry.template, from: FederationSpaces.out, of: server,
            first: Page(limit: 100, after: settled.map { $0.entry }), consistency: .local)
        while let tuples = try await pages.next() {
            if tuples.contains(where: { entry(in: $0) != nil }) { return true }
        }
        return false
    }

    /// Returns when there may be work: an outbox entry was written anywhere in the cluster, or a time has come. All
    /// servers wait here, which costs no write.
    /// - Parameter longest: the longest time without a look at the clock.
    package func waitForWork(lookingEvery longest: Duration) async {
        while !Task.isCancelled {
            do {
                guard index.isServing else {
                    // This lasts for some seconds after a start, and no event tells when it ends.
                    try await Task.sleep(for: .seconds(1))
                    continue
                }
                let start = try await index.position(of: server, .local)
                if try await hasWork(at: clock.now) { return }
                let (next, now) = (WallTime(milliseconds: try await settledRecord()?.nextTry ?? 0), clock.now)
                let wait = next > now ? min(next.since(now).duration, longest) : longest
                try await withThrowingTaskGroup(of: Void.self) { group in
                    let signs = [
                        (FederationSpaces.out, OutboxEntry.template), (FederationSpaces.hosts, HeardRecord.template),
                    ]
                    for (space, template) in signs {
                        group.addTask {
                            let events = try await server.events(matching: template, in: space, after: start)
                            for try await batch in events where batch.events.contains(where: \.kind.makesVisible) {
                                return
                            }
                        }
                    }
                    // This task is the timeout of the wait.
                    group.addTask { try await Task.sleep(for: wait) }
                    defer { group.cancelAll() }
                    try await group.next()
                }
            } catch {
                log.record(error, failingTo: "look for deliveries")
                // Without a cluster, each attempt fails at once.
                await Task.pause(for: .seconds(1))
            }
        }
    }

    // MARK: - Records

    func hostRecords() async throws -> [HostRecord] {
        try await database.readAll(HostRecord.template(), from: FederationSpaces.hosts).compactMap {
            HostRecord($0.tuple.fields)
        }
    }

    package func reachedRecords() async throws -> [ReachedRecord] {
        try await database.readAll(ReachedRecord.template, from: FederationSpaces.hosts).compactMap {
            ReachedRecord($0.tuple.fields)
        }
    }

    func settledRecord() async throws -> SettledRecord? {
        let found = try await server.read(
            SettledRecord.template, from: FederationSpaces.hosts, timeout: .none, consistency: .local)
        return found.tuple.flatMap { SettledRecord($0.tuple.fields) }
    }

    /// Notes that another instance has sent us something. This writes only if the instance was unreachable.
    package func hear(from host: String) async {
        await log.attempt(to: "record that an instance is reachable again") {
            let found = try await server.read(
                HostRecord.template(of: host), from: FederationSpaces.hosts, timeout: .none, consistency: .local)
            guard let record = found.tuple.flatMap({ HostRecord($0.tuple.fields) }), record.failures > 0 else { return }
            let heard = HeardRecord(host: host).fields
            var transaction = BlogTransaction()
            transaction.add(.absent(space: FederationSpaces.hosts, .init(exactly: heard)))
            transaction.add(.write(heard, to: FederationSpaces.hosts, lease: .milliseconds(FederationLimits.day)))
            do {
                try await database.commit(transaction)
            } catch let failure as Failure where failure.code == .statementFailed {
                // The record is there already, and the sender will see it.
            }
        }
    }

    /// Writes the scheduler's records, and extends the claim in the same transaction.
    /// - Returns: false if the claim had expired. Another server may be sending then, so stop at once.
    package func record(_ steps: [Transaction.Step], under claim: Claim) async throws -> Bool {
        try await claim.renew(for: .milliseconds(FederationLimits.senderMilliseconds), steps)
    }

    // MARK: - Unknown actors

    /// The full names in a post whose actors this server does not know yet. There are none for a post that is not
    /// federated: users can write outbox entries about any post, and other instances must not learn whom it mentions.
    package func unknownPeople(in post: TupleID) -> [AccountName] {
        index.read { state in
            guard state.federatedPosts.isSent(post) else { return [] }
            let site = state.federation.site
            return state.federation.handles(mentionedIn: post).filter { name in
                state.federation.account(named: name) == nil && !state.federation.isBlocked(name.text)
                    && name.host.map { site?.owns($0) != true } ?? false
            }
        }
    }

    /// The unknown names in a post, without those that are other names of known people, such as `bea@www.b.example`.
    package func unreachedPeople(in post: TupleID) -> [AccountName] {
        unknownPeople(in: post).filter { name in
            !index.read { $0.federation.actors.names.contains { name.isVariant(of: $0) } }
        }
    }
}
