/// Remembers long runs of rows that no longer count, in the lists of a tuple file, so that later searches jump over them.
///
/// Each server has other such rows until its next move, so no budget can charge for them. This changes no result.
struct StaleRuns: Sendable {
    struct Place: Hashable, Sendable {
        let key: UInt64
        let id: UInt64
        let isDescending: Bool
    }

    /// One in this many places of a run is remembered.
    static let interval = 16
    /// About 4 MiB.
    private static let limit = 65_536

    /// The log index of the file's last move. Only a move can make a row count again.
    private var move: UInt64 = 0
    private var ends: [Place: UInt64] = [:]

    /// The last id of the run, as far as it is known.
    func end(from place: Place, in disk: DiskTuples) -> UInt64? { disk.reference?.index == move ? ends[place] : nil }

    mutating func note(_ places: [Place], endAt end: UInt64, in disk: DiskTuples) {
        guard let index = disk.reference?.index else { return }
        if index != move || ends.count + places.count > Self.limit { (move, ends) = (index, [:]) }
        for place in places.prefix(Self.limit) { ends[place] = end }
    }
}
