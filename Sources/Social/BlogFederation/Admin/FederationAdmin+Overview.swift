import BlogActions
import BlogModel
import BlogStore
import Federation
import Localization
import RecordCoding
import Synchronization
import TupleSpace

extension FederationAdmin {
    /// The instances and users for whom the most remote posts stay for good, as of this server's last sweep.
    package var quotaHolders: [(name: String, bytes: Int)] { federation.memory.quotaHolders.withLock { $0 } }

    /// The state of federation, read from the cluster. The program need not have an index.
    /// - Parameter servers: the names of the cluster's members, if the caller knows them: see `turnOn`.
    /// - Parameter cluster: the id of the cluster. A server knows it by itself.
    package func overview(among servers: [String]? = nil, in cluster: String? = nil) async throws -> FederationOverview
    {
        var overview = FederationOverview()
        overview.setting = try await database.federationSetting(.linearizable)?.setting
        (overview.address, overview.problems) = try await problems(overview.setting, among: servers)
        if let setting = overview.setting, setting.state == .on {
            let endpoint = await federation.endpoint()
            // The stored addresses may be those of the servers before a restore.
            if let endpoint, endpoint.address == nil, overview.problems.isEmpty {
                overview.problems.append(.noAddress)
            }
            if let own = cluster ?? endpoint?.cluster, setting.isCopy(in: own) { overview.problems.append(.copy) }
            if overview.problems.isEmpty, let domain = setting.accountDomain, try await lacksRedirect() {
                overview.problems.append(.noRedirect(from: domain, to: setting.address))
            }
        }
        guard overview.setting != nil else { return overview }
        let follows = RemoteFollow.layout.template()
        overview.followers = try await database.readAll(follows, from: FederationSpaces.people)
            .count { RemoteFollow.layout.row($0)?[.followed].name?.isRemote == false }
        let hosts = try await outbox.hostRecords()
        overview.silent = hosts.filter { $0.silentSince > 0 }.sorted {
            ($0.silentSince, $0.host) < ($1.silentSince, $1.host)
        }
        overview.waiting = try await pendingEntries(overview.silent)
        overview.late = Int(
            clamping: try await server.count(LateRecord.template, in: FederationSpaces.hosts, consistency: .local).count
        )
        overview.oldKey = try await KeyHandoverService(database: database).overview()
        overview.refused = try await refusals()
        overview.rules = Int(
            clamping: try await server.count(HostRule.anyRule, in: FederationSpaces.rules, consistency: .local).count)
        return overview
    }

    private static let missingRedirect = MissingRedirect.layout.fields()

    private func lacksRedirect() async throws -> Bool {
        try await !database.readAll(Template(exactly: Self.missingRedirect), from: FederationSpaces.hosts).isEmpty
    }

    /// Records whether WebFinger at the account domain leads to this site. Only a change is written.
    package func noteRedirect(works: Bool) async throws {
        guard try await lacksRedirect() == works else { return }
        var transaction = BlogTransaction([
            .takeIfAny(space: FederationSpaces.hosts, .init(exactly: Self.missingRedirect))
        ])
        if !works { transaction.add(.write(Self.missingRedirect, to: FederationSpaces.hosts)) }
        try await database.commit(transaction)
    }

    /// The refusals of the last week, the latest first.
    package func refusals() async throws -> [RefusalRecord] {
        try await database.readAll(RefusalRecord.template(), from: FederationSpaces.hosts)
            .compactMap { RefusalRecord($0.tuple.fields) }.sorted { ($1.latest, $0.host) < ($0.latest, $1.host) }
    }

    /// Makes the sender retry an unreachable instance at once, as if that instance had sent something.
    package func tryNow(_ host: String, by administrator: Administrator) async throws {
        if case .user(let user) = administrator { guard user.role == .admin else { throw BlogError.needs(.admin) } }
        await outbox.hear(from: host)
        try await KeyHandoverService(database: database).tryNow(host)
    }

    /// The reason why an instance may still have the old key.
    package static func sentence(forOldKey handover: KeyHandover) -> Phrase {
        switch handover.state {
        case .waiting, .done: Phrase("It gets the new key account by account, while federation is on.")
        case .unreachable: Phrase("It cannot be reached. This site keeps trying.")
        case .refused: Phrase("It refuses the new key. Ask its admin to expire the keys of this site.")
        case .blocked: Phrase("Your rules do not let it in.")
        }
    }

    /// The reason in a `RefusalRecord`.
    package static func sentence(forRefusal reason: String) -> Phrase {
        switch reason {
        case "signature": Phrase("A request from there had no valid signature.")
        case "blocked": Phrase("Your rules do not let it in.")
        case "malformed": Phrase("A request from there could not be read.")
        case "flood": Phrase("It sent too much in a short time.")
        case "silence": Phrase("It did not answer when this site asked who sent something.")
        case "rejected": Phrase("It refused something that this site sent.")
        case "quota":
            Phrase("The quota for keeping remote posts is full, so these expire. Add memory, or block the sender.")
        case "approvals":
            Phrase("Its quotes and replies have filled an author’s quota of approvals. Block it if they are spam.")
        default: Phrase(verbatim: reason)
        }
    }

    /// The overview stops counting activities at this number.
    package static let countedEntries = 10_000

    /// The number of activities that the sender has not looked at yet, or that an unreachable instance still has to
    /// receive.
    private func pendingEntries(_ silent: [HostRecord]) async throws -> Int {
        let settled = try await outbox.settledRecord()?.entry ?? .zero
        let sent = silent.map(\.sent).min().map { min($0, settled) } ?? settled
        var pages = PageReader(
            OutboxEntry.template, from: FederationSpaces.out, of: server,
            first: Page(limit: Limits.pageTuples, after: sent), consistency: .local)
        var count = 0
        while count < Self.countedEntries, let tuples = try await pages.next() {
            count += tuples.count { OutboxEntry($0) != nil }
        }
        return count
    }

}
