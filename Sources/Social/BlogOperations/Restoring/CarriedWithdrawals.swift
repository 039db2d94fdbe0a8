import BlogIndexing
import BlogModel
import BlogStore
import Federation
import RecordCoding
import TupleSpace

/// The `Undo` activities that a restored site must send, because it has lost the tuples from which its users could make them.
///
/// A boost from after the backup is lost. So is an unfollow or unblock that still waited for its delivery. Other instances ignore an `Undo`
/// that they have had before.
struct CarriedWithdrawals: BlogService {
    /// The latest state has this many of the newest outbox entries of each action.
    static let limit = 1_000

    let database: BlogDatabase

    /// Each one has the id of the outbox entry from which it was made.
    func current() async throws -> [OutboxEntry] {
        var withdrawals: [OutboxEntry] = []
        for action in [OutboxEntry.Action.boost, .undoFollow, .undoBlock] {
            let found = try await server.readAll(
                OutboxEntry.format.template([.action: .string(action.rawValue)]), from: FederationSpaces.out,
                page: Page(limit: Self.limit, order: .newest), consistency: .local)
            let entries = found.tuples.reversed().compactMap { OutboxEntry($0) }
            withdrawals += index.read { state in
                // Programs can write any entry, and a restore must not send it with a server's rights.
                let seal = OutboxSteps(state: state).seal
                return entries.filter { $0.isByServer || $0.seal != nil && $0.seal == seal }.map { entry in
                    var undo = OutboxEntry(
                        action == .boost ? .undoBoost : action, by: entry.person, isByServer: true, id: entry.id,
                        object: state.federation.sentID(of: entry.object))
                    (undo.post, undo.to) = (entry.post, entry.to)
                    return undo
                }
            }
        }
        return withdrawals
    }

    /// Sends those that the backup lacks. Call this after the followers are restored. It is safe to repeat.
    func send(of later: LatestState, _ writer: RestoreWriter) async throws {
        for undo in later.withdrawals where !later.hasRenewed(relationEndedBy: undo) {
            let user = AccountName(undo.person)
            let isKept = undo.action == .undoBoost && index.read { $0.facts[undo.object] != nil }
            guard !isKept, index.read({ $0.isLocal(user) }) else { continue }
            let saved = try await server.readAll(
                OutboxEntry.template, from: FederationSpaces.out, page: Page(only: undo.id), consistency: .local)
            guard saved.tuples.isEmpty else { continue }
            let steps: [Transaction.Step] = [.absent(space: FederationSpaces.out, .init(undo.sameAction)), undo.step()]
            try await writer.write("outgoing activity", of: user, restricts: false) {
                try await database.commitUnlessChanged(BlogTransaction(steps, federating: .nothing))
            }
        }
    }
}

extension LatestState {
    /// Mastodon ignores the id in an `Undo`, so it would end the newer follow or block.
    fileprivate func hasRenewed(relationEndedBy undo: OutboxEntry) -> Bool {
        guard let other = undo.to.first else { return false }
        if undo.action == .undoBlock { return hasBlock(of: AccountName(other), by: AccountName(undo.person)) }
        return follows?.outgoing[RemoteFollow(of: other, by: undo.person, id: "")] != nil
    }
}
