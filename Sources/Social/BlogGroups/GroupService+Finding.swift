import BlogIndexing
import BlogModel
import BlogStore
import BlogText
import Localization
import TupleSpace

/// Lists and finds groups. Outsiders get the same answer for a private group as for one that does not exist.
extension GroupService {
    /// The user's own groups.
    package func groups(of user: SignedInUser) -> [BlogGroup] {
        shown(to: user) { state in state.groups.ids(of: user.name).compactMap { state.groups[$0] } }
    }

    /// The user's own groups, in no order. Every page of a club asks.
    package func labels(of user: SignedInUser) -> [GroupLabel] { index.read { $0.groups.labels(of: user.name) } }

    /// The groups in which the user may post, in no order. Every post form asks, so this spares the work of `BlogGroup.name`.
    package func labels(postableBy user: SignedInUser) -> [GroupLabel] {
        index.read { $0.groups.labels(postableBy: user) }
    }

    /// Whether the user's posts for members go to the Home of all of them.
    package func reachesAllMembers(_ user: SignedInUser) -> Bool {
        index.read { $0.groups[.everybody]?.mayPost(user) == true }
    }

    /// Nil unless the user may know of the group.
    package func label(of id: GroupID, for user: SignedInUser) -> GroupLabel? {
        index.read { $0.groups[id].flatMap { $0.isVisible(to: user) ? $0.label : nil } }
    }

    /// The groups that the user may know of without being a member.
    package func otherGroups(for user: SignedInUser) -> [BlogGroup] {
        shown(to: user) { $0.topicRights.all.filter { !$0.isMember(user.name) } }
    }

    package func group(_ id: GroupID, for user: SignedInUser) throws(BlogError) -> BlogGroup {
        guard let group = shown(to: user, { [$0.groups[id]].compactMap { $0 } }).first else { throw .noGroup }
        return group
    }

    /// - Parameter name: an id, a short name or a title.
    package func group(named name: String, for user: SignedInUser) throws(BlogError) -> BlogGroup {
        if let own = try Self.find(name, among: groups(of: user)) { return own }
        guard let other = try Self.find(name, among: otherGroups(for: user)) else { throw .noGroup }
        return other
    }

    /// Owners come first.
    package func members(of id: GroupID, for user: SignedInUser) throws(BlogError) -> [GroupMember] {
        guard let group = index.read({ $0.groups[id] }), group.isVisible(to: user) else { throw .noGroup }
        guard group.mayRead(user.name) || group.mayManage(user) else { return [] }
        let accounts = index.read { state in state.groups.members(of: id).compactMap { state.accounts[$0.key] } }
        return Self.members(accounts, of: group)
    }

    private func shown(to user: SignedInUser, _ select: (BlogIndex.State) -> [TopicState]) -> [BlogGroup] {
        let (groups, known, accounts) = index.read { (select($0), $0.groups.known(to: user.name), $0.accounts.count) }
        let names = GroupNames(of: user.name, known: known)
        let visible = groups.filter { $0.isVisible(to: user) }
        return Self.sorted(visible.map { BlogGroup($0, for: user, names: names, accounts: accounts) })
    }

    // MARK: - For operators, who have no index

    package func allGroups() async throws -> [BlogGroup] {
        var topics = [GroupID.everybody: TopicState(.everybody)]
        for template in [TopicRight.limits(), TopicRight.grants()] {
            for stored in try await server.readAllPages(template, from: BlogSpaces.topics) {
                guard let id = TopicRight.topic(of: stored).map(GroupID.init(topic:)) else { continue }
                topics[id, default: TopicState(id)].apply(stored.tuple.fields, stored.id, isPresent: true)
            }
        }
        let groups = topics.values.filter(\.isGroup)
        let (names, count) = (GroupNames(of: nil, known: groups), try await storedAccounts().count)
        return Self.sorted(groups.map { BlogGroup($0, for: nil, names: names, accounts: count) })
    }

    package func group(named name: String) async throws -> BlogGroup {
        guard let group = try Self.find(name, among: try await allGroups()) else { throw BlogError.noGroup }
        return group
    }

    package func members(of id: GroupID) async throws -> [GroupMember] {
        let group = try await database.topicState(id)
        guard group.isGroup else { throw BlogError.noGroup }
        return Self.members(try await storedAccounts().filter { group.isMember($0.name) }, of: group)
    }

    private func storedAccounts() async throws -> [Account] {
        try await database.readAll(Template(Account.layout.shape.templateFields), from: BlogSpaces.accounts)
            .compactMap(Account.init).filter { $0.standing != .deleted }
    }

    // MARK: - Finding and sorting

    private static func find(_ name: String, among groups: [BlogGroup]) throws(BlogError) -> BlogGroup? {
        if let group = groups.first(where: { $0.id.text == name || $0.id.isHashtag && $0.name == name }) {
            return group
        }
        let key = GroupWord.key(name)
        let found = groups.filter { group in
            let names = [group.label.name, group.label.longName, group.id.topic]
            return group.title == name || names.contains { GroupWord.key($0) == key }
        }
        guard found.count <= 1 else {
            let ids = found.map(\.id.text).joined(separator: ", ")
            throw BlogError(.invalid, "It is not clear which group \(name) means. Write one of these: \(ids)")
        }
        return found.first
    }

    private static func sorted(_ groups: [BlogGroup]) -> [BlogGroup] {
        groups.map { (key: $0.id == .everybody ? "" : Spelling.loose($0.title), group: $0) }
            .sorted { ($0.key, $0.group.id) < ($1.key, $1.group.id) }.map(\.group)
    }

    private static func members(_ accounts: [Account], of group: TopicState) -> [GroupMember] {
        let owners = Set(group.owners)
        let members = accounts.sorted { $0.name.key < $1.name.key }.map {
            GroupMember(account: $0, isOwner: owners.isEmpty ? group.isOwner($0) : owners.contains($0.name))
        }
        return members.filter(\.isOwner) + members.filter { !$0.isOwner }
    }
}
