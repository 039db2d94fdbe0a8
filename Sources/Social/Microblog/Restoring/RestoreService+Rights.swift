import Federation
import TupleSpace

/// Carries out the `RestoreRule`s that take tuples from the latest state, and repeats its policies.
extension RestoreService {
    /// The difference between a restored site and its latest state.
    struct RightsChanges {
        var removed: [(id: TupleID, record: CarriedRights.Record)] = []
        var added: [CarriedRights.Record] = []
        /// Nil for a space whose policy was removed. The default policy may be stricter.
        var policies: [String: Policy?] = [:]

        /// The lines for the admins' page: one for each policy, topic and person.
        var actions: [UndoneAction] {
            var topics: Set<String> = []
            var people: Set<AccountName> = []
            for record in removed.map(\.record) + added {
                let stored = StoredTuple(id: TupleID(0), tuple: Tuple(record.fields))
                if record.space == BlogSpaces.topics, let topic = TopicRight.topic(of: stored) {
                    topics.insert(TopicTable.key(topic))
                } else if [BlogSpaces.own, BlogSpaces.relations].contains(record.space),
                    let owner = OwnedLayout.owner(of: stored)
                {
                    people.insert(owner)
                }
            }
            var actions = policies.keys.sorted().map { UndoneAction(.policy, "", detail: $0) }
            actions += topics.sorted().map { UndoneAction(.topicRights, "", detail: $0) }
            return actions + people.sorted().map { UndoneAction(.personalChoices, $0) }
        }
    }

    /// - Parameter isLarge: whether the site has too many posts to read all their quote policies.
    func carriedRights(isLarge: Bool) async throws -> CarriedRights {
        var rights = CarriedRights()
        rights.policies = try await policies()
        let programs = programRights(under: rights.policies)
        rights.grants = try await (grants() + tuples(of: programs.grants)).map(\.id.rawValue).sorted()
        rights.records = try await tuples(
            .addedFromLatestState, .replacedFromLatestState, except: isLarge ? FactKind.quotePolicy.shape : nil
        ).map(\.record)
        if isLarge {
            rights.hasOnlyLateQuotePolicies = true
            index.read { state in
                state.localPosts.lateQuotePolicies.forEach { _, record in
                    rights.records.append(record)
                    return true
                }
            }
        }
        rights.records += try await tuples(of: programs.restrictions).map(\.record)
        rights.federation = index.read { $0.federation.setting?.setting }
        rights.names = index.read { Set($0.accounts.values.map(\.name).filter { $0.text != $0.key }) }
        return rights
    }

    /// - Parameter time: that of the latest state. Newer tuples stay, because it cannot know them.
    func changes(toReach later: CarriedRights, at time: UInt64) async throws -> RightsChanges {
        var changes = RightsChanges()
        let (granted, kept) = (Set(later.grants), Set(later.records))
        var choices = try await tuples(.replacedFromLatestState)
        if later.hasOnlyLateQuotePolicies {
            // A policy goes only if the post has got another one.
            let changed = Set(later.records.compactMap(\.quotePolicyKey))
            choices.removeAll { $0.record.quotePolicyKey.map { !changed.contains($0) } ?? false }
        }
        let programs = programRights(under: later.policies)
        let withdrawn = try await (grants() + tuples(of: programs.grants)).filter { !granted.contains($0.id.rawValue) }
        changes.removed = (withdrawn + choices.filter { !kept.contains($0.record) })
            .filter { clock.time(of: $0.id) <= time }
        let restrictions = try await tuples(.addedFromLatestState) + tuples(of: programs.restrictions)
        let present = Set((choices + restrictions).map(\.record))
        let spaces = Set(shapes.map(\.space) + programs.restrictions.map(\.space))
        changes.added = later.records.filter { !present.contains($0) && spaces.contains($0.space) }
        let current = try await policies()
        let changed = later.policies.filter { space, policy in
            // `renewPolicies` upgrades these, and must first add tuples that today's policies look for.
            guard !BlogPolicies.former.contains(where: { $0.space == space && $0.policy == current[space] }) else {
                return false
            }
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

    /// Removes first, so that no follow counts under a restriction that is newer than the follow.
    func apply(_ changes: RightsChanges, _ later: CarriedRights) async throws {
        for (id, record) in changes.removed { _ = try await server.take(id, from: record.space) }
        for records in changes.added.batches(of: Limits.fewSteps) {
            try await database.commit(
                BlogTransaction(records.map { .write($0.fields, to: $0.space) }, federating: .nothing))
        }
        for (space, policy) in changes.policies {
            _ = try await admin.setPolicy(policy, of: space.isEmpty ? nil : space)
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

    private func tuples(
        _ rules: RestoreRule..., except skipped: RecordShape? = nil
    ) async throws -> [(id: TupleID, record: CarriedRights.Record)] {
        var found: [(id: TupleID, record: CarriedRights.Record)] = []
        for shape in shapes where rules.contains(shape.afterRestore) {
            if shape.space == skipped?.space, shape.templateFields == skipped?.templateFields { continue }
            for stored in try await database.readAll(Template(shape.templateFields), from: shape.space) {
                found.append((stored.id, .init(space: shape.space, fields: stored.tuple.fields)))
            }
        }
        return found
    }

    private func programRights(under policies: [String: Policy]) -> ProgramRights {
        ProgramRights(policies, beside: Set(shapes.map(\.space)))
    }

    /// Each tuple is listed once, even if several templates find it.
    private func tuples(of kinds: [ProgramRights.Kind]) async throws -> [(id: TupleID, record: CarriedRights.Record)] {
        var found: [TupleID: CarriedRights.Record] = [:]
        for kind in kinds {
            for stored in try await database.readAll(kind.template, from: kind.space) {
                found[stored.id] = .init(space: kind.space, fields: stored.tuple.fields)
            }
        }
        return found.sorted { $0.key < $1.key }.map { ($0.key, $0.value) }
    }

    /// Rules for instances share one layout, and only some of them let anybody in.
    private func grants() async throws -> [(id: TupleID, record: CarriedRights.Record)] {
        let rules = index.read { $0.federation.setting == nil ? HostRules() : $0.federation.rules }
        var grants = try await tuples(.ifInLatestState)
        for stored in rules.all.values where [.allow, .accept].contains(stored.rule.kind) {
            grants.append((stored.id, .init(space: FederationSpaces.rules, fields: stored.rule.fields)))
        }
        return grants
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

extension CarriedRights.Record {
    /// The fields of a quote policy but the last; nil for other records.
    fileprivate var quotePolicyKey: [Value]? {
        guard case .quotePolicy? = Fact(fields), space == BlogSpaces.relations else { return nil }
        return fields.dropLast()
    }
}
