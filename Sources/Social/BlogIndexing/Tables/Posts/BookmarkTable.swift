import TupleSpace

/// The people who have bookmarked each post.
package struct BookmarkTable {
    private struct Row: FlatRow, FlatKey {
        var post: Halves
        var person: PersonID

        var key: Self { self }

        static func == (one: Self, other: Self) -> Bool {
            (one.post.value, one.person) == (other.post.value, other.person)
        }
        static func < (one: Self, other: Self) -> Bool {
            (one.post.value, one.person) < (other.post.value, other.person)
        }
    }

    private let rows = StoredTable<Row>()

    func set(_ post: TupleID, by person: PersonID, isPresent: Bool) {
        let row = Row(post: Halves(post), person: person)
        if isPresent { rows.set(row) } else { rows.remove(row) }
    }

    func contains(_ post: TupleID, by person: PersonID) -> Bool { rows[Row(post: Halves(post), person: person)] != nil }

    package func readers(of post: TupleID) -> [PersonID] {
        var people: [PersonID] = []
        rows.forEach(from: Row(post: Halves(post), person: .zero), to: Row(post: Halves(post), person: .max)) { row in
            people.append(row.person)
            return true
        }
        return people
    }
}
