import RichText
import HTTPServer
import Microblog
import StarlingCollections
import Synchronization
import TupleJSON
import TupleSpace

/// Caches the texts of accounts and posts. Rights are checked for each request, before anything is read from here.
///
/// If you add a member to one of these entities, it must depend only on the source here. Otherwise, write it after the cached part.
final class EntityCache: Sendable {
    /// Everything on which an account's entity depends, except its counts.
    struct AccountSource: Equatable, Sendable {
        var account: Account
        /// The people whom the note and the fields mention.
        var people: [Account]
        var preferences: Preferences
        var descriptions = ProfileDescriptions()
        /// Whether the text lacks the addresses of the profile pictures, because those name a session.
        var isSigned = false
        var emoji: [CustomEmoji] = []
    }

    /// Everything on which the cached part of a post's entity depends.
    struct PostSource: Equatable, Sendable {
        /// The id of the post, or of somebody's boost of it.
        var id: TupleID
        var post: TupleID
        /// The author's name.
        var author: AccountName
        /// It stays in its box, because a copy is costly.
        var content: Status.Content
        /// Whether the text also has the members of `Entities.special`. Otherwise, the content lacks their sources.
        var isWhole: Bool
    }

    let accounts: TextCache<AccountSource>
    let posts: TextCache<PostSource>
    let wholeAccounts: AccountTexts

    init(sizes: CacheSizes) {
        accounts = TextCache(bytes: sizes.entities)
        posts = TextCache(bytes: sizes.entities)
        wholeAccounts = AccountTexts(bytes: sizes.wholeAccounts)
    }
}

/// The texts of accounts with their counts, which come from the index. Each is used only while the index has not changed since the text was begun.
final class AccountTexts: Sendable {
    /// Stands for the session in the texts of visitors, whose counts leave out hidden members.
    static let outsiders = TupleID(1)

    private struct CacheKey: Hashable {
        var account: TupleID
        var origin: HashedOrigin
        /// Zero for the text that all members share.
        var session: TupleID

        func hash(into hasher: inout Hasher) { hasher.combine(account.rawValue ^ origin.hash &+ session.rawValue) }
    }

    private struct Texts {
        var revision: UInt64 = 0
        var texts: ByteCache<CacheKey, (account: Account, text: [UInt8])>
    }

    private let texts: Mutex<Texts>

    init(bytes limit: Int) { texts = Mutex(Texts(texts: ByteCache(limit: limit))) }

    /// - Parameters:
    ///   - account: may be older than the revision, so a text for another version of the account is not used.
    ///   - revision: the index's revision before anything that `make` needs is read.
    func text(
        of account: Account, at origin: HashedOrigin, for session: TupleID = .zero, revision: UInt64,
        _ make: () -> [UInt8]
    ) -> [UInt8] {
        let key = CacheKey(account: account.id, origin: origin, session: session)
        let known = texts.withLock { $0.revision == revision ? $0.texts.value(for: key) : nil }
        if let known, known.account == account { return known.text }
        let text = make()
        texts.withLock { texts in
            if revision > texts.revision {
                texts.revision = revision
                texts.texts.removeAll()
            }
            guard revision == texts.revision else { return }
            texts.texts.set((account, text), for: key, bytes: text.count)
        }
        return text
    }
}
