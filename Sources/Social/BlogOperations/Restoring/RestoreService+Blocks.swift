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
        let hasIDs = latest.follows != nil
        for template in [
            FactKind.block.template(), FactKind.mute.template(), PersonalRecord.Kind.blockedHost.template(),
        ] {
            try await database.forEach(template, in: BlogSpaces.own) { stored in
                let record = CarriedRights.Record(space: BlogSpaces.own, fields: stored.tuple.fields)
                guard shares.admits(record) else { return }
                latest.blocks.add(record)
                // Of equal tuples, the `Undo` names the oldest.
                if hasIDs, case .block(_, let other)? = Fact(record.fields), other.isRemote,
                    latest.blockIDs[record.fields] == nil
                {
                    latest.blockIDs[record.fields] = index.read { $0.federation.sentID(of: stored.id) }
                }
            }
        }
        guard index.read({ $0.federation.setting != nil }) else { return }
        latest.rules = try await restrictingRules()
        let named = latest.blocks.all.compactMap { $0.fields.last?.name } + latest.rules.map { AccountName($0.host) }
        let names = Set(named.filter(\.isRemote))
        latest.actors = names.sorted().compactMap { name in index.read { $0.federation.account(named: name)?.remote } }
    }

    private func restrictingRules() async throws -> [HostRule] {
        try await database.readAll(HostRule.anyRule, from: FederationSpaces.rules)
            .compactMap { HostRule($0.tuple.fields) }.filter {
                $0.kind != .allow || $0.refusesPictures || $0.refusesReports
            }
    }

    func repeatBlocks(of later: LatestState, beside now: LatestState, _ writer: RestoreWriter) async throws {
        let time = clock.now
        let new = later.blocks.all.filter { record in
            guard let fact = Fact(record.fields), fact.by.isRemote || index.read({ $0.isLocal(fact.by) }) else {
                return false
            }
            // The backup may have an earlier block of the same actor.
            if let id = later.blockIDs[record.fields] { return id != now.blockIDs[record.fields] }
            guard case .mute(let name, let other) = fact else { return now.blocks[record] == nil }
            // The backup may have the same mute with an earlier end.
            return later.end(ofMuteOf: other, by: name) ?? .distantFuture > time
        }
        try await writer.write(new) { record in
            var transaction = BlogTransaction()
            switch Fact(record.fields) {
            case .block(let name, let other):
                let written = transaction.block(other, by: name)
                if let id = later.blockIDs[record.fields] {
                    transaction.add(SentID.step(id, of: written.id, by: name.text))
                }
            case .mute(let name, let other):
                let lease = later.end(ofMuteOf: other, by: name).map {
                    Timeout.lasting(min($0.since(time), .longestLease))
                }
                transaction.add(.takeIfAny(space: record.space, .init(exactly: record.fields)))
                transaction.add(.write(record.fields, to: record.space, lease: lease ?? .forever))
            case let fact?: transaction.set(fact)
            case nil: break
            }
            return transaction.steps
        }
        guard index.read({ $0.federation.setting != nil }) else { return }
        for actor in Set(later.actors).subtracting(now.actors) { try await addIfUnknown(actor, writer) }
        let rules = Set(later.rules).subtracting(try await restrictingRules())
        try await writer.write(rules.map { .init(space: FederationSpaces.rules, fields: $0.fields) }) { rule in
            let former = HostRule.template(for: HostRule(rule.fields)?.host ?? "")
            return [.takeIfAny(space: rule.space, .init(former)), .write(rule.fields, to: rule.space)]
        }
    }

    /// A restore does not lift a block again, so the other instance must learn that it is back. The block gets a new id, because Mastodon
    /// refuses one that was undone.
    func resendBlocks(liftedIn later: LatestState, _ writer: RestoreWriter) async throws {
        guard index.read(\.federation.isOn) else { return }
        var lifted: [(name: AccountName, other: AccountName)] = []
        try await database.forEach(FactKind.block.template(), in: BlogSpaces.own) { stored in
            guard case .block(let name, let other)? = Fact(stored.tuple.fields), !later.hasBlock(of: other, by: name),
                clock.time(of: stored.id) <= later.time, index.read({ $0.federation.actors.contains(other) })
            else { return }
            lifted.append((name, other))
        }
        for (name, other) in lifted where later.accounts[name.key]?.standing == .active {
            var transaction = BlogTransaction(federating: .nothing)
            var entry = OutboxEntry(.block, by: name.text, isByServer: true)
            entry.to = [other.text]
            let written = transaction.block(other, by: name)
            transaction.add(entry.step(object: written.id))
            try await writer.write("outgoing activity", of: name, restricts: false) {
                try await database.commit(transaction)
            }
        }
    }
}

extension LatestState {
    func hasBlock(of other: AccountName, by name: AccountName) -> Bool {
        blocks[.init(space: BlogSpaces.own, fields: Fact.block(by: name, other).fields)] != nil
    }

    /// Nil for a mute without an end.
    fileprivate func end(ofMuteOf other: AccountName, by name: AccountName) -> WallTime? {
        let any = FollowOptions().record(of: other, by: name, notifiesSince: nil)
        let stored = rights?.records[CarriedRights.Record(space: any.kind.space, fields: any.fields).subject]
        return stored.flatMap { PersonalRecord($0.fields) }.flatMap { FollowOptions($0) }?.mutedUntil
    }
}
