import BlogIndexing
import BlogModel
import BlogStore
import Federation
import TupleSpace

/// Passes blocks, mutes, notes and rules on to another account of the same person.
extension FederationService {
    package enum Restriction: CaseIterable {
        case block, mute, note

        fileprivate var stored: any OwnedKind {
            switch self {
            case .block: FactKind.block
            case .mute: FactKind.mute
            case .note: PersonalRecord.Kind.note
            }
        }
    }

    /// Copies what local users have set for one account. Hundreds may have, so this takes several transactions, and can
    /// be repeated after a failure.
    package func copy(_ kind: Restriction, of old: AccountName, to new: AccountName) async throws {
        let template = kind.stored.template(about: .name(old))
        let names = Set(try await database.readAll(template, from: BlogSpaces.own).compactMap(OwnedLayout.owner))
        func transaction(for names: ArraySlice<AccountName>) -> BlogTransaction {
            var transaction = BlogTransaction(federating: .nothing)
            index.read { state in
                for name in names where state.isLocal(name) {
                    Self.addSteps(toCopy: kind, by: name, of: old, to: new, &transaction, in: state)
                }
            }
            return transaction
        }
        let batches = names.subtracting([new]).sorted().batches(ofSteps: Limits.steps / 2) {
            transaction(for: [$0]).steps
        }
        for batch in batches.map(transaction) where !batch.steps.isEmpty { try await database.commit(batch) }
    }

    /// Adds the steps that give a handle the rule of another one, unless it has a rule of its own.
    /// - Returns: the rule that is copied.
    @discardableResult
    package func steps(toCopyRuleOf old: RemotePerson, to new: RemotePerson, _ transaction: inout BlogTransaction)
        -> HostRule?
    {
        let rules = index.read { state in [old, new].map { state.federation.rules[$0.handle.lowercased()]?.rule } }
        guard var rule = rules[0], rules[1] == nil else { return nil }
        // An actor who moves again and again must leave room for the admins' rules.
        guard old.id == new.id || index.read(\.federation.rules.count) < FederationLimits.rules / 2 else {
            return nil
        }
        rule.host = new.handle.lowercased()
        transaction.add(.absent(space: FederationSpaces.rules, .init(HostRule.template(for: rule.host))))
        transaction.add(.write(rule.fields, to: FederationSpaces.rules))
        return rules[0]
    }

    private static func addSteps(
        toCopy kind: FederationService.Restriction, by name: AccountName, of old: AccountName, to new: AccountName,
        _ transaction: inout BlogTransaction, in state: BlogIndex.State
    ) {
        switch kind {
        case .note:
            guard state.ownRecords.note(of: name, on: new).isEmpty else { return }
            transaction.add(
                PersonalRecord.note(by: name, user: .name(new), text: .string(state.ownRecords.note(of: name, on: old)))
                    .written)
        case .mute:
            // A mute for a limited time is not copied.
            guard !state.people.mutes(name, new), state.personal.followOptions(of: name, about: old)?.mutedUntil == nil
            else { return }
            transaction.set(.mute(by: name, new))
        case .block:
            guard !state.people.blocks(name, new) else { return }
            let written = transaction.block(new, by: name)
            guard new.isRemote else { return }
            var block = OutboxEntry(.block, by: name.text, isByServer: true)
            block.to = [new.text]
            transaction.add(block.step(object: written.id))
        }
    }
}
