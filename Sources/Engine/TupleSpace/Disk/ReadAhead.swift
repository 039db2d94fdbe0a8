/// Reads the rows of a long search many at a time. This changes no result.
struct ReadAhead {
    private static let mostRows = 128

    /// One of the keys that all candidates are under.
    private let key: UInt64
    private let isDescending: Bool
    private var rows: [FileTuple] = []
    private var place = 0
    /// Counts the rows that were asked for, and halves with each that was read in vain. A quarter as many are read ahead.
    private var streak = 0

    init(under key: UInt64, isDescending: Bool) {
        self.key = key
        self.isDescending = isDescending
    }

    /// - Parameter id: of a row that counts, in the order of the search.
    mutating func row(_ id: UInt64, in disk: borrowing DiskTuples) -> FileTuple? {
        streak += 1
        while place < rows.count, isDescending ? rows[place].id > id : rows[place].id < id {
            place += 1
            streak /= 2
        }
        if place == rows.count, streak >= 32 {
            (rows, place) = (
                disk.rows(under: key, from: id, descending: isDescending, limit: min(streak / 4, Self.mostRows)), 0
            )
        }
        guard place < rows.count, rows[place].id == id else { return disk.tuple(id) }
        place += 1
        return rows[place - 1]
    }
}
