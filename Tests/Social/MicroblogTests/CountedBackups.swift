import Blobs
@testable import BlogOperations
import BlogStore
@testable import Microblog
import Synchronization

/// A place whose backups are only names.
final class CountedBackups: SiteBackups {
    struct State {
        var backups: [SavedBackup] = []
        /// What the server has done here, in order.
        var steps: [String] = []
        var warnings: [String] = []
        var fails = false
        var trialFails = false
        var hangs = false
        var trialHangs = false
        var rotationHangs = false
        var mountPoint = "/mnt"
        var isOnDataDisk = false
        var log = LogCopyState.current
        var isPublic = false
        /// The plan that the place has recorded, and that of the last rotation.
        var recorded: BackupPlan?
        var rotatedBy: BackupPlan?
        var keptReason: String?
        var formerPlan: BackupPlan?
        var isFormerMissing = false
        var members = ["a": "1", "b": "2"]
    }

    let state = Mutex(State())
    let (cluster, machine) = ("c1", "atlas")
    let serverName: String
    let place: String
    let isNamed: Bool
    let isBucket: Bool
    let turn: Int
    /// Whether native clients are refused; nil until the microblog has decided.
    let refusesClients = Mutex<Bool?>(nil)

    init(
        _ server: String = "a", place: String = "/backups", isNamed: Bool = true, isBucket: Bool = false, turn: Int = 0
    ) {
        (serverName, self.place, self.isNamed, self.isBucket, self.turn) = (server, place, isNamed, isBucket, turn)
    }

    var made: Int { steps.count { $0 == "make" } }
    var steps: [String] { state.withLock { $0.steps } }
    var warnings: [String] { state.withLock { $0.warnings } }
    var members: [String: String] { state.withLock { $0.members } }
    func change(_ body: (inout State) -> Void) { state.withLock { body(&$0) } }

    struct Full: Error, CustomStringConvertible { var description: String { "the disk is full" } }

    /// Polls, so that a test can end the hang by a change of the state, or by cancellation.
    private func wait(while hangs: (State) -> Bool = \.hangs) async throws {
        while state.withLock({ hangs($0) }) { try await Task.sleep(for: .milliseconds(10)) }
    }

    func backups() async throws -> [SavedBackup] {
        try await wait()
        return state.withLock { $0.backups }
    }
    func survey(_ history: SiteHistory) async throws -> PlaceSurvey {
        var survey = PlaceSurvey()
        survey.backups = try await backups().filter { $0.time.seconds >= history.began.seconds }
        (survey.mountPoint, survey.isOnDataDisk) = state.withLock { ($0.mountPoint, $0.isOnDataDisk) }
        (survey.isInUse, survey.isPublic) = state.withLock { (!$0.backups.isEmpty, $0.isPublic) }
        return survey
    }
    func make(_ name: String, in history: SiteHistory, unlessBeyond known: [SavedBackup]?) async throws -> String? {
        try state.withLock { state in
            guard !state.fails else { throw Full() }
            state.steps.append("make")
            state.backups.append(SavedBackup(name: name, time: SavedBackup.time(ofName: name) ?? .epoch, byteCount: 1))
            return state.backups.dropLast().last?.name ?? name
        }
    }
    func tryRestore(of base: String, until backup: String) async throws {
        change { $0.steps.append("try") }
        try await wait(while: \.trialHangs)
        if state.withLock({ $0.trialFails }) { throw Full() }
    }
    func rotate(_ history: SiteHistory, by plan: BackupPlan, inFormer former: String?) async throws -> RotationResult {
        change { ($0.steps, $0.rotatedBy) = ($0.steps + [former.map { "rotate \($0)" } ?? "rotate"], plan) }
        try await wait(while: \.rotationHangs)
        var result = RotationResult()
        (result.keptReason, result.isEmptied) = state.withLock { ($0.keptReason, !$0.isFormerMissing) }
        return result
    }
    func recordedPlan(of history: SiteHistory, inFormer former: String?) async throws -> BackupPlan? {
        state.withLock { former == nil ? $0.recorded : $0.formerPlan }
    }
    func record(_ plan: BackupPlan, of history: SiteHistory) async throws {
        try state.withLock { if $0.fails { throw Full() } else { $0.recorded = plan } }
    }
    func copyLog(of history: SiteHistory, beside saved: Backup?, isFinal: Bool) async throws -> LogCopyState {
        try await wait()
        return try state.withLock { if $0.fails { throw Full() } else { $0.log } }
    }
    func isGone(_ saved: Backup) async -> Bool { false }
    func setRefusesStrangers(_ refuses: Bool) {}
    func setAwaitsRestore(_ awaits: Bool) { refusesClients.withLock { $0 = awaits } }
    func restart() {}
    func warn(_ sentence: String) { change { $0.warnings.append(sentence) } }
    func open(_ name: String) async throws -> any OpenBlob { BytesInMemory([]) }
    func pictures(neededBy name: String) async throws -> Set<BlobID> { [] }
    func picture(_ id: BlobID) async throws -> [UInt8]? { nil }
}

/// The services of one server for its place, which run only when a test calls them.
struct BackupServer {
    let store: CountedBackups
    let service: BackupService
    let copy: LogCopyService
    let maker: BackupMaker

    init(_ blog: Microblog, _ store: CountedBackups = CountedBackups(), timeout: Duration = .seconds(60)) {
        self.store = store
        service = BackupService(database: blog.database, site: blog.site, store: store, timeout: timeout)
        copy = LogCopyService(backups: service, store: store, timeout: timeout)
        maker = BackupMaker(logCopy: copy)
    }

    /// Looks at the place afresh, and does what is due.
    func look(_ now: WallTime) async throws {
        _ = try await service.currentHealth()
        try await maker.look(now)
    }

    var health: BackupHealth { get async throws { try await service.health(at: service.clock.now) } }
}
