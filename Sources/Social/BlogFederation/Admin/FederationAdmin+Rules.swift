import BlogActions
import BlogIndexing
import BlogModel
import BlogStore
import BlogText
import Federation
import Localization
import Synchronization
import TupleSpace

/// Rules for other instances, and for single remote actors.
extension FederationAdmin {
    /// Adds or replaces the rule for an instance. If it blocks, that instance's actors are hidden, with everything
    /// that they did here.
    ///
    /// Moderators may make rules for single people, and may block and limit instances.
    package func set(_ rule: HostRule, by user: SignedInUser) async throws {
        var change = RuleChange(rule.kind, comment: rule.comment)
        change.refusesPictures = rule.refusesPictures
        change.refusesReports = rule.refusesReports
        try await self.change(rule.host, change, by: .user(user))
    }

    package func set(_ rule: HostRule, byOperator name: AccountName) async throws {
        try await change(rule.host, RuleChange(rule.kind, comment: rule.comment), by: .operator(name))
    }

    /// The present rule that a new one for this instance would replace or weaken; nil if there is none.
    package func rule(inTheWayOf change: RuleChange, for host: String) async throws -> StoredRule? {
        let host = try await checked(host)
        if let own = try await rule(for: host) { return own }
        let new = change.applied(to: nil, for: host)
        return try await currentRules().all.first { $0.rule.holds(for: host) && !new.covers($0.rule) }
    }

    /// For an admin who adds a rule, and may not know that the instance has one.
    /// - Throws: `conflict` if the change would weaken that rule.
    package func refuseWeakening(_ host: String, by change: RuleChange) async throws {
        let host = try await checked(host)
        guard let former = try await rule(for: host)?.rule, !change.applied(to: former, for: host).covers(former),
            [.block, .limit].contains(former.kind)
        else { return }
        throw BlogError(.conflict, "Weaker than now, so these rules stay as they are: \(host)")
    }

    /// Changes the given parts of an instance's rule, and keeps the rest.
    /// - Parameter host: as people type or paste it.
    /// - Returns: the new rule. It keeps its id.
    @discardableResult
    package func change(
        _ host: String, _ change: RuleChange, by administrator: Administrator
    ) async throws -> StoredRule {
        let host = try await checked(host)
        var change = change
        change.comment = try change.comment.map { (text) throws(BlogError) in
            try RuleChange.plain(comment: text, isCut: false)
        }
        change.publicComment = try change.publicComment.map { (text) throws(BlogError) in
            try RuleChange.plain(comment: text, isCut: false)
        }
        let rule = try await write(change, for: host, by: administrator)
        if rule.rule.kind == .block, case .user = administrator {
            // The maintenance does this within a second anyway.
            await log.attempt(to: "apply a block") { try await settleSuspensions() }
        }
        return rule
    }

    func rule(after change: RuleChange, to former: HostRule?, for host: String) -> HostRule {
        var rule = change.applied(to: former, for: host)
        rule.remember(former)
        return rule
    }

    private func write(
        _ change: RuleChange, for host: String, by administrator: Administrator
    ) async throws -> StoredRule {
        for _ in 0..<8 {
            let former = try await rule(for: host)
            if former == nil { try await checkRoom(for: 1) }
            let rule = self.rule(after: change, to: former?.rule, for: host)
            if let former, former.rule == rule { return former }
            let role = try await overrulesList(rule) ? Account.Role.admin : Self.role(toChange: former?.rule, to: rule)
            var transaction = try BlogTransaction(by: administrator, atLeast: role)
            if let former {
                transaction.replace(
                    Template(exactly: former.rule.fields), in: FederationSpaces.rules, with: rule.fields)
            } else {
                transaction.add(.absent(space: FederationSpaces.rules, .init(HostRule.template(for: host))))
                transaction.add(.write(rule.fields, to: FederationSpaces.rules))
            }
            transaction.add(.auditEntry("federation", administrator.name, host, rule.kind.rawValue))
            do {
                try await database.commit(transaction)
            } catch let failure as Failure where failure.code == .statementFailed {
                // Somebody else changed the rule.
                continue
            }
            if let new = try await self.rule(for: host) { return new }
        }
        throw BlogError.justChanged
    }

    /// Ends a block or limit, and keeps the other restrictions of its target. Every way of taking one back must use this, and not `removeRule`.
    /// - Returns: false if the target has no rule of this kind.
    @discardableResult
    package func lift(_ kind: HostRule.Kind, for host: String, by administrator: Administrator) async throws -> Bool {
        guard let former = try await rule(for: Self.target(host))?.rule, former.kind == kind else { return false }
        guard let rest = former.lifted, !former.isListed else {
            try await removeRule(for: host, by: administrator)
            return true
        }
        let role = try await overrulesList(rest) ? Account.Role.admin : Self.role(toChange: former, to: rest)
        var transaction = try BlogTransaction(by: administrator, atLeast: role)
        transaction.replace(Template(exactly: former.fields), in: FederationSpaces.rules, with: rest.fields)
        transaction.add(.auditEntry("federation", administrator.name, former.host, rest.kind.rawValue))
        do {
            try await database.commit(transaction)
        } catch let failure as Failure where failure.code == .statementFailed { throw BlogError.justChanged }
        return true
    }

    /// Earlier rules may have names that are refused today.
    private static func target(_ text: String) -> String { (try? InstanceName.read(text)) ?? text.trimmed.lowercased() }

    package func removeRule(for host: String, by user: SignedInUser) async throws {
        try await removeRule(for: host, by: .user(user))
    }

    package func removeRule(for host: String, byOperator name: AccountName) async throws {
        try await removeRule(for: host, by: .operator(name))
    }

    package func removeRule(for host: String, by administrator: Administrator) async throws {
        let host = Self.target(host)
        let former = try await rule(for: host)?.rule
        guard former?.isListed != true else {
            throw BlogError(
                .invalid,
                "This rule comes from a shared blocklist. An admin can change the rule, or unsubscribe from the list.")
        }
        let steps: [Transaction.Step] = [
            .takeIfAny(space: FederationSpaces.rules, .init(HostRule.template(for: host))),
            .auditEntry("federation", administrator.name, host.clipped(to: 255), "unblock"),
        ]
        try await database.commit(
            BlogTransaction(by: administrator, atLeast: Self.role(toChange: former, to: nil), steps))
    }

    /// Blocks a remote user, as moderators suspend local users, or ends that.
    package func suspend(
        _ name: AccountName, _ isSuspended: Bool, reason: String, by user: SignedInUser
    ) async throws {
        let handle = federation.person(name)?.handle ?? name.text
        if isSuspended {
            try await change(handle, RuleChange(.block, comment: reason), by: .user(user))
        } else {
            try await lift(.block, for: handle, by: .user(user))
        }
    }

    // MARK: - Checks

    /// Only admins decide about the allow list, and about exceptions from other rules and from shared blocklists.
    private static func role(toChange old: HostRule?, to new: HostRule?) -> Account.Role {
        let needsAdmin = [old, new].compactMap { $0 }.contains {
            !$0.host.contains("@") && [.allow, .accept].contains($0.kind)
        }
        return needsAdmin || old?.isListed == true && new?.kind != .block ? .admin : .moderator
    }

    /// Whether a rule would weaken a shared blocklist, also for a domain above or below its own. A listed block that
    /// becomes the site's own counts, too, because a moderator could then remove it.
    private func overrulesList(_ new: HostRule) async throws -> Bool {
        guard !new.host.contains("@") else { return false }
        let rules = try await currentRules()
        if let old = rules[new.host]?.rule, old.isListed, old.kind == .block { return true }
        return rules.all.lazy.map(\.rule).contains {
            $0.isListed && !new.covers($0) && ($0.holds(for: new.host) || new.holds(for: $0.host))
        }
    }

    /// The rule for exactly this instance or person, as the cluster has it.
    package func rule(for host: String) async throws -> StoredRule? {
        let found = try await server.read(
            HostRule.template(for: host), from: FederationSpaces.rules, timeout: .none, consistency: .linearizable)
        return found.tuple.flatMap { stored in HostRule(stored.tuple.fields).map { .init(id: stored.id, rule: $0) } }
    }

    static func name(ofInstance text: String) throws(BlogError) -> String {
        do throws(InstanceName.Problem) { return try InstanceName.read(text) } catch {
            throw BlogError(.invalid, "Enter the name of an instance, such as b.example.")
        }
    }

    private func checked(_ text: String) async throws -> String {
        let host = try Self.name(ofInstance: text)
        guard let setting = try await database.federationSetting(.linearizable)?.setting else {
            throw BlogError(.invalid, "Turn federation on first.")
        }
        if setting.site?.owns(host) == true { throw BlogError(.invalid, "This is your own site.") }
        return host
    }

    /// - Throws: `tooMany` if so many new rules would exceed the limit.
    func checkRoom(for new: Int) async throws {
        let found = try await server.count(HostRule.anyRule, in: FederationSpaces.rules, consistency: .local)
        let count = Int(clamping: found.count)
        guard count + new > FederationLimits.rules else { return }
        guard new > 1 else {
            throw BlogError(.tooMany, "There are already \(FederationLimits.rules) rules, the most that there can be.")
        }
        throw BlogError(
            .tooMany, "There can be \(FederationLimits.rules) rules. There are \(count), and this would add \(new).")
    }

}

// MARK: - Lists

/// A page of the list of rules.
package struct RuleList: Sendable {
    package var rules: [StoredRule] = []
    /// The number of rules that were sought.
    package var count = 0
    /// The last instance on this page, if there is a next one.
    package var next: String?
}

extension FederationAdmin {
    /// The rules in alphabetical order, as this server knows them.
    /// - Parameters:
    ///   - text: a part of the instance's name or of the comment.
    ///   - last: the last instance on the page before.
    package func rules(like text: String = "", after last: String = "", limit: Int) -> RuleList {
        let text = text.trimmed.lowercased()
        let all = sortedRules()
        let found =
            text.isEmpty
            ? all : all.filter { $0.rule.host.contains(text) || $0.rule.comment.lowercased().contains(text) }
        let start = last.isEmpty ? 0 : found.firstIndex { $0.rule.host > last } ?? found.count
        let page = found[start...].prefix(limit)
        return RuleList(
            rules: Array(page), count: found.count, next: page.endIndex < found.count ? page.last?.rule.host : nil)
    }

    /// Sorts the rules only after a change, and not while others wait for the index.
    private func sortedRules() -> [StoredRule] {
        let rules = index.read { $0.federation.rulesInForce }
        if let known = cachedRules.withLock({ $0 }), known.version == rules.version { return known.rules }
        let sorted = rules.all.sorted { $0.rule.host < $1.rule.host }
        cachedRules.withLock { $0 = (rules.version, sorted) }
        return sorted
    }

    /// All rules in alphabetical order, as the cluster has them. The program need not have an index.
    package func storedRules() async throws -> [StoredRule] {
        try await database.readAll(HostRule.anyRule, from: FederationSpaces.rules).compactMap { stored in
            HostRule(stored.tuple.fields).map { .init(id: stored.id, rule: $0) }
        }.sorted { $0.rule.host < $1.rule.host }
    }

    /// The rules from the index, or from the cluster if the program has no index.
    func currentRules() async throws -> HostRules {
        index.isServing ? index.read(\.federation.rules) : HostRules(try await storedRules().map(\.rule))
    }

    /// The rules for instances that everybody may know, if an admin has published them; nil otherwise. Comments are
    /// only for admins.
    package var publishedRules: [HostRule]? {
        guard federation.setting?.publishesRules ?? false else { return nil }
        return sortedRules().compactMap { stored in
            guard !stored.rule.host.contains("@"), [.block, .limit].contains(stored.rule.kind) else { return nil }
            var rule = HostRule(stored.rule.kind, stored.rule.host)
            (rule.publicComment, rule.isObfuscated) = (stored.rule.publicComment, stored.rule.isObfuscated)
            return rule
        }
    }
}
