import BlogIndexing
import BlogModel
import BlogStore
import BlogText
import Localization
import TupleSpace

/// Topics with limited access: who may post there, and who may read.
extension SiteService {
    /// The topic's name in the spelling under which its rights are stored, or cleaned up if it has none.
    private func ownName(ofTopic topic: String) async throws -> String {
        let plain = PostRules.plain(topic: topic)
        guard GroupID(topic: plain).isHashtag else {
            throw BlogError(.invalid, "This name is reserved for groups. Manage a group on its own page.")
        }
        // A topic whose rights were stored as `#board` keeps them.
        for name in plain == topic ? [plain] : [topic, plain] {
            if let name = try await nameWithRights(TopicTable.key(name)) { return name }
        }
        return plain
    }

    /// The spelling under which a topic's rights are stored; nil if it has none.
    private func nameWithRights(_ key: String) async throws -> String? {
        // Tuples with two fields limit access, and decide the spelling before those that name people.
        for arity in 2...3 {
            let any = Template(Array(repeating: .any, count: arity))
            let names = try await server.readAllPages(any, from: BlogSpaces.topics)
                .compactMap(TopicRight.topic).filter { TopicTable.key($0) == key }
            if let name = Spelling.written(names) { return name }
        }
        return nil
    }

    /// The topic's rights; nil if everybody may post and read there, or the reader may not know of it.
    package func rights(of topic: String, for reader: AccountName?) -> TopicRights? {
        index.read { state in
            let key = TopicTable.key(state.topicRules.readName(ofTopic: topic))
            guard let rights = state.topicRights[key], rights.id.isHashtag, rights.isRestricted || rights.isPrivate
            else { return nil }
            return state.topicRules.isVisible(key, to: reader) ? rights.rights : nil
        }
    }

    package func rights(of topic: String) async throws -> TopicRights {
        let topic = try await ownName(ofTopic: topic)
        func names(_ kind: String) async throws -> [AccountName] {
            let template = TopicRight.grants(kind, in: topic)
            return try await server.readAll(template, from: BlogSpaces.topics, page: Page(limit: Limits.pageTuples))
                .tuples
                .compactMap(TopicRight.user)
        }
        func isPresent(_ kind: String) async throws -> Bool {
            try await server.read(
                TopicRight.limits(kind, of: topic), from: BlogSpaces.topics, timeout: .none, consistency: .linearizable
            ).tuple != nil
        }
        var rights = TopicRights()
        rights.isRestricted = try await isPresent(TopicRight.restricted)
        rights.isPrivate = try await isPresent(TopicRight.isPrivate)
        rights.posters = try await names(TopicRight.poster)
        rights.readers = try await names(TopicRight.reader)
        return rights
    }

    /// All topics with limited access, in ascending order.
    package func topicsForSome() async throws -> [String] {
        let rows = try await server.readAllPages(TopicRight.limits(), from: BlogSpaces.topics)
            .compactMap { TopicRight.Row($0.tuple.fields.compactMap(\.text)) }
        return Dictionary(grouping: rows) { GroupID(topic: $0.topic) }
            .filter { id, rows in id.isHashtag && !rows.contains { $0.tag == GroupMark.deleted.rawValue } }
            .compactMap { Spelling.written($0.value.map(\.topic)) }.sorted()
    }

    /// Sets all rights of a topic. It writes only the differences, and restrictions first.
    /// - Returns: the topic's name in the spelling under which its rights are stored.
    @discardableResult
    package func setRights(_ new: TopicRights, of topic: String, by user: SignedInUser) async throws -> String {
        if let problem = PostRules.problem(topic: PostRules.plain(topic: topic)) { throw problem }
        func accounts(_ names: [AccountName]) throws -> Set<AccountName> {
            try Set(
                names.map { name in
                    guard let account = self.accounts.account(named: name) else {
                        throw BlogError(.invalid, "There is no account \(name).")
                    }
                    return account.name
                })
        }
        let (posters, readers) = (try accounts(new.posters), try accounts(new.readers))
        let topic = try await ownName(ofTopic: topic)
        let old = try await rights(of: topic)
        var closing: [TopicChange] = []
        var opening: [TopicChange] = []
        func set(_ change: TopicChange, _ isClosed: Bool) {
            if isClosed { closing.append(change) } else { opening.append(change) }
        }
        if old.isRestricted != new.isRestricted { set(.restricted(new.isRestricted), new.isRestricted) }
        if old.isPrivate != new.isPrivate { set(.isPrivate(new.isPrivate), new.isPrivate) }
        for name in posters.symmetricDifference(old.posters).sorted() {
            set(.poster(name, posters.contains(name)), !posters.contains(name))
        }
        for name in readers.symmetricDifference(old.readers).sorted() {
            set(.reader(name, readers.contains(name)), !readers.contains(name))
        }
        try await TopicChanges(closing + opening, to: topic, by: .user(user), in: database).commit()
        return topic
    }

    /// Changes a right for an operator, whose name comes from their key.
    package func change(_ topic: String, _ change: TopicChange, by who: AccountName) async throws {
        if let problem = PostRules.problem(topic: PostRules.plain(topic: topic)) { throw problem }
        let topic = try await ownName(ofTopic: topic)
        var changes = [change]
        switch change {
        case .poster(let name, let isSet):
            if let known = try await accountToName(name, isSet), known != name {
                changes = isSet ? [.poster(known, true)] : [change, .poster(known, false)]
            }
        case .reader(let name, let isSet):
            if let known = try await accountToName(name, isSet), known != name {
                changes = isSet ? [.reader(known, true)] : [change, .reader(known, false)]
            }
        case .restricted, .isPrivate: break
        }
        try await TopicChanges(changes, to: topic, by: .operator(who), in: database).commit()
    }

    /// Refuses to give rights to a name without an account, because whoever takes that name later would get them.
    private func accountToName(_ name: AccountName, _ isSet: Bool) async throws -> AccountName? {
        let known = try await database.currentAccount(name)?.name
        if known == nil, isSet, try await accounts.hasAccounts() {
            throw BlogError(.invalid, "There is no account \(name).")
        }
        return known
    }
}
