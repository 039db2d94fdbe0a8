import BlogIndexing
import BlogModel
import BlogText
import Localization

/// Decides which groups the `!words` of a post mean. In doubt it refuses the post, which would otherwise get more readers.
struct NamedGroups {
    private let known: [TopicState]
    private let names: GroupNames
    private let index: BlogIndex
    private let author: AccountName

    init(of author: AccountName, in index: BlogIndex) {
        known = index.read { $0.groups.known(to: author) }
        names = GroupNames(known.map { ($0.id, $0.names) })
        self.index = index
        self.author = author
    }

    static func words(in text: String, _ details: PostDetails) -> [String] {
        GroupWords.all(in: text) + GroupWords.all(in: details.warning)
    }

    /// - Parameter context: the topics that the post has for other reasons. They decide between groups of the same name.
    /// - Returns: the group of each word; nil for an ordinary word.
    func resolve(_ words: [String], context: [GroupID]) throws(BlogError) -> [GroupID?] {
        lazy var open = GroupNames(
            index.read { $0.topicRights.all.filter(\.isOpen) }.map { ($0.id, Array($0.names.prefix(1))) })
        var found: [GroupID?] = []
        for word in words {
            let named = names.groups(named: word)
            let meant = named.union(names.groups(resembling: word))
            if let id = context.first(where: meant.contains) {
                found.append(id)
            } else if meant.isEmpty, !PostTopic("!" + word).isGroup, open.groups(named: word).isEmpty {
                found.append(nil)
            } else if own(among: meant).isEmpty {
                throw BlogError(
                    .notAllowed, "You are not in the group !\(word). Join it, or remove that word to post for others.")
            } else if named.count == 1, meant == named {
                found.append(named.first)
            } else {
                throw unclear("!" + word, between: meant)
            }
        }
        return found
    }

    /// Refuses a text in which a misplaced space may hide the name of one of the author's groups.
    /// - Parameter topics: those that the post has anyway.
    func checkDoubts(in text: String, besides topics: [GroupID]) throws(BlogError) {
        let doubted = names.groups(doubtedIn: text, besides: topics)
        guard let name = own(among: doubted).map(names.address).min() else { return }
        throw BlogError(
            .invalid, "It is not clear whether you mean \(name). Write that name between spaces, without formatting.")
    }

    private func own(among ids: Set<GroupID>) -> [TopicState] {
        known.filter { ids.contains($0.id) && ($0.isMember(author) || $0.posters.contains(author)) }
    }

    private func unclear(_ name: String, between ids: Set<GroupID>) -> BlogError {
        let choices = own(among: ids).map(names.address).sorted().joined(separator: ", ")
        return BlogError(.invalid, "It is not clear which group \(name) means. Write one of these: \(choices)")
    }
}
