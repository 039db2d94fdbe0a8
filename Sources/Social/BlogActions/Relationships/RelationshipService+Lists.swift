import BlogIndexing
import BlogModel
import BlogStore
import BlogTimelines
import Localization
import TupleSpace

/// A user's lists of people whom they follow.
extension RelationshipService {
    /// The user's lists, oldest first.
    /// - Parameter member: if set, only lists with this person.
    package func lists(of name: AccountName, with member: AccountName? = nil) -> [UserList] {
        index.read { state in
            guard let personal = state.personal[name], let person = state.person(name) else { return [] }
            let lists = personal.lists.values.sorted { $0.id < $1.id }
            guard let member else { return lists }
            guard state.listTimelines.mayBeOnList(member, of: person) else { return [] }
            return lists.filter { personal.members[$0.id]?[member] != nil }
        }
    }

    package func list(_ id: TupleID, of name: AccountName) throws -> UserList {
        guard let list = index.read({ $0.personal.list(id, of: name) }) else { throw BlogError.noRecord }
        return list
    }

    package func add(_ list: UserList, as user: SignedInUser) async throws -> UserList {
        try list.check()
        guard lists(of: user.name).count < BlogLimits.lists else {
            throw BlogError(.tooMany, "You already have \(BlogLimits.lists) lists, the most you can.")
        }
        var new = list
        new.id = try await database.add(list.record(by: user.name), as: user)
        return new
    }

    package func changeList(
        _ id: TupleID, as user: SignedInUser, _ body: (inout UserList) throws -> Void
    ) async throws -> UserList {
        try await database.change(id, as: user, body)
    }

    package func deleteList(_ id: TupleID, as user: SignedInUser) async throws {
        try await database.delete(UserList.self, id, as: user)
        let members = PersonalRecord.Kind.listMember.template(by: user.name, about: .id(id))
        try await database.takeAll(members, BlogSpaces.own)
    }

    /// The people on the list whom its owner still follows, last added first. Pages use the ids of the tuples that added them.
    package func accounts(
        onList id: TupleID, of name: AccountName, _ page: StatusPage?
    ) throws -> AccountList {
        _ = try list(id, of: name)
        return timelines.accounts(page) { state in
            guard let person = state.person(name) else { return nil }
            return state.personal.members(ofList: id, of: name).filter {
                state.listTimelines.mayBeOnList($0.key, of: person)
            }
        }
    }

    /// - Throws: `notFound` if the user does not follow one of them, `invalid` if one is already on the list.
    package func add(_ names: [AccountName], toList id: TupleID, as user: SignedInUser) async throws {
        _ = try list(id, of: user.name)
        let (known, count, stranger) = index.read { state in
            let members = state.personal[user.name]?.members ?? [:]
            let person = state.person(user.name)
            let stranger = names.first { name in
                !(person.map { state.listTimelines.mayBeOnList(name, of: $0) } ?? false)
            }
            return (members[id] ?? [:], members.values.reduce(0) { $0 + $1.count }, stranger)
        }
        if let stranger {
            throw BlogError(.notFound, "You do not follow \(stranger): lists are for people you follow.")
        }
        if let there = names.first(where: { known[$0] != nil }) {
            throw BlogError(.invalid, "Validation failed: Account has already been taken: \(there) is on this list")
        }
        guard count + names.count <= BlogLimits.listMembers else {
            throw BlogError(
                .tooMany,
                "Your lists can have \(BlogLimits.listMembers) people in total, and they already have \(count).")
        }
        try await database.commit(
            as: user,
            groups: Set(names).sorted().map { name in
                let member = PersonalRecord.member(name, of: id, by: user.name)
                return [.takeIfAny(space: BlogSpaces.own, .init(member.template)), member.written]
            })
    }

    package func remove(_ names: [AccountName], fromList id: TupleID, as user: SignedInUser) async throws {
        _ = try list(id, of: user.name)
        for name in names { try await overruledImports(of: user).remove(.list, about: name, list: id) }
        try await database.commit(
            as: user,
            groups: Set(names).sorted().map { name in
                [.takeIfAny(space: BlogSpaces.own, .init(PersonalRecord.member(name, of: id, by: user.name).template))]
            })
    }

    /// Whether a new post or boost belongs on a list. Streams ask this.
    /// - Parameter publisher: the author of the post, or the person who boosted it.
    package func isOnList(_ id: TupleID, by publisher: AccountName, list: TupleID, of name: AccountName) -> Bool {
        index.read { $0.listTimelines.isOnList(id, by: publisher, list: list, of: name) }
    }
}

extension UserList: ChangeableRecord {
    package static let kind = PersonalRecord.Kind.list

    package func check(by _: AccountName, in _: BlogIndex) throws(BlogError) { try check() }
}
