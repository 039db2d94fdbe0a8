import BlogText

/// Finds the groups that a `!word` may mean, among those of one person.
package struct GroupNames {
    private var whole: [String: Set<GroupID>] = [:]
    /// The single words of names.
    private var parts: [String: Set<GroupID>] = [:]
    /// The key of each group's current name.
    private var current: [(key: [Unicode.Scalar], id: GroupID)] = []
    /// Pages translate the title of the group of everybody, so people will try these words.
    private static let wordsForEverybody = Set(
        ["all", "everyone", "alle", "todo", "todos", "tous", "tout", "الجميع", "全員", "みんな"].map { GroupWords.key($0) })
    /// Shorter words resemble too many others.
    private static let shortestTypo = 4

    package init(_ groups: [(id: GroupID, names: [String])]) {
        for (id, names) in groups {
            for name in names + names.map({ Self.long($0, of: id) }) + [id.topic] {
                whole[GroupWords.key(name), default: []].insert(id)
            }
            for part in names.flatMap({ $0.split(separator: "-") }) {
                parts[GroupWords.key(part), default: []].insert(id)
            }
            if let name = names.first { current.append((Array(GroupWords.key(name).unicodeScalars), id)) }
        }
    }

    /// The short names of a group, the current one first.
    package static func all(of id: GroupID, _ profile: GroupProfile?) -> [String] {
        if id == .everybody { return [id.text] }
        return (profile?.names ?? []) + (id.isHashtag ? [GroupWords.name(ofTitle: id.topic)] : [])
    }

    /// A name that tells groups with the same title apart.
    package static func long(_ name: String, of id: GroupID) -> String {
        id.isHashtag || id == .everybody ? name : "\(name)-\(id.text.prefix(6))"
    }

    /// The groups with the longest name that the word begins with: `!choir-news` can mean the choir.
    package func groups(named word: String) -> Set<GroupID> {
        var (key, found) = ("", Set<GroupID>())
        for part in word.split(whereSeparator: { $0 == "-" || $0 == "_" }) {
            key += GroupWords.key(part)
            found = whole[key] ?? found
        }
        return found
    }

    /// The groups whose name the author may have tried to write, as in `!Book club` or `!chior`. Empty for an exact name.
    package func groups(resembling word: String) -> Set<GroupID> {
        let key = GroupWords.key(word)
        guard whole[key] == nil else { return [] }
        let typed = Array(key.unicodeScalars)
        let similar = current.filter { name, _ in
            // Some scripts have no space after a name.
            typed.starts(with: name) && name.last?.properties.generalCategory == .otherLetter
                || typed.count >= Self.shortestTypo && (name.starts(with: typed) || GroupWords.areClose(name, typed))
        }
        let first = GroupWords.key(word.prefix { $0 != "-" })
        return parts[first, default: Self.wordsForEverybody.contains(first) ? [.everybody] : []].union(
            similar.map(\.id))
    }

    /// The groups of a text's first doubtful name that fits none of these groups. "Everybody" is too common a word for that.
    package func groups(doubtedIn text: String, besides meant: [GroupID]) -> Set<GroupID> {
        GroupWords.doubtful(in: text).lazy.map { groups(named: $0).subtracting([.everybody]) }
            .first { !$0.isEmpty && $0.isDisjoint(with: meant) } ?? []
    }

    /// What the person types to post in a group, with its sign.
    package func address(of group: TopicState) -> String {
        guard !group.id.isHashtag else { return "#" + (group.spelling ?? group.id.topic) }
        guard let name = group.names.first else { return group.id.topic }
        let isClear = whole[GroupWords.key(name), default: []].isSubset(of: [group.id])
        return "!" + (isClear ? name : Self.long(name, of: group.id))
    }
}

extension GroupLabel {
    /// The text with a word that names the group, so that an app's copy stays there.
    func naming(in text: String) -> String {
        let address = name.isEmpty ? id.text : GroupNames.long(name, of: id)
        let keys = [name, address, id.text].map { GroupWords.key($0) }
        return GroupWords.all(in: text).contains { keys.contains(GroupWords.key($0)) } ? text : "\(text)\n\n!\(address)"
    }
}
