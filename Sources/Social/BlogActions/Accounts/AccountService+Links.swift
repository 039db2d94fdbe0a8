import BlogIndexing
import BlogModel
import BlogStore
import Synchronization
import TupleSpace

/// Verified links in local profiles. The server at which a user saves the profile fetches the linked pages.
extension AccountService {
    /// Asks for a check in the background, unless the admins have turned off both link previews and federation.
    package func verifyLinks(of account: Account) {
        guard !account.profile.verifiableLinks.isEmpty,
            index.read({ $0.previewCards.makesPreviews || $0.federation.isOn })
        else { return }
        savedProfiles.add(account.name)
    }

    /// Checks one profile after another, until the task is cancelled. Only one task may call this.
    /// - Parameter linksBack: whether a page links to the user's profile; nil if its site does not respond.
    package func keepVerifyingLinks(_ linksBack: (_ page: String, AccountName) async -> Bool?) async {
        await savedProfiles.forEach { name in
            var results: [String: Bool] = [:]
            for link in account(named: name)?.profile.verifiableLinks ?? [] {
                results[link] = await linksBack(link, name)
            }
            await log.attempt(to: "store verified links") { try await store(results, of: name) }
        }
    }

    private func store(_ results: [String: Bool], of name: AccountName) async throws {
        guard let account = try await database.currentAccount(name) else { return }
        var changed = account
        for (link, isVerified) in results where account.profile.verifiableLinks.contains(link) {
            changed.profile.verified[link] = isVerified ? account.profile.verified[link] ?? clock.now : nil
        }
        guard changed != account else { return }
        var transaction = BlogTransaction(federating: .nothing)
        transaction.replace(Template(exactly: account.fields), in: BlogSpaces.accounts, with: changed.fields)
        try await database.commitUnlessChanged(transaction)
    }
}

/// The users whose links wait for a check. Each user is in the queue at most once, which bounds it.
final class SavedProfiles: Sendable {
    private let waiting = Mutex<Set<AccountName>>([])
    private let queue = AsyncStream.makeStream(of: AccountName.self)

    func add(_ name: AccountName) {
        if waiting.withLock({ $0.insert(name).inserted }) { queue.continuation.yield(name) }
    }

    func forEach(_ body: (AccountName) async -> Void) async {
        for await name in queue.stream {
            waiting.withLock { _ = $0.remove(name) }
            await body(name)
        }
    }
}
