import BlogActions
import BlogIndexing
import BlogModel
import BlogStore
import Federation
import Synchronization
import TupleSpace

/// Carries out the `RestoreRule`s that take tuples from the latest state, and repeats its policies.
extension RestoreService {
    /// The difference between a restored site and its latest state.
    struct RightsChanges {
        var removed: [(id: TupleID, record: CarriedRights.Record)] = []
        var added: [CarriedRights.Record] = []
        var updated: [(id: TupleID, record: CarriedRights.Record)] = []
        /// Nil for a space whose policy was removed. The default policy may be stricter.
        var policies: [String: Policy?] = [:]

        /// The lines for the admins' page: one for each policy and person.
        var actions: [UndoneAction] {
            var people: Set<AccountName> = []
            for record in (removed + updated).map(\.record) + added {
                let stored = StoredTuple(id: .zero, tuple: Tuple(record.fields))
                if [BlogSpaces.own, BlogSpaces.relations].contains(record.space),
                    let owner = OwnedLayout.owner(of: stored)
                {
                    people.insert(owner)
                }
            }
            let actions = policies.keys.sorted().map { UndoneAction(.policy, "", detail: $0) }
            return actions + people.sorted().map { UndoneAction(.personalChoices, $0) }
        }
    }

    func carriedRights() async throws -> CarriedRights {
        var rights = CarriedRights()
        rights.tags = CarriedRights.currentTags
        rights.policies = try await policies()
        let programs = programRights(under: rights.policies)
        try await forEachGrant(programs, knownTo: rights) { id, _ in rights.grants.append(id) }
        rights.grants = Set(rights.grants).sorted()
        let whole =
            restrictions(knownTo: rights) + kinds(.replacedFromLatestState, knownTo: rights) + programs.restrictions
        let quotePolicies = ProgramRights.Kind(space: BlogSpaces.relations, template: FactKind.quotePolicy.template())
        var shares = CarriedShares(index)
        try await forEach(of: whole.filter { $0 != quotePolicies }) { _, record in
            if shares.admits(record) { rights.records.add(record) }
        }
        for kind in kinds(.updatedFromLatestState, knownTo: rights) {
            var shares = CarriedShares(index)
            try await forEach(of: [kind]) { id, record in
                if !record.isOversized, shares.admits(record) { rights.contents[id] = record }
            }
        }
        try await CarriedQuotePolicies(database: database).add(to: &rights)
        rights.federation = index.read { $0.federation.setting }
        rights.names = index.read { Set($0.accounts.all.map(\.name).filter { $0.text != $0.key }) }
        return rights
    }

    /// - Parameter time: that of the latest state. Newer tuples stay, because it cannot know them.
    func changes(toReach later: CarriedRights, at time: WallTime) async throws -> RightsChanges {
        var changes = RightsChanges()
        let (granted, programs) = (Set(later.grants), programRights(under: later.policies))
        try await forEachGrant(programs, knownTo: later) { id, record in
            if !granted.contains(id) { changes.removed.append((id, record.heading)) }
        }
        let quotePolicies = CarriedQuotePolicies(database: database)
        var (present, choices) = (CarriedRecords(), [(id: TupleID, subject: CarriedRights.Record)]())
        try await forEach(of: kinds(.replacedFromLatestState, knownTo: later)) { id, record in
            guard !quotePolicies.ignores(record, toReach: later), let subject = present.add(record) else { return }
            choices.append((id, subject))
        }
        for (id, subject) in choices {
            if let record = present[subject], record != later.records[subject] { changes.removed.append((id, record)) }
        }
        changes.removed.removeAll { clock.time(of: $0.id) > time }
        try await forEach(of: restrictions(knownTo: later) + programs.restrictions) { _, record in present.add(record) }
        let spaces = Set(shapes.map(\.space) + programs.restrictions.map(\.space))
        changes.added = later.records.all.filter {
            present[$0.subject] != $0 && spaces.contains($0.space) && !quotePolicies.ignores($0, toReach: later)
        }
        // `CarriedGroups` decides about these.
        changes.removed.removeAll { $0.record.space == BlogSpaces.topics }
        changes.added.removeAll { $0.space == BlogSpaces.topics }
        try await addUpdates(toReach: later, to: &changes)
        let current = try await policies()
        let changed = later.policies.filter { space, policy in
            // `renewPolicies` upgrades these, and must first add tuples that today's policies look for.
            guard !BlogPolicies.former.contains(where: { $0.space == space && $0.policy == current[space] }) else {
                return false
            }
            if later.predatesPrivacy, AccountService.isRenewal(current[space], of: policy) { return false }
            // The servers choose among their own policies by themselves.
            let isOwn = [policy, current[space]].allSatisfy { BlogPolicies.isBuiltIn($0, of: space) }
            return policy != current[space] && !isOwn
        }
        changes.policies = changed.mapValues { Optional($0) }
        for (space, policy) in current where later.policies[space] == nil && !BlogPolicies.isBuiltIn(policy, of: space)
        {
            changes.policies.updateValue(nil, forKey: space)
        }
        return changes
    }

    private func addUpdates(toReach later: CarriedRights, to changes: inout RightsChanges) async throws {
        let removed = Set(changes.removed.map(\.id))
        var missing = Set(later.contents.values.filter { Fact($0.fields)?.restricts == true })
        try await forEach(of: kinds(.updatedFromLatestState, knownTo: later)) { id, record in
            // An earlier attempt has added its records under new ids.
            let last = later.contents[id] ?? record
            if !removed.contains(id) { missing.remove(last) }
            if last != record { changes.updated.append((id, last)) }
        }
        changes.added += later.contents.sorted { $0.key < $1.key }.compactMap { missing.remove($0.value) }
    }

    /// Keeps the tuple's id, by which other records and apps know it.
    private func update(_ id: TupleID, to record: CarriedRights.Record) async throws {
        let any = Template(record.fields.map { _ in .any })
        guard let stored = try await server.readAll(any, from: record.space, page: Page(only: id)).tuples.first else {
            return
        }
        var transaction = BlogTransaction(federating: .nothing)
        transaction.replace(Template(exactly: stored.tuple.fields), in: record.space, with: record.fields)
        try await database.commit(transaction)
    }

    /// Removes first, so that no follow counts under a restriction that is newer than the follow.
    func apply(_ changes: RightsChanges, _ later: CarriedRights, _ writer: RestoreWriter) async throws {
        try await changes.removed.forEachConcurrently { id, record in
            let (kind, owner) = LeftOutRecords.describe(record.fields, in: record.space)
            try await writer.write(kind, of: owner) { _ = try await server.take(id, from: record.space) }
        }
        for (id, record) in changes.updated {
            let (kind, owner) = LeftOutRecords.describe(record.fields, in: record.space)
            try await writer.write(kind, of: owner) { try await update(id, to: record) }
        }
        try await writer.write(changes.added, by: \.steps)
        for (space, policy) in changes.policies {
            try await writer.write("policy", of: nil) {
                _ = try await admin.setPolicy(policy, of: space.isEmpty ? nil : space)
            }
        }
        guard let strictest = later.federation,
            let setting = try await database.federationSetting(.linearizable)?.setting,
            setting.narrowed(by: strictest) != setting
        else { return }
        var transaction = BlogTransaction()
        transaction.replace(
            FederationSetting.template, in: BlogSpaces.settings, with: setting.narrowed(by: strictest).fields)
        try await database.commit(transaction)
    }

    /// Until the site federates, the spaces of federation may belong to programs.
    private var shapes: [RecordShape] {
        let federates = index.read { $0.federation.setting != nil }
        return Records.all.filter { federates || !FederationSpaces.all.contains($0.space) }
    }

    private func kinds(_ rule: RestoreRule, knownTo state: CarriedRights) -> [ProgramRights.Kind] {
        shapes.filter { $0.afterRestore == rule && state.knows($0) }.map {
            .init(space: $0.space, template: Template($0.templateFields))
        }
    }

    /// The tuples that a restore only adds.
    private func restrictions(knownTo state: CarriedRights) -> [ProgramRights.Kind] {
        let refusals = shapes.filter(state.knows).compactMap { shape -> ProgramRights.Kind? in
            guard case .refusalsFromLatestState(let last, _) = shape.afterRestore else { return nil }
            return .init(space: shape.space, template: Template(shape.templateFields.dropLast() + [.literal(last)]))
        }
        return kinds(.addedFromLatestState, knownTo: state) + refusals
    }

    private func programRights(under policies: [String: Policy]) -> ProgramRights {
        ProgramRights(policies, beside: Set(shapes.map(\.space)))
    }

    /// A tuple is visited once for each kind that finds it.
    private func forEach(of kinds: [ProgramRights.Kind], _ visit: (TupleID, CarriedRights.Record) -> Void) async throws
    {
        for kind in kinds {
            try await database.forEach(kind.template, in: kind.space) {
                visit($0.id, .init(space: kind.space, fields: $0.tuple.fields))
            }
        }
    }

    private func forEachGrant(
        _ programs: ProgramRights, knownTo state: CarriedRights, _ visit: (TupleID, CarriedRights.Record) -> Void
    ) async throws {
        let own = kinds(.ifInLatestState, knownTo: state) + kinds(.updatedFromLatestState, knownTo: state)
        try await forEach(of: own + programs.grants, visit)
        // Rules for instances share one layout, and only some of them let anybody in.
        let rules = index.read { $0.federation.rulesInForce }
        for stored in rules.all where [.allow, .accept].contains(stored.rule.kind) {
            visit(stored.id, .init(space: FederationSpaces.rules, fields: stored.rule.fields))
        }
    }

    private func policies() async throws -> [String: Policy] {
        var policies: [String: Policy] = [:]
        policies[""] = try await admin.policy(of: nil, consistency: .local).policy
        var last: String?
        while case .spaces(let spaces, let more) = try await admin.ask(
            .spaces(after: last, limit: Limits.pageTuples), consistency: .local
        ).reply {
            for space in spaces where space.hasPolicy {
                policies[space.name] = try await admin.policy(of: space.name, consistency: .local).policy
            }
            guard more else { break }
            last = spaces.last?.name
        }
        return policies
    }
}
