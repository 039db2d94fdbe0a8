import BlogIndexing
import BlogModel
import BlogText
import Localization

/// Decides which groups the `!words` of a post mean. In doubt it refuses the post, which would otherwise get more readers.
struct NamedGroups {
    private let known: [TopicState]
    private let index: BlogIndex
    private let author: AccountName

    init(of author: AccountName, in index: BlogIndex) {
        known = index.read { $0.groups.known(to: author) }
        self.index = index
        self.author = author
    }

    static func words(in text: String, _ details: PostDetails) -> [String] {
        GroupWords.all(in: text) + GroupWords.all(in: details.warning)
    }

    /// - Parameter context: the topics that the post has for other reasons. They decide between groups of the same name.
    /// - Returns: the group of each word; nil for an ordinary word.
    func resolve(_ words: [String], context: [String]) throws(BlogError) -> [GroupID?] {
        let names = GroupNames(known.map { ($0.id, $0.names) })
        let context = context.map(GroupID.init(topic:))
        lazy var open = GroupNames(
            index.read { $0.topicRights.all.filter(\.isOpen) }.map { ($0.id, Array($0.names.prefix(1))) })
        var found: [GroupID?] = []
        for word in words {
            let named = names.groups(named: word)
            let meant = named.isEmpty ? names.groups(resembling: word) : named
            let own = known.filter { meant.contains($0.id) && ($0.isMember(author) || $0.posters.contains(author)) }
            if let id = context.first(where: meant.contains) {
                found.append(id)
            } else if meant.isEmpty, !GroupID.isReserved("!" + word), open.groups(named: word).isEmpty {
                found.append(nil)
            } else if own.isEmpty {
                throw BlogError(
                    .notAllowed, "You are not in the group !\(word). Join it, or remove that word to post for others.")
            } else if named.count == 1 {
                found.append(named.first)
            } else {
                let (name, choices) = ("!" + word, own.map(names.address).sorted().joined(separator: ", "))
                throw BlogError(.invalid, "It is not clear which group \(name) means. Write one of these: \(choices)")
            }
        }
        return found
    }
}
