import BlogIndexing
import BlogModel
import BlogStore
import BlogText
import Localization
import TupleSpace

/// Finds the groups that a post chooses by name. A name that does not resolve refuses the post, which would otherwise get more readers.
struct NamedGroups: BlogService {
    struct Found {
        var groups: [GroupID] = []
        /// See `AudienceSigns.addressesGroup`.
        var isAddressed = false
        var doubts: [AudienceSigns.Doubt] = []
    }

    let database: BlogDatabase
    let author: Account
    /// The groups that the post has for other reasons.
    let context: [GroupID]

    /// If the draft's topic is a `!name`, the group replaces it.
    func resolve(_ draft: inout Draft, saying text: String) async throws -> Found {
        let chosen = draft.chosenTopic?.hashtag.flatMap { GroupWord.all(in: $0).first }.flatMap {
            $0.form == .exact ? $0 : nil
        }
        let (written, others) = (words(in: text), words(in: draft.details.warning) + [chosen].compactMap { $0 })
        let all = written + others
        // The author may have just joined at another server.
        let isOutside = context.contains { id in
            !id.isHashtag && !index.read { $0.groups.isMember(author.name, of: id) }
        }
        if isOutside || draft.labelledGroup != nil || all.contains(where: \.needsGroup)
            || !all.isEmpty && !index.read(\.topicRights.isEmpty)
        {
            try await database.catchUp(.linearizable)
        }
        guard !all.isEmpty || draft.labelledGroup != nil else { return Found() }
        let names = names
        let found = try resolve(all, names)
        if chosen != nil, case let group?? = found.last { draft.topic = group.topic }
        if let label = draft.labelledGroup {
            guard let group = try group(named: label, names) else { throw Self.noGroup(label) }
            return Found(groups: [group] + found.compactMap { $0 }, isAddressed: true)
        }
        let isAddressed = found.indices.contains { place in
            found[place] != nil
                && (all[place].isFirst
                    || place < written.count && text[..<all[place].range.lowerBound].last == "\n"
                        && text[all[place].range.upperBound...].first?.isNewline != false)
        }
        let doubts = all.filter { !$0.chooses }.compactMap { word in
            names.ownGroup(called: word.name).map { AudienceSigns.Doubt(word, naming: $0, among: names) }
        }
        return Found(groups: found.compactMap { $0 }, isAddressed: isAddressed, doubts: doubts)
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

    func groups(chosenBy words: [GroupWord]) throws(BlogError) -> [GroupID] {
        words.isEmpty ? [] : try resolve(words, names).compactMap { $0 }
    }

    /// - Returns: the group that each word chooses; nil for an ordinary word.
    private func resolve(_ words: [GroupWord], _ names: GroupNames) throws(BlogError) -> [GroupID?] {
        try words.map { word throws(BlogError) in
            guard word.chooses else { return nil }
            if let group = try group(named: word.name, sign: word.sign, names) { return group }
            if word.needsGroup, mustResolve(word, names) { throw Self.noGroup(word.name, sign: word.sign) }
            return nil
        }
    }

    private var names: GroupNames { index.read { $0.groups.names(knownTo: author.name) } }

    private func group(named name: String, sign: String = "!", _ names: GroupNames) throws(BlogError) -> GroupID? {
        switch names.meaning(of: name, in: context) {
        case .group(let id): return id
        case .unknown: return nil
        case .former: throw Self.noGroup(name, sign: sign)
        case .unclear(let ids):
            let choices = index.read { state in ids.compactMap { state.groups[$0] } }.map { group in
                "!\(group.label.longName)" + (group[.founder].names.first.map { " (@\($0))" } ?? "")
            }.sorted().joined(separator: ", ")
            let problem =
                ids.count > 1
                ? Phrase("It is not clear which group \(sign + name) means. Write one of these: \(choices)")
                : Phrase(
                    "Another member has added you to a group of this name. To post there, write its long name once: \(choices)"
                )
            throw BlogError(.invalid, "\(problem) – \(Self.advice(on: name, sign: sign))")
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

    private static func noGroup(_ name: String, sign: String = "!") -> BlogError {
        BlogError(
            .notAllowed,
            "You are in no group called \(sign + name). If you meant a group, correct its name. \(advice(on: name, sign: sign))"
        )
    }

    private static func advice(on name: String, sign: String) -> Phrase {
        Phrase("If you meant no group, remove the “\(sign)” before “\(name)”.")
    }
}
