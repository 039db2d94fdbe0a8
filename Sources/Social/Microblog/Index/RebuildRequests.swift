import RecordCoding
import TupleSpace

/// An operator's wish that all servers rebuild their index. The tuple stays, so a server also hears of it after a stop or a crash.
struct RebuildRequests {
    static let layout = RecordLayout<NoColumns>(
        "rebuild index", in: BlogSpaces.settings, limits: .servers(.tiny, .passing), onAccountDeletion: .unaffected,
        afterRestore: .fromBackup)

    private var tuples = Latest<Void>()
    /// The id of the newest request that there was when the index was built.
    private let answered = StoredTotal<UInt64>(0)

    var isPending: Bool { tuples.id ?? 0 > answered.value }

    mutating func change(_ id: UInt64, isPresent: Bool) { tuples.apply((), id, isPresent: isPresent) }

    /// Notes that the index was just built from all tuples.
    func noteBuild() { answered.value = tuples.id ?? 0 }
}

extension SiteService {
    /// Makes each server build its index anew from the tuples. The former index serves meanwhile.
    package func rebuildIndex() async throws {
        let layout = RebuildRequests.layout
        try await database.submit(
            BlogTransaction([
                .takeIfAny(space: layout.space, .init(layout.template())), .write(layout.fields(), to: layout.space),
            ]))
    }
}
