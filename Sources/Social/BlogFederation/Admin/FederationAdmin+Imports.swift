import BlogIndexing
import BlogModel
import BlogStore
import Federation
import Localization
import RecordCoding
import StarlingThreads
import TupleSpace

extension FederationAdmin {
    /// How long somebody can look at a list before they apply it.
    private static let importLifetime = TimeSpan.hours(1)

    /// Reads a list of rules, and finds out what it would change. Nothing changes until `applyImport`.
    /// - Parameters:
    ///   - text: the file with plain line ends.
    ///   - kind: the rule for instances about which the list does not say more.
    ///   - isWeakening: whether to apply rules that refuse less than now, too.
    package func prepareImport(
        _ text: String, default kind: HostRule.Kind = .block, isWeakening: Bool = false, by administrator: Administrator
    ) async throws -> RuleImport {
        try administrator.require(.admin)
        guard let setting = try await database.federationSetting(.linearizable)?.setting else {
            throw BlogError(.invalid, "Turn federation on first.")
        }
        let list = try await blocking { () throws(BlogError) in try Blocklist(text, default: kind) }
        var known: [String: HostRule] = [:]
        for stored in try await storedRules() { known[stored.rule.host] = stored.rule }
        var (result, changes) = (RuleImport(), [(new: HostRule, former: HostRule?)]())
        result.leftOut = list.leftOut
        result.leftOut.add(list.unread)
        for row in list.rows {
            let former = known[row.host]
            let rule = self.rule(after: row.change, to: former, for: row.host)
            if setting.site?.owns(row.host) == true {
                result.leftOut.add("Your own site", row.host)
                continue
            } else if let former, !former.isListed || !rule.covers(former) {
                guard !rule.covers(former) || !former.covers(rule) else {
                    result.unchanged += 1
                    continue
                }
                guard rule.covers(former) else {
                    result.weaker.add(row.host)
                    if isWeakening { changes.append((rule, former)) }
                    continue
                }
                result.stricter.add(row.host)
            } else {
                result.new.add(row.host)
            }
            changes.append((rule, former))
        }
        guard !changes.isEmpty else { return result }
        try await checkRoom(for: result.new.count)
        result.people = try await follows(endedBy: changes.map(\.new), HostRules(Array(known.values)))
        let id = Secret(prefix: "").text
        for part in RuleImport.parts(changes, of: id) {
            _ = try await server.write(
                Tuple(part), to: FederationSpaces.rules, lease: Self.importLifetime.milliseconds)
        }
        result.id = id
        return result
    }

    /// The local users who would lose follows by a block of this instance.
    package func follows(endedByBlocking host: String) async throws -> [(name: AccountName, follows: Int)] {
        try await follows(endedBy: [HostRule(.block, Self.name(ofInstance: host))], currentRules())
    }

    private func follows(endedBy new: [HostRule], _ known: HostRules) async throws -> [(
        name: AccountName, follows: Int
    )] {
        var after = known
        for rule in new { after.change(rule, .zero, isPresent: true, upTo: .max) }
        return try await follows(endedBy: after, insteadOf: known)
    }

    /// The local users who follow somebody, or are followed by somebody, whom only the new rules block.
    func follows(endedBy after: HostRules, insteadOf before: HostRules) async throws -> [(
        name: AccountName, follows: Int
    )] {
        let follows = RemoteFollow.layout.template()
        var counts: [AccountName: Int] = [:]
        for stored in try await database.readAll(follows, from: FederationSpaces.people) {
            guard let follow = RemoteFollow(stored.tuple.fields) else { continue }
            let names = [follow.follower, follow.followed].map { AccountName($0) }
            guard let other = names.first(where: \.isRemote), let own = names.first(where: { !$0.isRemote }) else {
                continue
            }
            // An instance's people may have another host in their names. A program without an index knows only the
            // names.
            let host = index.readIfPresent { $0.federation.account(named: other)?.remote?.host }
            let targets = [other.text.lowercased(), host].compactMap { $0 }
            if targets.contains(where: after.blocks), !targets.contains(where: before.blocks) {
                counts[own, default: 0] += 1
            }
        }
        return counts.sorted { ($1.value, $0.key) < ($0.value, $1.key) }.map { (name: $0.key, follows: $0.value) }
    }

    /// Puts a list of rules into force that `prepareImport` has read.
    package func applyImport(_ id: String, by administrator: Administrator) async throws {
        let parts = try await server.readAllPages(RuleImport.template(ofPartsOf: id), from: FederationSpaces.rules)
        guard RuleImport.partLayout.row(parts.first)?[.count].unsigned == UInt64(parts.count) else {
            throw Self.isTooLate
        }
        for part in parts {
            // The list must be complete until it is in force.
            let lease = Timeout.milliseconds(FederationLimits.personMilliseconds)
            guard try await server.renew(part.id, in: FederationSpaces.rules, lease: lease).isPresent else {
                throw Self.isTooLate
            }
        }
        let confirmed = RuleImport.template(ofConfirmed: id)
        let count = parts.reduce(0) { $0 + RuleImport.rules(inPart: $1.tuple.fields).count }
        let steps: [Transaction.Step] = [
            .takeIfAny(space: FederationSpaces.rules, .init(confirmed)),
            .write(RuleImport.confirmed(id), to: FederationSpaces.rules),
            .auditEntry("federation", administrator.name, "\(count)", "import"),
        ]
        try await database.commit(BlogTransaction(by: administrator, atLeast: .admin, steps))
        try await finishImport(id)
    }

    private static let isTooLate = BlogError(
        .notFound, "This list was applied already, or you looked at it for more than an hour. Choose the file again.")

    /// Puts the rest of a confirmed list into force. Several servers may do this at once.
    func finishImport(_ id: String) async throws {
        let template = RuleImport.template(ofPartsOf: id)
        while let part = try await server.read(
            template, from: FederationSpaces.rules, timeout: .none, consistency: .linearizable
        ).tuple {
            guard let exact = RuleImport.partLayout.row(part)?.template(ignoring: .rules) else { return }
            let steps = RuleImport.rules(inPart: part.tuple.fields).flatMap { rule -> [Transaction.Step] in
                [
                    .takeIfAny(space: FederationSpaces.rules, .init(HostRule.template(for: rule.host))),
                    .write(rule.fields, to: FederationSpaces.rules),
                ]
            }
            // Nothing happens if another server was first.
            try await database.commitIfMatched(
                BlogTransaction(if: .take(space: FederationSpaces.rules, .init(exact)), steps))
        }
        let confirmed = RuleImport.template(ofConfirmed: id)
        try await database.commit(BlogTransaction([.takeIfAny(space: FederationSpaces.rules, .init(confirmed))]))
    }
}
