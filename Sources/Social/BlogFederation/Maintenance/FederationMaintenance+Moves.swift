import BlogActions
import BlogIndexing
import BlogModel
import BlogStore
import TupleSpace

extension FederationMaintenance {
    /// The follows that one transaction moves, if their steps fit.
    private static let movedAtOnce = 400

    /// Moves the follows of local users to the new accounts of those who have moved. Each transaction moves some, and
    /// all servers may do this at once.
    func moveFollows() async throws {
        let moves = index.read { state in
            state.requests.peopleWithSuccessors.compactMap { old -> (old: AccountName, new: AccountName)? in
                guard state.follows.isWanted(old), !state.federation.isSuspended(old),
                    let new = state.moves.successor(of: old)
                else {
                    return nil
                }
                return (old, new)
            }.sorted { $0.old < $1.old }
        }
        for (old, new) in moves {
            let transaction = index.read { state in
                func transaction(for followers: ArraySlice<AccountName>) -> BlogTransaction {
                    var transaction = BlogTransaction(federating: .nothing)
                    for follower in followers {
                        FederationService.addSteps(toMove: follower, from: old, to: new, &transaction, in: state)
                    }
                    return transaction
                }
                // Thousands of remote actors may still follow a user who has moved away. The first test is quick.
                let followers = state.follows.followersAndRequesters(of: old)
                    .filter { !$0.isRemote && state.isLocal($0) }
                let batches = Array(followers.prefix(Self.movedAtOnce)).batches(ofSteps: Limits.steps) {
                    transaction(for: [$0]).steps
                }
                // If one batch is refused, the others get their turn in later rounds.
                return transaction(for: batches.randomElement() ?? [])
            }
            try await log.leftOut.skipIfRefused("successor", of: old, from: .job) {
                try await database.commitUnlessChanged(transaction)
            }
        }
    }
}
