import Localization
import Microblog
import Synchronization

/// Remembers the options for each user's groups, because every Home has a post form.
final class KnownGroupOptions: Sendable {
    private struct Entry {
        let groups: [GroupLabel]
        let language: String
        let options: [GroupOption]
    }

    /// The most users. The table starts again when it is full.
    private static let limit = 500

    private let known = Mutex<[AccountName: Entry]>([:])

    /// - Parameter groups: in any order.
    func options(for groups: [GroupLabel], of user: AccountName, _ say: Language) -> [GroupOption] {
        if let entry = known.withLock({ $0[user] }), entry.groups == groups, entry.language == say.code {
            return entry.options
        }
        let options = GroupOption.all(groups, keeping: nil, say)
        known.withLock { known in
            if known.count >= Self.limit { known = [:] }
            known[user] = Entry(groups: groups, language: say.code, options: options)
        }
        return options
    }
}
