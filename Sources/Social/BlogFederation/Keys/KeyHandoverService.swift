import BlogActions
import BlogIndexing
import BlogJobs
import BlogModel
import BlogStore
import Federation
import RecordCoding
import TupleSpace

/// Stores which instances have taken the site's new key. `FederationHTTP` makes the requests.
package struct KeyHandoverService: BlogService {
    package let database: BlogDatabase

    private static let space = FederationSpaces.hosts
    private static let inboxesPerBatch = 3

    package init(database: BlogDatabase) { self.database = database }

    /// The work of announcing the key for the whole cluster.
    package var claim: Claim { Claim(.keyAnnouncer, of: database) }

    // MARK: - Actors and inboxes

    /// The ids of all local actors, ascending.
    package var actors: [TupleID] { [KeyHandover.instanceActor] + index.read { $0.accounts.all.map(\.id) }.sorted() }

    /// - Returns: nil if the account was deleted.
    package func account(_ actor: TupleID) -> Account? {
        index.read { state in state.accounts.key(forID: actor).flatMap { state.accounts[$0] } }
    }

    /// The id among `actors` for an ActivityPub id; nil if the account was deleted.
    package func actor(_ uri: String, at site: SiteAddress) -> TupleID? {
        guard case .person(let name)? = site.target(of: uri) else { return KeyHandover.instanceActor }
        return index.read { $0.accounts[AccountName(name).key]?.id }
    }

    /// Some inboxes of an instance. They differ from call to call, because the owner of one may be gone, or block the sender.
    package func inboxes(at host: String) -> [String] {
        index.read { state in
            state.federation.actors.inboxes.groups(at: host).shuffled().prefix(Self.inboxesPerBatch)
                .compactMap { $0.first.flatMap { state.federation.actors[$0] } }.map { $0.sharedInbox ?? $0.inbox }
                .filter { !state.federation.isBlocked(RemotePerson.host(of: $0)) }
        }
    }

    // MARK: - Reading

    private func records(_ template: Template) async throws -> [KeyHandover] {
        try await database.readAll(template, from: Self.space).compactMap { KeyHandover($0.tuple.fields) }
    }

    package func record(of host: String, key: TupleID) async throws -> KeyHandover? {
        try await records(KeyHandover.template(of: host, key: key)).first
    }

    package func unfinished(key: TupleID) async throws -> [KeyHandover] {
        var found: [KeyHandover] = []
        for state in KeyHandover.State.allCases where state != .done {
            found += try await records(KeyHandover.template(key: key, state: state))
        }
        return found
    }

    /// The instances that were known before the key, and have no record for it yet. An instance needs no follower to
    /// have stored an actor, so all of them count.
    package func unlistedHosts(key: TupleID) async throws -> [String] {
        let known = index.read { $0.federation.actors.all.compactMap { $0.tuple < key ? $0.account.remote?.id : nil } }
        let stored = try await records(KeyHandover.template())
        return Set(known.map { RemotePerson.host(of: $0) } + stored.map(\.host))
            .subtracting(stored.filter { $0.key >= key }.map(\.host)).sorted()
    }

    /// The instances that may still trust a former key, by name. It needs no index.
    func overview() async throws -> [KeyHandover] {
        guard try await !database.readAll(FormerFederationKey.layout.template(), from: BlogSpaces.settings).isEmpty,
            let key = try await database.readAll(FederationService.keyTemplate, from: BlogSpaces.settings).first?.id
        else { return [] }
        let listed = try await records(KeyHandover.template(key: key))
        guard listed.isEmpty else { return listed.filter { $0.state != .done }.sorted { $0.host < $1.host } }
        // No server has begun, for example because federation is off.
        var hosts: Set<String> = []
        try await database.forEach(RemotePerson.template(), in: FederationSpaces.people) { stored in
            if stored.id < key, let person = RemotePerson(stored.tuple.fields) { hosts.insert(person.host) }
        }
        return hosts.sorted().map { KeyHandover(host: $0, key: key) }
    }

    // MARK: - Writing

    /// Begins the handover for these instances, in place of that of an earlier key.
    package func list(_ hosts: [String], key: TupleID) async throws {
        for batch in hosts.batches(of: BlogDatabase.tuplesAtOnce) {
            var transaction = BlogTransaction()
            for host in batch {
                transaction.add(.takeIfAny(space: Self.space, .init(KeyHandover.template(of: host))))
                transaction.add(.write(KeyHandover(host: host, key: key).fields, to: Self.space))
            }
            try await database.commit(transaction)
        }
    }

    /// Does nothing if somebody else has changed the record. At worst, a batch is then sent again.
    package func change(_ record: KeyHandover, _ change: (inout KeyHandover) -> Void) async throws {
        var changed = record
        change(&changed)
        guard changed != record else { return }
        var transaction = BlogTransaction()
        transaction.replace(Template(exactly: record.fields), in: Self.space, with: changed.fields)
        try await database.commitUnlessChanged(transaction)
    }

    /// Notes that an instance has refused an actor's new key, and accepted a former one.
    package func noteFormerKey(of actor: TupleID, at host: String, key: TupleID) async throws {
        if let record = try await record(of: host, key: key) {
            return try await change(record) { $0.reopen(for: actor) }
        }
        let count = try await server.count(KeyHandover.template(), in: Self.space, consistency: .local).count
        guard count < FederationLimits.hosts else { return }
        try await database.commitUnlessChanged(
            BlogTransaction([
                .absent(space: Self.space, .init(KeyHandover.template(of: host))),
                .write(KeyHandover(host: host, key: key).fields, to: Self.space),
            ]))
    }

    /// Ends the pause before an instance's next batch.
    package func tryNow(_ host: String) async throws {
        for record in try await records(KeyHandover.template(of: host)) { try await change(record) { $0.nextTry = 0 } }
    }
}
