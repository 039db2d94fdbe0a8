import BlogActions
import BlogIndexing
import BlogModel
import BlogStore
import Federation
import Localization
import TupleSpace

/// Keeps the rules against spam, and acts on many accounts or posts at once. Commands can use it without an index.
package struct SpamService: BlogService {
    package let database: BlogDatabase
    let posts: PostService
    let decisions: DecisionService
    let federationAdmin: FederationAdmin

    package init(
        database: BlogDatabase, posts: PostService, decisions: DecisionService, federationAdmin: FederationAdmin
    ) {
        self.database = database
        self.posts = posts
        self.decisions = decisions
        self.federationAdmin = federationAdmin
    }

    // MARK: - Rules

    package func rules() async throws -> SpamRules { try await storedRules().flatMap { SpamRules($0) } ?? SpamRules() }

    private func storedRules() async throws -> [Value]? {
        try await server.read(SpamRules.template, from: BlogSpaces.settings, timeout: .none, consistency: .linearizable)
            .tuple?.tuple.fields
    }

    /// - Parameter version: the version that the admin saw; nil if the change fits any rules.
    @discardableResult
    package func changeRules(
        from version: Int? = nil, by administrator: Administrator, _ body: (inout SpamRules) throws -> Void
    ) async throws -> SpamRules {
        var transaction = try BlogTransaction(by: administrator, atLeast: .admin)
        let (space, stored) = (BlogSpaces.settings, try await storedRules())
        let old = stored.flatMap { SpamRules($0) } ?? SpamRules()
        var new = old
        try body(&new)
        new = try new.checked()
        guard new != old else { return old }
        guard version ?? old.version == old.version else { throw BlogError.justChanged }
        new.version += 1
        if old.hold == .off { new.holdsSince = clock.now }
        transaction.add(
            stored.map { .take(space: space, .init(exactly: $0)) } ?? .absent(space: space, .init(SpamRules.template)))
        transaction.add(contentsOf: [.write(new.fields, to: space), .auditEntry("spam rules", administrator.name, "")])
        do { try await database.commit(transaction) } catch let failure as Failure
            where failure.code == .statementFailed
        {
            throw BlogError.justChanged
        }
        return new
    }

    /// The newest first.
    package func refusedPosts() async throws -> [RefusedPost] {
        try await database.readAll(RefusedPost.template(), from: BlogSpaces.settings).reversed().compactMap(
            RefusedPost.init)
    }

    // MARK: - Selections

    package enum Action: String, Sendable, CaseIterable { case suspend, restore, release }

    /// The result of an action on a selection. An item that fails does not stop the others.
    package struct Outcome: Sendable {
        package var done = 0
        package var failures: [(item: String, problem: BlogError)] = []
    }

    /// - Parameter names: the keys of local and remote accounts.
    package func perform(
        _ action: Action, on names: [AccountName], reason: String = "", by administrator: Administrator
    ) async throws -> Outcome {
        try await forEach(of: names, by: administrator) { name in
            guard let account = try await account(name) else { throw BlogError.noAccount }
            switch action {
            case .release: try await release(account.name, by: administrator)
            case .suspend: try await suspend(account, reason: reason, by: administrator)
            case .restore: try await restore(account, by: administrator)
            }
        }
    }

    /// The number of local users who follow one of these remote accounts, or are followed by one.
    package func membersLinked(to names: [AccountName]) -> Int {
        index.read { state in
            var members: Set<AccountName> = []
            for name in names where name.isRemote {
                members.formUnion(state.federation.follows.users(followedBy: name))
                members.formUnion(state.followers.names(of: name))
            }
            return members.count
        }
    }

    package func delete(_ ids: [TupleID], by user: SignedInUser) async throws -> Outcome {
        try await forEach(of: ids, by: .user(user)) { try await posts.delete($0, as: user) }
    }

    private func forEach<Item: Hashable & Comparable>(
        of items: [Item], by administrator: Administrator, _ body: (Item) async throws -> Void
    ) async throws -> Outcome {
        try administrator.require(.moderator)
        guard (1...BlogLimits.selection).contains(items.count) else {
            throw BlogError(.invalid, "Select between 1 and \(BlogLimits.selection) entries first.")
        }
        var outcome = Outcome()
        for item in Set(items).sorted() {
            do {
                try await body(item)
                outcome.done += 1
            } catch let problem as BlogError where problem.kind != .signedOut {
                outcome.failures.append(("\(item)", problem))
            }
        }
        return outcome
    }

    private func suspend(_ account: Account, reason: String, by administrator: Administrator) async throws {
        guard account.role == .user else {
            throw BlogError(.notAllowed, "Suspend moderators and admins one at a time, under “People”.")
        }
        // `DecisionService` finds remote accounts in the index, which commands lack.
        if account.remote != nil, case .operator = administrator {
            try await federationAdmin.change(
                account.handle.text, RuleChange(.block, comment: reason), by: administrator)
        } else {
            try await decisions.decide(
                Measure(.suspension, text: reason), about: account.name, by: administrator, resolvingReports: true)
        }
    }

    private func restore(_ account: Account, by administrator: Administrator) async throws {
        if let person = account.remote {
            guard try await federationAdmin.lift(.block, for: person.handle, by: administrator) else {
                throw BlogError(.invalid, "This account has no suspension of its own. Unblock its instance.")
            }
        } else {
            try await decisions.lift(.suspension, of: account.name, by: administrator)
        }
    }

    /// The stored account with this key. Rules do not hide its profile.
    func account(_ name: AccountName) async throws -> Account? {
        guard name.isRemote else {
            return try await database.readAll(Account.template(named: name), from: BlogSpaces.accounts).first.flatMap(
                Account.init)
        }
        return try await database.readAll(RemotePerson.template(name: name.text), from: FederationSpaces.people).first
            .flatMap { RemotePerson($0.tuple.fields) }.map { Account($0, here: nil, nil) }
    }
}
