import BlogModel
import Synchronization
import TupleSpace

/// Writes the records of one attempt to finish a restore. A record that the cluster refuses is left out, so that the restore ends. It may have
/// restricted somebody, so the site then stays closed until an admin has seen the list.
package final class RestoreWriter: BlogService {
    package let database: BlogDatabase
    private let entries = Mutex<(harmless: Set<LeftOutRecords.Entry>, refused: Set<LeftOutRecords.Entry>)>(([], []))

    package init(_ database: BlogDatabase) { self.database = database }

    package var needsAdmin: Bool { entries.withLock { !$0.refused.isEmpty } }

    /// The lines for the admins' page.
    package var actions: [UndoneAction] {
        let (harmless, refused) = entries.withLock { $0 }
        return refused.sorted().map { UndoneAction(.refusedRecord, AccountName($0.owner), detail: $0.kind) }
            + harmless.sorted().map { UndoneAction(.leftOutRecord, AccountName($0.owner), detail: $0.kind) }
    }

    /// Reports a record whose loss gives nobody access.
    package func noteHarmless(_ kind: String, of owner: AccountName?) {
        log.leftOut.report(kind, of: owner, from: .restore)
        entries.withLock { _ = $0.harmless.insert(.init(kind, of: owner, from: .restore)) }
    }

    /// - Parameter restricts: false if the record only grants or informs.
    /// - Returns: false if it was left out.
    @discardableResult
    package func write(_ kind: String, of owner: AccountName?, restricts: Bool = true, _ body: () async throws -> Void)
        async throws -> Bool
    {
        if try await log.leftOut.skipIfRefused(kind, of: owner, from: .restore, body) { return true }
        let entry = LeftOutRecords.Entry(kind, of: owner, from: .restore)
        entries.withLock { _ = restricts ? $0.refused.insert(entry) : $0.harmless.insert(entry) }
        return false
    }

    /// Writes many records in few transactions. Other instances have learned of them from the original site, so nothing is sent.
    package func write(_ records: [CarriedRights.Record], by steps: (CarriedRights.Record) -> [Transaction.Step])
        async throws
    {
        // The order of a group's memberships decides who inherits it.
        let (ofTopics, others) = (
            records.filter { $0.space == BlogSpaces.topics }, records.filter { $0.space != BlogSpaces.topics }
        )
        // If the memory runs out, that should hit the member with the most records.
        let byOwner = Dictionary(grouping: others) { LeftOutRecords.describe($0.fields, in: $0.space).owner }
        let ordered = ofTopics + byOwner.values.sorted { $0.count < $1.count }.flatMap { $0 }
        for batch in ordered.batches(ofSteps: BlogDatabase.tuplesAtOnce, steps) {
            do {
                try await database.commit(BlogTransaction(batch.flatMap(steps), federating: .nothing))
            } catch let failure as Failure where failure.isRefusal {
                try await batch.map { ($0, steps($0)) }.forEachConcurrently { [self] record, steps in
                    let (kind, owner) = LeftOutRecords.describe(record.fields, in: record.space)
                    try await write(kind, of: owner) {
                        try await database.commit(BlogTransaction(steps, federating: .nothing))
                    }
                }
            }
        }
    }
}
