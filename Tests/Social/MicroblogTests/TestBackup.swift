import ByteCoding
import Microblog
@testable import MicroblogFixtures
import Testing
@testable import TupleSpace
import Waiting

/// The tuples of a site at one moment.
struct TestBackup {
    private let machine: StateMachine

    init(of store: InMemoryTupleStore) async throws {
        var machine = try await store.follow([]).state
        // The store that holds the copy opens this session again.
        var (writer, batch, applied) = (ByteWriter(), BatchWriter(), Applied())
        TupleSpace.Operation.endSession.encode(into: &writer)
        writer.bytes.withUnsafeBytes {
            batch.append(CommandHeader(session: SessionID(.max), sequence: 0), operation: $0)
        }
        let next = machine.appliedIndex + 1
        batch.finish(leaseTime: 0, wallStamp: 1).withUnsafeBytes { machine.apply($0, at: next, into: &applied) }
        // The state of a feed has no feature level.
        machine.featureLevel = FeatureLevels.highest
        self.machine = machine
    }

    /// Goes back to this moment, with the present state of the site as the end of its log.
    func goBack(from site: Microblog, _ body: (Microblog) async throws -> Void) async throws {
        let (time, now) = (WallTime(milliseconds: machine.wallStamp), site.clock.now)
        let later = try await site.restoring.endState(forRestoreTo: time)
        let note = RestoreNote(reach: RestoreReach(stateTime: time, knownUntil: now), isEndOfLog: false, later: later)
        try await restore(later: note.encoded, body)
    }

    func restore(
        later: [UInt8], server: CountedBackups? = nil, _ body: (Microblog) async throws -> Void
    ) async throws {
        // The restore is later than everything in the latest state.
        try await Task.sleep(for: .milliseconds(5))
        let store = InMemoryTupleStore(holding: machine)
        var settings = Microblog.Settings()
        settings.backups = server
        settings.restored = RestoredData(cluster: "c1", time: BlogClock(store.clock).now, later: later)
        let blog = Microblog(store: ActionCheckingStore(store, CommittedActions()), settings: settings)
        #expect(try await blog.restoring.stage() == .running)
        let running = Task { await blog.run() }
        defer { running.cancel() }
        try await eventually("the restore is finished") { try await blog.restoring.stage() != .running }
        try await body(blog)
    }

}
