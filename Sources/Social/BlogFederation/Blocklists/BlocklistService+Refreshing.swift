import BlogIndexing
import BlogJobs
import BlogModel
import BlogStore
import Federation
import InputFiles
import RecordCoding
import StarlingThreads
import TupleJSON
import TupleSpace

/// Applies the downloads of shared blocklists.
extension BlocklistService {
    package enum Download: Sendable {
        case file([UInt8])
        case failure(String)
    }

    private static let lease = Duration.seconds(30)

    /// Refreshes the lists that are due, unless another server is doing that.
    package func refresh(at now: WallTime, _ download: (String) async -> Download) async throws {
        let (known, claim) = (
            try await read(.local), Claim(.blocklistRefresh, of: database)
        )
        guard !known.isSettled || known.all.contains(where: { $0.isDue(at: now) }),
            try await claim.state() == .free, try await claim.take(for: Self.lease)
        else { return }
        let done: Void? = await claim.extended(by: Self.lease) {
            await log.attempt(to: "refresh a blocklist") {
                try await settle()
                try await deleteUnusedParts()
                for list in try await read().all where list.isDue(at: now) {
                    try await apply(await download(list.address), to: list.address)
                }
            }
        }
        // After a failure, the rest of the lease delays the next attempt.
        if done != nil { try await claim.release() }
    }

    private func apply(_ download: Download, to address: String) async throws {
        var lists = try await read()
        guard let position = lists.all.firstIndex(where: { $0.address == address }) else { return }
        var (list, transaction) = (lists.all[position], BlogTransaction())
        list.checked = clock.now
        list.problem = nil
        list.detail = ""
        switch download {
        case .failure(let detail): (list.problem, list.detail) = (.unreachable, detail.clipped(to: 200))
        case .file(let bytes):
            do { try await update(&list, from: bytes, among: lists) } catch let problem as BlocklistSubscription.Problem
            { list.problem = problem }
        }
        if list.applied != lists.all[position].applied {
            lists.isSettled = false
            transaction.add(.auditEntry("update blocklist", AccountName(BlogSpaces.server), list.host))
        }
        lists.all[position] = list
        try await save(lists, transaction)
        try await settle()
    }

    private func update(_ list: inout BlocklistSubscription, from bytes: [UInt8], among lists: BlocklistSubscriptions)
        async throws
    {
        let (source, site) = (list.host, index.read { $0.federation.site })
        let (new, skipped) = try await blocking { () throws(BlocklistSubscription.Problem) in
            try Self.entries(in: bytes, from: source, at: site)
        }
        let (old, plan) = (
            try await entries(of: list.applied), try await plan(lists, replacing: list.address, with: new)
        )
        guard max(new.count, plan.result.all.count) <= FederationLimits.rules else {
            throw BlocklistSubscription.Problem.tooLong
        }
        list.skipped = skipped
        let oldHosts = Set(old.map(\.host))
        // A list that has lost most of its entries may have been cut short.
        let hasShrunk = oldHosts.subtracting(new.map(\.host)).count * 2 > old.count
        // A restore brings back the rules of lists that are newer than the backup, but not their versions.
        let removesOthersRules = plan.changes.contains { $0.new == nil && !oldHosts.contains($0.old?.host ?? "") }
        if list.applied == nil || hasShrunk || removesOthersRules || !plan.people.isEmpty {
            if try await entries(of: list.pending) != new { list.pending = try await store(new) }
        } else {
            if new != old || !plan.changes.isEmpty { list.applied = try await store(new) }
            list.pending = nil
        }
    }

    /// Reads a download more strictly than an import does, because no admin looks at the result.
    private static func entries(in bytes: [UInt8], from source: String, at site: SiteAddress?)
        throws(BlocklistSubscription.Problem) -> (rules: [HostRule], skipped: Int)
    {
        let plain = InputText.plain(bytes)
        let first = plain.first { $0 > 0x20 }
        // Comments in another encoding do no harm. The parsers' errors all mean that the file is unreadable.
        let text = String(decoding: plain, as: UTF8.self)
        guard !plain.contains(0), first != UInt8(ascii: "<"),
            first != UInt8(ascii: "[") || (try? JSONParser.parse(Array(text.utf8))) != nil,
            let list = try? Blocklist(text, default: .block)
        else { throw .unreadable }
        let own = [site?.host, site?.accountDomain].compactMap { $0 }
        let rules = list.rows.compactMap { row -> HostRule? in
            var rule = row.change.applied(to: nil, for: row.host)
            guard !row.host.contains("@"), !own.contains(where: { rule.holds(for: $0) }),
                !HostRule(.accept, row.host).covers(rule)
            else { return nil }
            rule.comment = RemoteText.cut(rule.comment.isEmpty ? source : "\(source): \(rule.comment)", toBytes: 160)
            rule.isListed = true
            return rule
        }
        let leftOut = list.leftOut.reasons.reduce(0) { $0 + $1.count }
        guard !rules.isEmpty, leftOut - list.hiddenNames <= list.rows.count else { throw .unreadable }
        return (rules.sorted { $0.host < $1.host }, leftOut + list.rows.count - rules.count)
    }

    private func store(_ rules: [HostRule]) async throws -> BlocklistSubscription.Version {
        let version = BlocklistSubscription.Version(id: Secret(prefix: "").text, count: rules.count)
        for part in rules.batches(of: 500) {
            let fields = BlocklistSubscription.Version.fields(
                id: .string(version.id), rules: .list(part.map { .list($0.fields) }))
            try await database.submit(BlogTransaction([.write(fields, to: FederationSpaces.hosts)]))
        }
        return version
    }

    /// Deletes the parts that a server left when it stopped. Recent ones may belong to a download in progress.
    private func deleteUnusedParts() async throws {
        let needed = Set(try await read().all.flatMap(\.versions).map(\.id))
        for part in try await database.readAll(
            BlocklistSubscription.Version.layout.template(), from: FederationSpaces.hosts)
        where !needed.contains(BlocklistSubscription.Version.layout.row(part)?[.id].text ?? "")
            && clock.time(of: part.id) + .hours(1) < clock.now
        {
            _ = try await server.take(part.id, from: FederationSpaces.hosts)
        }
    }
}
