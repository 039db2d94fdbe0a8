import BlogIndexing
import BlogMedia
import BlogModel
import BlogSignIn
import BlogStore
import BlogText
import BlogTimelines
import Federation
import RecordCoding
import TupleSpace

/// Accounts: how people get one, change it and leave, and what they show on their profiles.
package final class AccountService: BlogService {
    package let database: BlogDatabase
    let pictures: PictureService
    let sessions: SessionService
    let timelines: TimelineService
    let savedProfiles = SavedProfiles()
    let accountsExist = Latch()
    /// See `Microblog.Settings.needsAdmin`.
    let needsAdmin: Bool
    /// Whether `hasAccounts` has already found accounts at this server. Reading this costs no request.
    package var isKnownToHaveAccounts: Bool { accountsExist.value }

    package init(
        database: BlogDatabase, pictures: PictureService, sessions: SessionService, timelines: TimelineService,
        needsAdmin: Bool
    ) {
        self.needsAdmin = needsAdmin
        self.database = database
        self.pictures = pictures
        self.sessions = sessions
        self.timelines = timelines
    }

    // MARK: - Looking up

    /// Accounts of any standing whose names begin with the text, newest first.
    /// - Parameter before: only accounts that are older than this one.
    package func people(like text: String, limit: Int, before: TupleID? = nil) -> [Account] {
        let key = AccountName(text).key
        let found = index.read(\.accounts.all).filter { account in
            account.name.key.hasPrefix(key) && before.map { account.id < $0 } ?? true
        }
        return Array(found.sorted { $0.id > $1.id }.prefix(limit))
    }

    /// All accounts, oldest first, for programs without an index.
    package func readAccounts() async throws -> [Account] {
        try await server.readAllPages(Account.layout.template(), from: BlogSpaces.accounts).compactMap(Account.init)
            .filter { $0.standing != .deleted }
    }

    /// The account as this server's index has it.
    package func account(named name: AccountName) -> Account? { index.read { $0.account(name) } }

    /// The same for a route that visitors may use.
    package func account(named name: AccountName, for reader: Reader?) -> Account? {
        index.read { $0.account(name, for: reader) }
    }

    /// Whether the reader may know that the account exists.
    package func isKnown(_ account: Account, to reader: Reader?) -> Bool {
        reader != nil || index.read { !$0.outsiders.hide(account.name, from: nil) }
    }

    /// Whether another local account goes by the same name.
    package func hasNamesake(_ account: Account) -> Bool { index.read { $0.accounts.hasNamesake(account) } }

    /// The account whose name somebody wrote. A remote handle may have passed from one account to another.
    package func account(handle: AccountName) -> Account? {
        index.read { $0.federation.account(handle: handle) ?? $0.account(handle) }
    }

    /// Whether a mention of the account's handle still reaches this account.
    package func holdsHandle(_ account: Account) -> Bool { self.account(handle: account.handle)?.name == account.name }

    /// Whether there was an account with this name. The name stays taken.
    package func isDeleted(_ name: AccountName) -> Bool { index.read { $0.accounts.isDeleted(key: name.key) } }

    /// The people whom a text mentions. A mention of nobody is left out.
    package func people(mentionedIn text: String) -> [Account] {
        // Most texts have no `@`. 0xEF is the first byte of the full-width `@`.
        guard text.utf8.contains(where: { $0 == UInt8(ascii: "@") || $0 == 0xEF }) else { return [] }
        return MessagePart.parts(of: text).compactMap { part in
            if case .mention(let name) = part { account(named: AccountName(name)) } else { nil }
        }
    }

    /// The account with an id that a client sent. Some clients in browsers store it as a double, which loses the last digits.
    package func account(_ id: TupleID) -> Account? {
        index.read { state in
            if let key = state.accounts.key(forID: id) { return state.accounts[key] }
            guard id.rawValue >= Account.strangers else {
                let sent = id.rawValue
                let near = (sent - min(sent, 64)...sent + 64).filter { Double($0) == Double(sent) }
                let keys = near.compactMap { state.accounts.key(forID: TupleID($0)) }
                return keys.count == 1 ? state.accounts[keys[0]] : nil
            }
            if let remote = state.federation.account(id: id) { return remote }
            return state.people.all.lazy.filter { !$0.posts.isEmpty }.map { Account.stranger($0.name) }
                .first { $0.id == id }
        }
    }

    /// The active admins, whom people can ask for help. The first admin comes first.
    package var admins: [Account] {
        index.read { state in
            state.accounts.all.filter { $0.role == .admin && $0.standing == .active }.sorted { $0.id < $1.id }
        }
    }
}

extension AccountService {
    /// - Parameter isForOutsider: whether a visitor or another instance gets the numbers.
    package func counts(of name: AccountName, isForOutsider: Bool) -> AccountCounts {
        index.read { state in
            let isLimited = isForOutsider && state.outsiders.include(nil)
            var counts = isLimited ? state.outsiders.counts(of: name) : state.statuses.counts(of: name)
            // A remote account's own instance knows more.
            if let totals = state.federation.actors[name]?.survey?.totals, totals.count == 3 {
                (counts.followers, counts.following) = (
                    max(counts.followers, totals[0]), max(counts.following, totals[1])
                )
                counts.posts = max(counts.posts, totals[2])
            }
            return counts
        }
    }
}
