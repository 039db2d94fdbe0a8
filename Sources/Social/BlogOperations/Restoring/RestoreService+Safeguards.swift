import BlogActions
import BlogIndexing
import BlogModel
import BlogSignIn
import BlogStore
import Federation
import TupleSpace

/// Carries the rules for visitors, for sign-up, for programs' spaces and against spam, the staff's need for a second factor, the subscriptions to blocklists and the plan of the backups across a restore.
extension RestoreService {
    private static let blocklistKind = "blocklist"
    private static let closedToMembers: [Value] = [.string("spaces of programs"), .string("closed")]

    func safeguards() async throws -> [[Value]] {
        let signUp = SignUpSetting.layout.fields(choice: .string(try await accounts.signUpRule().rawValue))
        let (spam, needsFactor) = index.read { ($0.settings.spam, $0.settings.factors.isRequired) }
        let programs = try await ProgramAccess(database: database).isClosed() ? Self.closedToMembers : nil
        let plan = try await backups.chosenPlan(.local)?.fields
        let settings = [signUp, spam?.rules.fields, needsFactor ? StaffFactorRule.requirement : nil, programs, plan]
            .compactMap { $0 }
        let lists = try await subscriptions()?.all ?? []
        return settings + lists.map { [Value.string(Self.blocklistKind), .string($0.address)] }
    }

    /// Closes the site before its index is built, because visitors could read its tuples meanwhile. In case of doubt, the restore decides later.
    func repeatAccessEarly(of later: LatestState, restoredAt restored: WallTime) async throws {
        guard later.access != .open else { return }
        // If the backup is newer than the state, an admin may have opened the site in between.
        let newest = try await auditLog.entries(limit: 1, before: clock.firstID(at: restored)).first
        if let newest, clock.time(of: newest.id) > later.time { return }
        // Closing changes the policies, and `renewPolicies` upgrades only unchanged ones.
        for (space, former) in BlogPolicies.former where try await admin.policy(of: space).policy == former { return }
        try await AccessService(database: database).restore(later.access)
    }

    func repeatSafeguards(of later: LatestState, beside now: LatestState, _ writer: RestoreWriter) async throws {
        for fields in later.safeguards where !now.safeguards.contains(fields) {
            guard let kind = fields.first else { continue }
            if let plan = BackupPlan(fields) {
                try await writer.write(kind.text ?? "", of: nil, restricts: false) { try await backups.keepPlan(plan) }
                continue
            }
            guard fields != Self.closedToMembers else {
                try await writer.write(kind.text ?? "", of: nil) { try await ProgramAccess(database: database).close() }
                continue
            }
            guard kind.text == Self.blocklistKind else {
                let former = Transaction.Step.takeIfAny(
                    space: BlogSpaces.settings, .init(Template([.literal(kind), .any])))
                try await writer.write(kind.text ?? "", of: nil) {
                    try await database.commit(BlogTransaction([former, .write(fields, to: BlogSpaces.settings)]))
                }
                continue
            }
            // The list's rules are repeated with all others. Without the subscription, nobody could take them back.
            guard var lists = try await subscriptions(), let address = fields.last?.text else { continue }
            lists.all.append(BlocklistSubscription(address: address))
            try await writer.write(Self.blocklistKind, of: nil) {
                try await database.commit(BlogTransaction(lists.steps))
            }
        }
    }

    /// Federation pauses in a cluster with another id. But a restore with the former plan keeps the id.
    func pauseFederation(of restored: RestoredData) async throws {
        guard var setting = try await database.federationSetting(.linearizable)?.setting,
            setting.cluster == restored.cluster
        else { return }
        setting.cluster = "\(restored.cluster) before \(restored.time)"
        var transaction = BlogTransaction()
        transaction.replace(FederationSetting.template, in: BlogSpaces.settings, with: setting.fields)
        try await database.commit(transaction)
    }

    /// Nil if the site has never federated. Until then, any member can write to the space.
    private func subscriptions() async throws -> BlocklistSubscriptions? {
        guard index.read({ $0.federation.setting != nil }) else { return nil }
        let stored = try await database.readAll(BlocklistSubscriptions.template, from: FederationSpaces.hosts)
        return BlocklistSubscriptions(stored.first?.tuple.fields)
    }
}
