import BlogIndexing
import BlogModel
import BlogStore
import Federation
import Localization
import TupleSpace

extension InboxService {
    /// Holds the actor of an activity if the rules ask for that.
    /// - Throws: `busy` if the actor's instance has more places in the queue than are left. It then retries later.
    func holdIfNew(_ activity: VerifiedActivity, _ transaction: inout BlogTransaction) throws(Failure) {
        switch activity.kind {
        case .post, .edit, .follow, .like, .boost, .request: break
        case .refusedFollow, .delete, .vote, .response, .pin, .relay, .boostNote, .accept, .reject, .move, .report,
            .block, .changeProfile, .deleteAccount, .undo, .undoByID:
            return
        }
        let (person, name) = (activity.person, AccountName(activity.person.name))
        guard index.read({ Self.mustHold(person, in: $0) }) else { return }
        guard index.read({ $0.federation.suspensions.hasRoom(toHoldFrom: person.host) }) else {
            throw Failure(
                .busy,
                "an instance has used its share of the \(BlogLimits.heldAccounts) held accounts: review them on /admin/spam/held"
            )
        }
        for review in [AccountReview.held, .released] {
            transaction.add(.absent(space: FederationSpaces.rules, .init(exactly: review.fields(of: name))))
        }
        transaction.add(.write(AccountReview.held.fields(of: name), to: FederationSpaces.rules))
    }

    private static func mustHold(_ person: RemotePerson, in state: BlogIndex.State) -> Bool {
        guard let rules = state.settings.spam?.rules, rules.hold != .off else { return false }
        let name = AccountName(person.name)
        guard !state.federation.suspensions.hasReview(of: name), !state.federation.follows.isLinked(name),
            !state.federation.rules.allows(person.host),
            state.federation.actors.tuple(of: name).map({ state.clock.time(of: $0) >= rules.holdsSince }) ?? true
        else { return false }
        return rules.hold == .all
            || person.created.map {
                WallTime(milliseconds: $0) > state.clock.time(daysAgo: BlogLimits.youngAccountDays)
            } ?? true
    }
}

extension BlogClock {
    func time(daysAgo days: Int) -> WallTime {
        let now = now
        return now - .days(min(now.dayNumber, UInt64(clamping: days)))
    }
}

extension SpamService {
    /// The number of accounts that wait for a moderator.
    package var heldCount: Int { index.read { $0.federation.suspensions.heldActors.count } }

    package func isHeld(_ name: AccountName) -> Bool { index.read { $0.federation.suspensions.isHeld(name) } }

    package func release(_ name: AccountName, by administrator: Administrator) async throws {
        let steps = AccountReview.steps(toRelease: name) + [.auditEntry("release", administrator.name, name)]
        do {
            try await database.commit(BlogTransaction(by: administrator, atLeast: .moderator, steps))
        } catch let failure as Failure where failure.code == .statementFailed {
            throw BlogError(.conflict, "This account is not held.")
        }
    }
}

extension FederationMaintenance {
    /// Releases the held accounts that a local user has chosen to follow.
    func releaseFollowed() async throws {
        for name in index.read({ state in state.federation.suspensions.heldActors.filter { state.follows.isWanted($0) }
        }) {
            try await database.commitUnlessChanged(BlogTransaction(AccountReview.steps(toRelease: name)))
        }
    }

    /// Deletes the reviews of forgotten actors.
    func pruneReviews() async throws {
        for (name, review) in index.read(\.federation.suspensions.allReviews)
        where index.read({ !$0.federation.actors.contains(name) }) {
            try await database.commitUnlessChanged(
                BlogTransaction([
                    .absent(space: FederationSpaces.people, .init(RemotePerson.template(name: name.text))),
                    .take(space: FederationSpaces.rules, .init(exactly: review.fields(of: name))),
                ]))
        }
    }
}
