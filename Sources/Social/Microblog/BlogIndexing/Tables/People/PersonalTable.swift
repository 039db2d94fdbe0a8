import TupleSpace

/// Each user's pins, lists, filters, preferences and the like. A user without such records has no entry.
///
/// A dictionary that a method returns has the id of each item's tuple. These ids give the order of the items.
final class PersonalTable: IndexTable {
    @exclusivity(unchecked) private var rows: [AccountName: BlogIndex.Personal] = [:]

    /// For several questions about one user.
    subscript(name: AccountName) -> BlogIndex.Personal? { rows[name] }

    func preferences(of name: AccountName) -> Preferences? { rows[name]?.preferences?.preferences }
    func pins(of name: AccountName) -> [TupleID: TupleID] { rows[name]?.pins ?? [:] }
    func hasPinned(_ post: TupleID, _ name: AccountName) -> Bool { rows[name]?.pins[post] != nil }
    func mutedThreads(of name: AccountName) -> [TupleID: TupleID] { rows[name]?.mutedThreads ?? [:] }
    func featuredTopics(of name: AccountName) -> [String: TupleID] { rows[name]?.featuredTopics ?? [:] }
    func endorsed(by name: AccountName) -> [AccountName: TupleID] { rows[name]?.endorsed ?? [:] }
    func notes(of name: AccountName) -> [AccountName: TupleID] { rows[name]?.notes ?? [:] }
    func filters(of name: AccountName) -> [TupleID: PostFilter] { rows[name]?.filters ?? [:] }
    func collections(of name: AccountName) -> [TupleID: PeopleCollection] { rows[name]?.collections ?? [:] }
    func list(_ id: TupleID, of name: AccountName) -> UserList? { rows[name]?.lists[id] }

    func members(ofList id: TupleID, of name: AccountName) -> [AccountName: TupleID] { rows[name]?.members[id] ?? [:] }

    func members(ofCollection id: TupleID, of name: AccountName) -> [AccountName: TupleID] {
        rows[name]?.collected[id] ?? [:]
    }

    /// The collections of all users that name somebody, in no order.
    func collections(with member: AccountName) -> [(owner: AccountName, collection: PeopleCollection)] {
        rows.flatMap { owner, personal in
            personal.collections.values.filter { personal.collected[$0.id]?[member] != nil }.map { (owner, $0) }
        }
    }

    func followOptions(of name: AccountName, about other: AccountName) -> FollowOptions? {
        rows[name]?.followOptions[other]?.followOptions
    }

    func change(of name: AccountName, _ change: (inout BlogIndex.Personal) -> Void) {
        // The value is removed from the dictionary first, so that it is changed in place and not copied.
        var personal = rows.removeValue(forKey: name) ?? .init()
        change(&personal)
        if !personal.isBlank { rows[name] = personal }
    }
}
