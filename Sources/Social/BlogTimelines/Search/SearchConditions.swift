import BlogIndexing
import BlogModel
import TupleSpace

/// Checks the conditions of a search that the search file cannot decide.
struct SearchConditions {
    let state: BlogIndex.State

    /// The query with the exact names of the people that it names, and with the reader's name for `me`.
    /// - Returns: nil if nothing can match, because a person or topic does not exist.
    func resolved(_ query: PostQuery, for reader: AccountName?) -> PostQuery? {
        var resolved = query
        resolved.parts = []
        for part in query.parts {
            guard let condition = self.resolved(part.condition, for: reader) else {
                if part.isExcluded { continue }
                return nil
            }
            var part = part
            part.condition = condition
            resolved.parts.append(part)
        }
        return resolved
    }

    private func resolved(_ condition: PostQuery.Condition, for reader: AccountName?) -> PostQuery.Condition? {
        func person(_ name: AccountName) -> AccountName? {
            if name.key == "me" { return reader }
            let name = state.readName(ofUser: name)
            return state.account(name, for: reader.map(Reader.member)) == nil ? nil : name
        }
        switch condition {
        case .from(let name): return person(name).map { .from($0) }
        case .to(let name): return person(name).map { .to($0) }
        case .library: return reader == nil ? nil : condition
        default: return condition
        }
    }

    /// Returns a test whether a post meets all conditions that are not `isExact`.
    /// - Parameter query: a query from `resolved`.
    func meets(_ query: PostQuery, for reader: Reader?) -> (TupleID) -> Bool {
        let (authors, access) = (Set(query.authors), state.access(for: reader))
        let person = reader.name.flatMap { state.people.number(of: $0) }
        let rest = query.parts.filter { part in
            if case .from = part.condition { return part.isExcluded }
            return !part.condition.isExact && part.condition != .anywhere
        }
        var topicKeys: [String: [String]] = [:]
        for case .topic(let name) in rest.map(\.condition) {
            topicKeys[name] = state.hashtags.spellings(of: TopicTable.key(name))
        }
        return { [topicKeys] id in
            guard authors.isEmpty || state.author(ofPost: id).map(authors.contains) ?? false else { return false }
            return rest.allSatisfy { part in
                meets(part.condition, id, reader.name, person, access, topicKeys) != part.isExcluded
            }
        }
    }

    private func meets(
        _ condition: PostQuery.Condition, _ id: TupleID, _ reader: AccountName?, _ person: PersonID?,
        _ access: ReadAccess, _ topicKeys: [String: [String]]
    ) -> Bool {
        switch condition {
        case .words, .phrase, .language, .anywhere: return true
        case .from(let name): return state.author(ofPost: id) == name
        case .to(let name): return isMeant(id, for: name)
        case .trait: return state.parent(of: id).map { state.posts[$0.post] != nil && access.allows($0.post) } ?? false
        case .time(let above, let below): return id > above && id < below
        case .topic(let name):
            return topicKeys[name, default: []].contains { key in
                state.topicLists.hasTopic(id, key) && state.topicRules.shows(id, under: key)
                    || state.limited[id]?.topic == key
            }
        case .library:
            guard let reader, let person else { return false }
            return state.author(ofPost: id) == reader || state.reactions.isMarked(id, .favourite, by: reader)
                || state.reactions.isMarked(id, .boost, by: reader)
                || state.reactions.hasBookmarked(id, person: person) || isMeant(id, for: reader)
        }
    }

    /// Whether a post replies to or mentions somebody.
    private func isMeant(_ id: TupleID, for name: AccountName) -> Bool {
        state.parent(of: id)?.author == name || state.mentions.notifiedUsers(of: id).contains(name)
    }
}
