import Localization
import Microblog
import Synchronization

/// Remembers one part of each user's pages, which is made again only if its source or its language has changed.
final class LastResults<Source: Equatable & Sendable, Result: Sendable>: Sendable {
    private struct Entry {
        let source: Source
        let language: String
        let result: Result
    }

    /// The most users. The table starts again when it is full.
    private static var limit: Int { 500 }

    private let known = Mutex<[AccountName: Entry]>([:])

    func result(for source: Source, of user: AccountName, _ say: Language, make: () -> Result) -> Result {
        if let entry = known.withLock({ $0[user] }), entry.source == source, entry.language == say.code {
            return entry.result
        }
        let result = make()
        known.withLock { known in
            if known.count >= Self.limit { known = [:] }
            known[user] = Entry(source: source, language: say.code, result: result)
        }
        return result
    }
}
