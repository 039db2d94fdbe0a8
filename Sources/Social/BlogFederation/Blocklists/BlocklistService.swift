import BlogModel
import BlogStore
import BlogText
import Federation
import Localization
import TupleSpace

/// Subscriptions to shared blocklists. Only servers download them, so commands need neither an index nor a network.
package struct BlocklistService: BlogService {
    package let database: BlogDatabase
    let federationAdmin: FederationAdmin

    package init(database: BlogDatabase, federationAdmin: FederationAdmin) {
        self.database = database
        self.federationAdmin = federationAdmin
    }

    package func subscriptions(_ consistency: Consistency = .local) async throws -> [BlocklistSubscription] {
        try await read(consistency).all
    }

    /// Subscribes to a list, or asks for a new download. A new list has no effect until `accept`.
    package func request(_ address: String, by administrator: Administrator) async throws {
        try administrator.require(.admin)
        guard try await database.federationSetting(.linearizable)?.setting.state == .on else {
            throw BlogError(.invalid, "Turn federation on first.")
        }
        let list = BlocklistSubscription(address: address.trimmed)
        guard !list.host.isEmpty, !list.host.contains("@"), list.address.utf8.count <= FederationLimits.addressBytes
        else {
            throw BlogError(.invalid, "Enter the address of a list, such as https://lists.example/blocklist.csv.")
        }
        var lists = try await read()
        if !lists.all.contains(where: { $0.address == list.address }) { lists.all.append(list) }
        guard lists.all.count <= BlogLimits.blocklists else {
            throw BlogError(.invalid, "A site can subscribe to \(BlogLimits.blocklists) blocklists. Remove one first.")
        }
        lists.all[try lists.position(of: address)].checked = .epoch
        try await save(lists, BlogTransaction(by: administrator, atLeast: .admin))
    }

    /// Waits until a server has downloaded a requested list, or the time is over.
    package func downloaded(_ address: String, within timeout: Duration) async throws -> BlocklistSubscription {
        let end = ContinuousClock.now + timeout
        while true {
            let lists = try await read()
            let list = lists.all[try lists.position(of: address)]
            if list.checked > .epoch && lists.isSettled || ContinuousClock.now > end { return list }
            try await Task.sleep(for: .milliseconds(200))
        }
    }

    /// The effects of the version that waits; nil if none does.
    package func preview(_ list: BlocklistSubscription) async throws -> BlocklistPlan? {
        guard let pending = list.pending else { return nil }
        return try await plan(read(.local), replacing: list.address, with: entries(of: pending))
    }

    /// - Parameter version: the id of the version whose preview the admin saw.
    package func accept(_ address: String, version: String, by administrator: Administrator) async throws {
        try administrator.require(.admin)
        var lists = try await read()
        let position = try lists.position(of: address)
        let list = lists.all[position]
        guard list.pending?.id == version, let plan = try await preview(list) else { throw BlogError.justChanged }
        try await federationAdmin.checkRoom(
            for: plan.changes.count { $0.old == nil } - plan.changes.count { $0.new == nil })
        lists.all[position].applied = list.pending
        lists.all[position].pending = nil
        lists.isSettled = false
        try await save(
            lists,
            BlogTransaction(
                by: administrator, atLeast: .admin, [.auditEntry("blocklist", administrator.name, list.host)]))
        try await settle()
    }

    /// Removes the rules that only this list has asked for.
    package func unsubscribe(_ address: String, by administrator: Administrator) async throws {
        try administrator.require(.admin)
        var lists = try await read()
        let list = lists.all.remove(at: try lists.position(of: address))
        // After a restore, even a list without an applied version may have rules.
        lists.isSettled = false
        try await save(
            lists,
            BlogTransaction(
                by: administrator, atLeast: .admin, [.auditEntry("remove blocklist", administrator.name, list.host)]))
        try await settle()
    }

    /// Makes the rules agree with the lists. Several servers may do this at once, and any can finish it.
    package func settle() async throws {
        guard try await !read(.local).isSettled else { return }
        for _ in 0..<8 {
            var lists = try await read()
            guard !lists.isSettled, let stored = lists.stored else { return }
            let isCurrent = Transaction.Step.read(space: FederationSpaces.hosts, .init(exactly: stored))
            lists.isSettled = true
            do {
                for steps in try await plan(lists).batches {
                    try await database.commit(BlogTransaction([isCurrent] + steps))
                }
                try await database.commit(BlogTransaction(lists.steps))
                return
            } catch let failure as Failure where failure.code == .statementFailed {
                // Another server is doing the same work, or an admin has changed a rule or a list.
                try await Task.sleep(for: .milliseconds(500))
            }
        }
    }

    // MARK: - Tuples

    func read(_ consistency: Consistency = .linearizable) async throws -> BlocklistSubscriptions {
        let found = try await server.read(
            BlocklistSubscriptions.template, from: FederationSpaces.hosts, timeout: .none, consistency: consistency)
        return BlocklistSubscriptions(found.tuple?.tuple.fields)
    }

    /// Stores the subscriptions, and deletes the versions that they no longer name.
    func save(_ lists: BlocklistSubscriptions, _ transaction: BlogTransaction) async throws {
        var transaction = transaction
        transaction.add(contentsOf: lists.steps)
        do { try await database.commit(transaction) } catch let failure as Failure
            where failure.code == .statementFailed
        {
            throw BlogError.justChanged
        }
        let needed = lists.all.flatMap(\.versions)
        for version in BlocklistSubscriptions(lists.stored).all.flatMap(\.versions) where !needed.contains(version) {
            try await database.takeAll(version.template, FederationSpaces.hosts)
        }
    }

    func entries(of version: BlocklistSubscription.Version?) async throws -> [HostRule] {
        guard let version else { return [] }
        let rules = try await database.readAll(version.template, from: FederationSpaces.hosts).flatMap {
            RuleImport.rules(inPart: $0.tuple.fields)
        }
        // The version is incomplete if another server has just replaced it.
        guard rules.count == version.count else { throw BlogError.justChanged }
        return rules
    }

    func plan(_ lists: BlocklistSubscriptions, replacing address: String? = nil, with new: [HostRule] = []) async throws
        -> BlocklistPlan
    {
        var all: [HostRule] = []
        for list in lists.all { all += list.address == address ? new : try await entries(of: list.applied) }
        let rules = HostRules(try await federationAdmin.storedRules().map(\.rule))
        var plan = BlocklistPlan(all, beside: rules)
        plan.people = try await federationAdmin.follows(endedBy: plan.result, insteadOf: rules)
        return plan
    }
}
