import BlogActions
import BlogIndexing
import BlogModel
import BlogStore
import Federation
import TupleSpace

/// Keeps the blocks, mutes and rules that were made after the backup. Otherwise, a restore would let blocked people
/// follow and read again, and nobody would know.
extension RestoreService {
    func addBlocks(to latest: inout LatestState) async throws {
        var shares = CarriedShares(index)
        for template in [
            FactKind.block.template(), FactKind.mute.template(), PersonalRecord.Kind.blockedHost.template(),
        ] {
            try await database.forEach(template, in: BlogSpaces.own) { stored in
                // A mute for a limited time must not come back for good.
                if case .mute(let name, let other)? = Fact(stored.tuple.fields),
                    index.read({ $0.personal.followOptions(of: name, about: other)?.mutedUntil != nil })
                {
                    return
                }
                let record = CarriedRights.Record(space: BlogSpaces.own, fields: stored.tuple.fields)
                if shares.admits(record) { latest.blocks.add(record) }
            }
        }
        guard index.read({ $0.federation.setting != nil }) else { return }
        latest.rules = try await database.readAll(HostRule.anyRule, from: FederationSpaces.rules)
            .compactMap { HostRule($0.tuple.fields) }.filter { [.block, .limit].contains($0.kind) }
        let named = latest.blocks.all.compactMap { $0.fields.last?.name } + latest.rules.map { AccountName($0.host) }
        let names = Set(named.filter(\.isRemote))
        latest.actors = names.sorted().compactMap { name in index.read { $0.federation.account(named: name)?.remote } }
    }

    func repeatBlocks(of later: LatestState, beside now: LatestState, _ writer: RestoreWriter) async throws {
        let new = later.blocks.all.filter { record in
            guard now.blocks[record] == nil, let owner = Fact(record.fields)?.by else { return false }
            return owner.isRemote || index.read { $0.isLocal(owner) }
        }
        try await writer.write(new) { record in
            var transaction = BlogTransaction()
            switch Fact(record.fields) {
            case .block(let name, let other): transaction.block(other, by: name)
            case let fact?: transaction.set(fact)
            case nil: break
            }
            return transaction.steps
        }
        guard index.read({ $0.federation.setting != nil }) else { return }
        for actor in Set(later.actors).subtracting(now.actors) { try await addIfUnknown(actor, writer) }
        let rules = Set(later.rules).subtracting(now.rules)
        try await writer.write(rules.map { .init(space: FederationSpaces.rules, fields: $0.fields) }) { rule in
            let former = HostRule.template(for: HostRule(rule.fields)?.host ?? "")
            return [.takeIfAny(space: rule.space, .init(former)), .write(rule.fields, to: rule.space)]
        }
    }
}
