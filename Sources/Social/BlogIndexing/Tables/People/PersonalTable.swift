import BlogModel
import TupleSpace

/// Each user's pins, lists, filters, preferences and the like. A user without such records has no entry.
///
/// A dictionary that a method returns has the id of each item's tuple. These ids give the order of the items.
package final class PersonalTable: IndexTable {
    @exclusivity(unchecked) private var rows: [AccountName: BlogIndex.Personal] = [:]
    @exclusivity(unchecked) private(set) var collectionMarks = CollectionMarks()

    /// For several questions about one user.
    package subscript(name: AccountName) -> BlogIndex.Personal? { rows[name] }

    func preferences(of name: AccountName) -> Preferences? { rows[name]?.preferences?.preferences }
    package func pins(of name: AccountName) -> [TupleID: TupleID] { rows[name]?.pins ?? [:] }
    package func hasPinned(_ post: TupleID, _ name: AccountName) -> Bool { rows[name]?.pins[post] != nil }
    package func mutedThreads(of name: AccountName) -> [TupleID: TupleID] { rows[name]?.mutedThreads ?? [:] }
    package func featuredTopics(of name: AccountName) -> [String: TupleID] { rows[name]?.featuredTopics ?? [:] }
    package func endorsed(by name: AccountName) -> [AccountName: TupleID] { rows[name]?.endorsed ?? [:] }
    package func notes(of name: AccountName) -> [AccountName: TupleID] { rows[name]?.notes ?? [:] }
    package func filters(of name: AccountName) -> [TupleID: PostFilter] { rows[name]?.filters ?? [:] }
    package func collections(of name: AccountName) -> [TupleID: PeopleCollection] { rows[name]?.collections ?? [:] }
    package func list(_ id: TupleID, of name: AccountName) -> UserList? { rows[name]?.lists[id] }

    package func members(ofList id: TupleID, of name: AccountName) -> [AccountName: TupleID] {
        rows[name]?.members[id] ?? [:]
    }

    package func members(ofCollection id: TupleID, of name: AccountName) -> [AccountName: TupleID] {
        rows[name]?.collected[id] ?? [:]
    }

    /// The collections of all users that name somebody, in no order.
    package func collections(with member: AccountName) -> [(owner: AccountName, collection: PeopleCollection)] {
        rows.flatMap { owner, personal in
            personal.collections.values.filter { personal.collected[$0.id]?[member] != nil }.map { (owner, $0) }
        }
    }

    package func followOptions(of name: AccountName, about other: AccountName) -> FollowOptions? {
        rows[name]?.followOptions[other]?.followOptions
    }

    func changeCollectionMarks(_ change: (inout CollectionMarks) -> Void) { change(&collectionMarks) }

    func change(of name: AccountName, _ change: (inout BlogIndex.Personal) -> Void) {
        // The value is removed from the dictionary first, so that it is changed in place and not copied.
        var personal = rows.removeValue(forKey: name) ?? .init()
        change(&personal)
        if !personal.isBlank { rows[name] = personal }
    }
}
