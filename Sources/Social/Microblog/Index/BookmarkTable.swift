/// The people who have bookmarked each post.
struct BookmarkTable {
    private struct Row: FlatRow, FlatKey {
        var post: Halves
        var person: Int32

        var key: Self { self }

        static func == (one: Self, other: Self) -> Bool {
            (one.post.value, one.person) == (other.post.value, other.person)
        }
        static func < (one: Self, other: Self) -> Bool {
            (one.post.value, one.person) < (other.post.value, other.person)
        }
    }

    private let rows = StoredTable<Row>()

    mutating func set(_ post: UInt64, by person: Int32, isPresent: Bool) {
        let row = Row(post: Halves(post), person: person)
        if isPresent { rows.set(row) } else { rows.remove(row) }
    }

    func contains(_ post: UInt64, by person: Int32) -> Bool { rows[Row(post: Halves(post), person: person)] != nil }

    func readers(of post: UInt64) -> [Int32] {
        var people: [Int32] = []
        rows.forEach(from: Row(post: Halves(post), person: 0), to: Row(post: Halves(post), person: .max)) { row in
            people.append(row.person)
            return true
        }
        return people
    }
}
