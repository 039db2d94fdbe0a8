import BlogIndexing
import BlogJobs
import BlogModel
import BlogStore
import Federation
import RecordCoding
import TupleSpace

/// Forgets remote actors whom nothing names any more. A record must outlast every tuple with its key, or another actor
/// could get that key.
extension FederationMaintenance {
    func sweepPeople(_ permit: JobPermit) async throws {
        let named = await namesInLocalData()
        var loose: [(known: RemoteActorTable.Entry, hasReacted: Bool, seen: WallTime)] = []
        for batch in Array(index.read(\.federation.actors.all)).batches(of: 1_000) {
            index.read { state in
                for known in batch where !named.contains(known.account.name) && !Self.isNeeded(known.account, in: state)
                {
                    let seen = max(
                        clock.time(of: known.tuple), WallTime(milliseconds: known.account.remote?.fetched ?? 0))
                    loose.append((known, state.people.hasReacted(known.account.name), seen))
                }
            }
            await Task.yield()
        }
        // Actors who only liked or boosted something stay, unless there are too many.
        loose.sort { ($0.hasReacted ? 1 : 0, $0.seen) < ($1.hasReacted ? 1 : 0, $1.seen) }
        for (position, (known, hasReacted, seen)) in loose.enumerated() {
            guard
                loose.count - position > FederationLimits.people
                    || !hasReacted && seen + .milliseconds(FederationLimits.personMilliseconds) <= permit.time
            else { break }
            let name = known.account.name
            if hasReacted { try await database.takeAll(OwnedLayout.reactions(by: name), BlogSpaces.relations) }
            // The checks fail if the actor has just become needed.
            let steps: [Transaction.Step] = [
                .absent(space: BlogSpaces.limited, .init(PostTuple.layout.template([.author: .name(name)]))),
                .absent(space: BlogSpaces.relations, .init(FactKind.follow.template(by: name))),
                .absent(space: BlogSpaces.relations, .init(FactKind.follow.template(about: .name(name)))),
                .absent(space: BlogSpaces.own, .init(FactKind.block.template(about: .name(name)))),
                .absent(space: BlogSpaces.own, .init(FactKind.mute.template(about: .name(name)))),
                .take(space: FederationSpaces.people, .init(RemotePerson.template(name: name.text))),
            ]
            try await log.leftOut.skipIfRefused("actor", of: name, from: .job) {
                try await database.commitUnlessChanged(BlogTransaction(steps, federating: .nothing))
            }
        }
    }

    /// The names in the blocks, mutes, notes and messages of local users, and in open reports.
    private func namesInLocalData() async -> Set<AccountName> {
        var names = Set(index.read(\.limited.addressees))
        names.formUnion(index.read { $0.moderation.openReports.map(\.about) })
        for user in index.read({ $0.accounts.all.map(\.name) }) {
            let own = index.read { $0.person(user).map { (muted: $0.muted, blocked: $0.blocked, records: $0.records) } }
            guard let person = own else { continue }
            names.formUnion([person.muted.keys, person.blocked.keys].joined())
            for (kind, column) in [
                (PersonalRecord.Kind.note, OwnedColumn.user), (.alias, .handle), (.successor, .handle),
            ] {
                names.formUnion((person.records[kind] ?? [:]).values.compactMap { $0[column].name })
            }
            await Task.yield()
        }
        return names
    }

    private static func isNeeded(_ account: Account, in state: BlogIndex.State) -> Bool {
        state.people.hasPosts(by: account.name) || state.federation.follows.isLinked(account.name)
            || state.people.blocksAnybody(account.name)
            || state.federation.relays.contains { $0.actor == account.remoteID }
            || state.federation.rules[account.handle.text.lowercased()] != nil
    }
}
