import BlogIndexing
import BlogModel
import BlogStore
import BlogText
import Localization
import TupleSpace

/// Finds the groups that a post names. A name that does not resolve refuses the post, which would otherwise get more readers.
struct NamedGroups: BlogService {
    let database: BlogDatabase
    let author: Account
    /// The groups that the post has for other reasons.
    let context: [GroupID]

    /// If the draft's topic is a `!name`, the group replaces it.
    /// - Returns: also `AudienceSigns.addressesGroup`.
    func resolve(_ draft: inout Draft, saying text: String) async throws -> (groups: [GroupID], isAddressed: Bool) {
        let chosen = draft.chosenTopic?.hashtag.flatMap { GroupWord.all(in: $0).first }.flatMap {
            $0.isExplicit ? $0 : nil
        }
        let (written, others) = (words(in: text), words(in: draft.details.warning) + [chosen].compactMap { $0 })
        let all = written + others
        // The author may have just joined at another server.
        let isOutside = context.contains { id in
            !id.isHashtag && !index.read { $0.groups.isMember(author.name, of: id) }
        }
        if isOutside || draft.labelledGroup != nil || all.contains(where: \.isExplicit)
            || !all.isEmpty && !index.read(\.topicRights.isEmpty)
        {
            try await database.catchUp(.linearizable)
        }
        guard !all.isEmpty || draft.labelledGroup != nil else { return ([], false) }
        let found = try resolve(all)
        if chosen != nil, case let group?? = found.last { draft.topic = group.topic }
        if let label = draft.labelledGroup {
            guard let group = try group(named: label, names) else { throw Self.noGroup("!" + label) }
            return ([group] + found.compactMap { $0 }, true)
        }
        let isAddressed = found.indices.contains { place in
            found[place] != nil
                && (all[place].isFirst
                    || place < written.count && text[..<all[place].range.lowerBound].last == "\n"
                        && text[all[place].range.upperBound...].first?.isNewline != false)
        }
        return (found.compactMap { $0 }, isAddressed)
    }

    /// The words that may name groups. A person comes before a group of the same name.
    func words(in text: String) -> [GroupWord] {
        GroupWord.all(in: text).filter { word in
            guard word.isMention else { return true }
            // The signs at its end may be markup or punctuation.
            let bare = String(word.name.reversed().drop { $0 == "_" || $0 == "-" }.reversed())
            return index.read {
                $0.accounts[AccountName(word.name).key] == nil && $0.accounts[AccountName(bare).key] == nil
            }
        }
    }

    /// - Returns: the group of each word; nil for an ordinary word.
    func resolve(_ words: [GroupWord]) throws(BlogError) -> [GroupID?] {
        guard !words.isEmpty else { return [] }
        let names = names
        return try words.map { word throws(BlogError) in
            if let group = try group(
                named: word.name, sign: word.isMention ? "@" : "!", isCasual: !word.isExplicit && !word.isFirst, names)
            {
                return group
            }
            if word.isExplicit, mustResolve(word, names) { throw Self.noGroup("!" + word.name) }
            return nil
        }
    }

    private var names: GroupNames { index.read { $0.groups.names(knownTo: author.name) } }

    private func group(named name: String, sign: String = "!", isCasual: Bool = false, _ names: GroupNames)
        throws(BlogError) -> GroupID?
    {
        switch names.meaning(of: name, in: context, isCasual: isCasual) {
        case .group(let id): return id
        case .unknown: return nil
        case .former: throw Self.noGroup(sign + name)
        case .unclear(let ids):
            let choices = index.read { state in ids.compactMap { state.groups[$0] } }.map { group in
                "!\(group.label.longName)" + (group[.founder].names.first.map { " (@\($0))" } ?? "")
            }.sorted().joined(separator: ", ")
            guard ids.count > 1 else {
                throw BlogError(
                    .invalid,
                    "Another member has added you to a group of this name. To post there, write its long name once: \(choices)"
                )
            }
            throw BlogError(
                .invalid, "It is not clear which group \(sign + name) means. Write one of these: \(choices)")
        }
    }

    /// This never depends on the name of a private group that the author does not know.
    private func mustResolve(_ word: GroupWord, _ names: GroupNames) -> Bool {
        if names.hasPrivateGroup || PostTopic("!" + word.name).isGroup { return true }
        let (key, isAddress) = (word.key, word.isFirst && !author.profile.isBot)
        return index.read { state in
            state.topicRights.all.contains { $0.isGroup && ($0.isOpen ? $0.label.keys.contains(key) : isAddress) }
        }
    }

    private static func noGroup(_ name: String) -> BlogError {
        BlogError(
            .notAllowed,
            "You are in no group called \(name). Correct that name, or put it between backticks if it is only a word.")
    }
}
