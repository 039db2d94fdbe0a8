import BlogModel
import TupleSpace

/// The posts that go to all members of a group. It knows groups by number, so a timeline compares no names.
struct GroupPostTable {
    /// The hash of a group's topic.
    typealias Number = UInt64

    private let lists = StoredLists()
    private let numbers = StoredIDTable<TupleID, Number>()
    private let hash = StoredHash()

    var isEmpty: Bool { numbers.isEmpty }

    func number(of group: GroupID) -> Number { hash.of(equal: group.topic) }
    func number(ofPost post: TupleID) -> Number? { isEmpty ? nil : numbers[post] }

    /// Nil if the group has no posts.
    subscript(number: Number) -> StoredList? { lists[number] }

    func insert(_ post: TupleID, in group: GroupID) {
        let number = number(of: group)
        numbers[post] = number
        lists.set(post, in: number, isPresent: true)
    }

    func remove(_ post: TupleID) {
        if let number = numbers.removeValue(forKey: post) { lists.set(post, in: number, isPresent: false) }
    }
}
