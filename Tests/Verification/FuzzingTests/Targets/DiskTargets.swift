@testable import BlogIndexing
import ByteCoding
import IndexRuntime
import Microblog
@testable import TupleSpace

/// The formats that say what a server's tuple file and index file contain.
extension FuzzTarget {
    static let disks = [
        FuzzTarget(
            "thin-image",
            decoders: [
                "TupleSpace.StateBuild.readTupleFile(_:)", "TupleSpace.StateBuild.readDiskShare(_:)",
                "TupleSpace.StateBuild.readChangedTuple(_:)", "TupleSpace.StateBuild.attach(_:)",
                "TupleSpace.Restorer.finish(_:file:)", "TupleSpace.WorkShares.restoreDebt(from:)",
            ],
            factor: 2_048, base: 512 << 20, seeds: thinSeeds
        ) { bytes, tamper in try checkRewriting(bytes, tamper, by: rewriteThinImage) },
        FuzzTarget(
            "index-head", decoders: ["BlogIndexing.StoredTotal.open(_:)", "BlogIndexing.StoredTable.open(_:)"],
            seeds: { [headSeed] },
            check: { bytes, tamper in try checkRewriting(bytes, tamper, by: rewriteHead) }),
    ]

    /// - Parameter rewrite: decodes bytes and encodes the result; nil if it refuses them.
    private static func checkRewriting(
        _ bytes: UnsafeRawBufferPointer, _ tamper: Tamper, by rewrite: (UnsafeRawBufferPointer) -> [UInt8]?
    ) throws -> Verdict {
        guard let own = rewrite(bytes) else { return .refused }
        try require(tamper(own).withUnsafeBytes(rewrite) == own, "what was read and written reads as something else")
        return .accepted
    }

    // MARK: Thin snapshots

    private final class EmptyFile: TupleSource {
        func tuple(_ id: UInt64) -> FileTuple? { nil }
        func tuples(after id: UInt64) -> [FileTuple] { [] }
        func ids(under key: UInt64, from id: UInt64, descending: Bool, limit: Int) -> [UInt64] { [] }
    }

    private static func thinImage(of machine: StateMachine) -> [UInt8] {
        var bytes: [UInt8] = []
        machine.capture().encode(isThin: true) { bytes += $0 }
        return bytes
    }

    private static func rewriteThinImage(_ bytes: UnsafeRawBufferPointer) -> [UInt8]? {
        var restorer = StateMachine.Restorer()
        guard (try? restorer.consume(bytes)) != nil, restorer.isThin,
            let machine = try? restorer.finish(nil, file: EmptyFile())
        else { return nil }
        return thinImage(of: machine)
    }

    /// Posts of which all but a changed one have left memory.
    private static func thinSeeds() -> [[UInt8]] {
        var (machine, applied, raising) = (StateMachine(), Applied(), BatchWriter())
        func apply(_ batch: [UInt8]) {
            batch.withUnsafeBytes { machine.apply($0, at: machine.appliedIndex + 1, into: &applied) }
        }
        Samples.encoded(.raiseLevel(FeatureLevels.disk)).withUnsafeBytes {
            raising.append(CommandHeader(session: SessionID(0), sequence: 0), operation: $0)
        }
        apply(raising.finish(leaseTime: 0, wallStamp: 1_700_000_000_000))
        let post = Tuple([.string("ann"), .string("topic"), .string("text")])
        apply(Samples.batch(Array(repeating: .write(space: "blog", tuple: post), count: 3)))
        guard let move = machine.beginMove(keeping: 0, inStepsOf: .max) else { return [] }
        let reference = TupleFileReference(name: 1, index: move.index, lastID: move.extent.lastID)
        apply(Samples.batch([.replace(space: "blog", id: TupleID(reference.lastID), tuple: post)], from: 10))
        machine.finish(MovedTuples(file: EmptyFile(), reference: reference, bytes: 0))
        machine.evict(atMost: 10)
        var indebted = machine
        indebted.featureLevel = FeatureLevels.workBudget
        indebted.work.shares.charge(Limits.workPerCommand, to: 7, at: machine.leaseTime)
        return [thinImage(of: machine), thinImage(of: indebted)]
    }

    // MARK: The head of the index file

    private struct Row: FlatRow {
        var key: UInt64
    }

    private static var headSeed: [UInt8] {
        let table = StoredTable<Row>()
        _ = table.set(Row(key: 7))
        return head(of: [StoredTotal(UInt64(5)), table])
    }

    private static func head(of parts: [any StoredPart]) -> [UInt8] {
        var (changes, head) = (IndexFile.Changes(save: 1, removed: []), ByteWriter())
        for part in parts { part.save(to: &changes, head: &head, after: .max) }
        return head.bytes
    }

    private static func rewriteHead(_ bytes: UnsafeRawBufferPointer) -> [UInt8]? {
        let parts: [any StoredPart] = [StoredTotal(UInt64(0)), StoredTable<Row>()]
        var reader = ByteReader(bytes)
        for part in parts where (try? part.open(&reader)) == nil { return nil }
        return head(of: parts)
    }
}
