import Federation
import TupleSpace

/// Keeps the blocks, mutes and rules that were made after the backup. Otherwise, a restore would let blocked people
/// follow and read again, and nobody would know.
extension RestoreService {
    func addBlocks(to latest: inout LatestState) async throws {
        for template in [
            FactKind.block.template(), FactKind.mute.template(), PersonalRecord.Kind.blockedHost.template(),
        ] {
            latest.blocks += try await database.readAll(template, from: BlogSpaces.own).map(\.tuple.fields)
        }
        // A mute for a limited time must not come back for good.
        latest.blocks.removeAll { fields in
            guard case .mute(let name, let other)? = Fact(fields) else { return false }
            return index.read { $0.personal[name]?.followOptions[other]?.followOptions.mutedUntil != nil }
        }
        guard index.read({ $0.federation.setting != nil }) else { return }
        latest.rules = try await database.readAll(FederationAdmin.anyRule, from: FederationSpaces.rules)
            .compactMap { HostRule($0.tuple.fields) }.filter { [.block, .limit].contains($0.kind) }
        let names = Set(latest.blocks.compactMap { $0.last?.name } + latest.rules.map { AccountName($0.host) }).filter(
            \.isRemote)
        latest.actors = names.sorted().compactMap { name in index.read { $0.federation.account(named: name)?.remote } }
    }

    /// Other instances have learned of these blocks from the original site, so nothing is sent.
    func repeatBlocks(of later: LatestState, beside now: LatestState) async throws {
        let known = Set(now.blocks)
        for fields in later.blocks where !known.contains(fields) {
            guard let fact = Fact(fields), index.read({ $0.isLocal(fact.by) || fact.by.isRemote }) else { continue }
            var transaction = BlogTransaction(federating: .nothing)
            if case .block(let name, let other) = fact {
                transaction.block(other, by: name)
            } else {
                transaction.set(fact)
            }
            try await database.commit(transaction)
        }
        guard index.read({ $0.federation.setting != nil }) else { return }
        for actor in Set(later.actors).subtracting(now.actors) { try await addIfUnknown(actor) }
        for rules in Array(Set(later.rules).subtracting(now.rules)).batches(of: 400) {
            let steps = rules.flatMap { rule -> [Transaction.Step] in
                [
                    .takeIfAny(space: FederationSpaces.rules, .init(FederationAdmin.template(for: rule.host))),
                    .write(rule.fields, to: FederationSpaces.rules),
                ]
            }
            try await database.commit(BlogTransaction(steps))
        }
    }
}
