import TupleSpace

/// Knows whether a `RebuildRequest` is newer than this index.
final class RebuildRequests: IndexTable {
    @exclusivity(unchecked) private var tuples = Latest<Void>()
    /// The id of the newest request that there was when the index was built.
    private let answered = StoredTotal<UInt64>(0)

    var isPending: Bool { tuples.id?.rawValue ?? 0 > answered.value }

    func change(_ id: TupleID, isPresent: Bool) { tuples.apply((), id, isPresent: isPresent) }

    /// Notes that the index was just built from all tuples.
    func noteBuild() { answered.value = tuples.id?.rawValue ?? 0 }
}
