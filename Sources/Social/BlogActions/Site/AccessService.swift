import BlogIndexing
import BlogModel
import BlogStore
import Localization
import TupleSpace

/// Opens the site to visitors, and closes it.
package struct AccessService: BlogService {
    package let database: BlogDatabase

    package init(database: BlogDatabase) { self.database = database }

    package var current: SiteAccess { index.read { $0.members.access } }

    package var isClosed: Bool { current == .closed }

    /// Like `isClosed`, but also right while the index is being built.
    package func confirmClosed() async throws -> Bool {
        if index.isServing { return isClosed }
        return try await read(.local) == .closed
    }

    /// Reads the choice from the tuplespace, for programs without an index.
    package func read(_ consistency: Consistency = .linearizable) async throws -> SiteAccess {
        try await SiteAccess.read(from: server, in: BlogSpaces.settings, consistency)
    }

    package func set(_ access: SiteAccess, by administrator: Administrator) async throws {
        var transaction = try BlogTransaction(by: administrator, atLeast: .admin, access.steps)
        transaction.add(.auditEntry("access", administrator.name, access.rawValue))
        transaction.federate(.nothing)
        if access != .open { transaction.add(contentsOf: try await stepsForNewClub()) }
        if access == .closed { transaction.add(try await stepWithoutFederation()) }
        try await guardPolicies(for: access)
        // The addresses of profile pictures need signatures from now on.
        if access != .open { _ = try await database.clusterSecret() }
        do {
            try await database.commit(transaction)
        } catch let failure as Failure where failure.code == .statementFailed {
            throw BlogError.justChanged
        }
    }

    /// A site that is closed to visitors before its first post gets long posts, unless an admin has chosen a length.
    private func stepsForNewClub() async throws -> [Transaction.Step] {
        func first(_ template: Template, in space: String) async throws -> [Value]? {
            try await server.read(template, from: space, timeout: .none, consistency: .linearizable).tuple?.tuple.fields
        }
        guard try await read() == .open else { return [] }
        for (space, posts) in PostTuple.templates() where try await first(posts, in: space) != nil { return [] }
        let (space, stored) = (BlogSpaces.settings, try await first(Site.template, in: BlogSpaces.settings))
        let site = stored.flatMap { Site($0) } ?? Site()
        guard site.postLength == Site().postLength else { return [] }
        let former: Transaction.Step =
            stored.map { .take(space: space, .init(exactly: $0)) } ?? .absent(space: space, .init(Site.template))
        return [former, .write(site.withLongPosts.fields, to: space)]
    }

    /// Repeats a stricter choice that was made after a restored backup.
    package func restore(_ later: SiteAccess) async throws {
        guard later != .open, ![later, .closed].contains(try await read()) else { return }
        var steps = later.steps
        try await guardPolicies(for: later)
        if later == .closed {
            if var setting = try await database.federationSetting(.linearizable)?.setting, setting.state == .on {
                setting.state = .off
                steps += FederationSetting.steps(to: setting, by: "operator")
            }
        }
        try await database.commit(BlogTransaction(steps, federating: .nothing))
    }

    // MARK: - Clients of the tuplespace

    /// Keeps clients without a token from the spaces that the choice hides. It keeps whatever else an operator has put into the policies.
    ///
    /// Each clause refers to the setting, so one transaction closes or opens the site for all kinds of clients.
    func guardPolicies(for access: SiteAccess) async throws {
        guard access != .open else { return }
        let people = [BlogSpaces.accounts, "names"]
        try await add(Self.guardOfPeople, toReadersOf: people)
        guard access == .closed else { return }
        try await add([.signedIn, Self.absent(.closed)], toReadersOf: [BlogSpaces.posts] + people)
    }

    /// The clause that hides the members of a site for members.
    static let guardOfPeople: [Condition] = [.signedIn, .role(TokenRecord.adminRole), absent(.members)]

    private static func absent(_ access: SiteAccess) -> Condition {
        .absent(space: BlogSpaces.settings, access.fields.map { .value($0) })
    }

    private func add(_ clause: [Condition], toReadersOf spaces: [String]) async throws {
        for space in spaces {
            var found = try await admin.policy(of: space).policy
            if found == nil { found = try await admin.policy(of: nil).policy }
            var policy = found ?? Policy()
            guard !policy.read.clauses.contains(clause) else { continue }
            policy.read.clauses.append(clause)
            _ = try await admin.setPolicy(policy, of: space)
        }
    }

    // MARK: - Federation

    /// A step that fails if federation is turned on meanwhile.
    private func stepWithoutFederation() async throws -> Transaction.Step {
        guard let setting = try await database.federationSetting(.linearizable)?.setting else {
            return .absent(space: BlogSpaces.settings, .init(FederationSetting.template))
        }
        guard setting.state == .off else {
            throw BlogError(.invalid, "A closed site cannot federate. Turn federation off first.")
        }
        return .read(space: BlogSpaces.settings, .init(exactly: setting.fields))
    }

    /// A step for turning federation on, which fails if the site is closed meanwhile.
    package func stepWhileNotClosed() async throws -> Transaction.Step {
        guard try await read() != .closed else {
            throw BlogError(.invalid, "A closed site cannot federate. Open it to visitors first.")
        }
        return .absent(space: BlogSpaces.settings, .init(exactly: SiteAccess.closed.fields))
    }
}
