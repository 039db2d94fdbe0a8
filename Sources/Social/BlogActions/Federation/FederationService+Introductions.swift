import BlogIndexing
import BlogModel
import BlogStore
import Federation
import Synchronization
import TupleSpace

/// How much of a member other instances get.
package enum RemoteExposure: Sendable {
    /// They cannot tell that the member exists.
    case nothing
    /// The site's first admin is its contact, so other instances can write to that name.
    case handle
    case profile
}

/// Which members other instances know. Unless the site is open, they learn of a member only by that member's own action.
extension FederationService {
    /// - Parameter name: in the account's own spelling. The account may be deleted.
    package func exposure(of name: AccountName) -> RemoteExposure {
        index.read { state in
            if state.outsiders.isKnownRemotely(name) { return .profile }
            guard state.federation.isOn, state.accounts[name.key]?.role == .admin else { return .nothing }
            let admins = state.accounts.all.filter { $0.role == .admin && $0.standing == .active }
            return admins.min { $0.id < $1.id }?.name == name ? .handle : .nothing
        }
    }

    /// Another server may have introduced a member a moment ago, and an instance that gets 404 does not ask again.
    package func awaitIntroduction(of name: AccountName) async {
        guard exposure(of: name) != .profile else { return }
        // Without a majority, nobody is introduced, and this server's own view is enough.
        await log.attempt(to: "catch up for another instance") { try await database.catchUp(.linearizable) }
    }

    /// Call this before an activity is sent. Its receiver fetches the sender's profile.
    /// - Returns: false if the activity would only reveal a member whom no instance knows. It must not be sent then.
    package func introduceSender(of entry: OutboxEntry) async throws -> Bool {
        let name = AccountName(entry.person)
        switch entry.action {
        case .post, .edit, .boost, .like, .follow, .accept, .pin, .vote, .requestQuote, .acceptQuote, .acceptReply:
            try await introduce(name)
            return true
        // These concern something that the receiver has got before, or come from the instance actor.
        case .deleting, .delete, .undoBoost, .undoLike, .undoFollow, .unpin, .refresh, .rejectQuote, .revokeQuote,
            .rejectReply, .forward, .report:
            return true
        case .profile, .deleteAccount, .move, .block, .undoBlock, .reject: return exposure(of: name) != .nothing
        }
    }

    /// Records that the member's profile leaves the site.
    package func introduce(_ name: AccountName) async throws {
        guard index.read({ $0.isLocal(name) && !$0.settings.introduced.contains(name) }) else { return }
        let fields = IntroducedMember.fields(user: name)
        try await database.commitUnlessChanged(
            BlogTransaction(
                [.absent(space: BlogSpaces.settings, .init(exactly: fields)), .write(fields, to: BlogSpaces.settings)],
                federating: .nothing))
    }

    /// Records the members whom other instances may have met while the site was open, under an earlier release, or after a restored backup.
    /// It examines all members, so it does that only once after each start, and after each time that the site was open.
    package func introduceEarlierMembers() async throws {
        guard index.read({ $0.outsiders.include(nil) }) else { return memory.hasIntroduced.withLock { $0 = false } }
        guard !memory.hasIntroduced.withLock({ $0 }) else { return }
        for account in index.read(\.accounts.all) {
            let name = account.name
            let isKnown = index.read { state in
                // A request to follow the member does not count, because any stranger can send one.
                let people = state.requests.asked(by: name).union(state.people.followed(by: name).keys)
                    .union(state.followers.names(of: name))
                return state.outsiders.isKnownRemotely(name) || people.contains(where: \.isRemote)
            }
            if isKnown { try await introduce(name) }
        }
        memory.hasIntroduced.withLock { $0 = true }
    }
}
