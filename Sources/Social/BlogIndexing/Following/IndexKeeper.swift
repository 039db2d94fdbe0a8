import BlogModel
import FileSystems
import Glibc
import IndexRuntime
import Storage
import Synchronization
import TupleSpace

/// Keeps a server's index in a file of its data directory, and agrees with the server on the position from which a start continues.
///
/// The server calls `open` before it replays its log, and `resume` when it has applied exactly the entry that the file ends with. The file must
/// never fall behind the server's snapshot, so the server also asks before it finishes one. See `docs/decisions/index-file.md`.
package final class IndexKeeper: Sendable {
    /// A file that a start can continue, and the tuples at its position.
    struct Start: Sendable {
        var file: IndexFile
        var head: IndexHead
        var source: (tuples: StateMachine, feed: any ChangeFeed)?
    }

    enum Phase: Sendable {
        /// No file can be brought up to date now.
        case building
        /// A file is about to follow the log, unless the index stops first.
        case opening
        case following(IndexSaver)
        case stopped
    }

    private struct State {
        var origin = ""
        /// Each new file has a higher number than all others.
        var lastNumber = 0
        var start: Start?
        var phase = Phase.building
        /// The position of the newest snapshot, and the one that the file has even after a power cut.
        var wanted: UInt64 = 0
        var durable: UInt64 = 0
        var isFailing = false
    }

    /// The memory for chunks, by their largest size.
    package static let cacheBytes = 128 << 20
    /// How long a snapshot or a stop waits for a save. If the server ends before a late save, its next start rebuilds the index.
    private static let patience = Duration.seconds(5)
    private static let (prefix, suffix) = ("index-", ".sqlite")

    /// The spaces of the feed that `resume` needs, and its reader.
    package static var spaces: [String] { BlogIndex.spaces.map(\.space) }
    package static var reader: Credential { .user(BlogSpaces.server) }

    let cacheBytes: Int
    let tell: @Sendable (String) -> Void
    private let directory: String
    private let files: any FileSystem
    private let endProcess: @Sendable (String) -> Never
    private let state = Mutex(State())

    /// - Parameters:
    ///   - files: by default only the owner can read the file, because it has the audiences and earlier versions of private posts.
    ///   - tell: receives messages for operators.
    ///   - endProcess: is called with the reason if the file cannot be read while the index is in use.
    package init(
        directory: String, in files: (any FileSystem)? = nil, cacheBytes: Int = cacheBytes,
        tell: @escaping @Sendable (String) -> Void, endProcess: @escaping @Sendable (String) -> Never
    ) {
        self.directory = directory
        self.files = files ?? OwnerOnlyFileSystem()
        self.cacheBytes = cacheBytes
        self.tell = tell
        self.endProcess = endProcess
    }

    // MARK: - The server's side

    /// Looks for a file that this start can continue, and removes all others. The caller must have locked the directory.
    /// - Parameters:
    ///   - origin: names the server and its history. A file that was made under another name is not used.
    ///   - positions: the log entries at which the server can show its tuples: from its snapshot to the end of its log.
    /// - Returns: the entry that the file ends with; nil if the index must be built.
    package func open(origin: String, positions: ClosedRange<UInt64>) -> UInt64? {
        let numbers = numbersOfFiles()
        var start: Start?
        for number in numbers.sorted(by: >) {
            let file = file(numbered: number)
            guard start == nil, let head = usableHead(of: file, origin, positions) else { continue }
            file.isKept.store(true, ordering: .releasing)
            start = Start(file: file, head: head)
        }
        state.withLock {
            ($0.origin, $0.lastNumber, $0.start) = (origin, numbers.max() ?? 0, start)
            ($0.phase, $0.wanted) = (start == nil ? .building : .opening, positions.lowerBound)
        }
        return start?.head.position
    }

    private func numbersOfFiles() -> Set<Int> {
        do {
            let names = try files.list(directory).filter { $0.hasPrefix(Self.prefix) }
            return Set(
                names.compactMap { name in
                    name.firstRange(of: Self.suffix).flatMap {
                        Int(name[..<$0.lowerBound].dropFirst(Self.prefix.count))
                    }
                })
        } catch {
            endProcess("its index cannot be found: \(error)")
        }
    }

    private func usableHead(of file: IndexFile, _ origin: String, _ positions: ClosedRange<UInt64>) -> IndexHead? {
        func refuse(_ reason: String) -> IndexHead? {
            tell("\(file.path) is removed, because \(reason)")
            return nil
        }
        do {
            guard let bytes = try file.readHead() else { return refuse("it is incomplete") }
            guard let head = try IndexHead(bytes, format: IndexStore.format) else {
                return refuse("another version of the program has written it")
            }
            guard head.origin == origin else { return refuse("it is from another server, or from before a restore") }
            guard positions.contains(head.position) else {
                return refuse(
                    "it ends at log index \(head.position), and this server has only \(positions.lowerBound) to \(positions.upperBound)"
                )
            }
            return head
        } catch {
            return refuse("it cannot be read: \(error)")
        }
    }

    /// Takes the tuples after the entry that `open` has returned, and all later changes.
    package func resume(with tuples: StateMachine, _ feed: any ChangeFeed) {
        state.withLock { $0.start?.source = (tuples, feed) }
    }

    /// Waits until the file has everything up to a log entry on the disk, and no trace of what was deleted until then. This blocks.
    /// - Returns: false if the index has stopped before that entry. The server is stopping, too, and the snapshot would cost it a rebuild.
    package func prepareForSnapshot(at position: UInt64) -> Bool {
        let phase = state.withLock { state in
            state.wanted = max(state.wanted, position)
            return state.phase
        }
        if case .following(let saver) = phase { saver.request(position) }
        wait { state in
            if case .opening = state.phase { return true }
            if case .following = state.phase { return state.durable < position && !state.isFailing }
            return false
        }
        return state.withLock { if case .stopped = $0.phase { $0.durable >= position } else { true } }
    }

    /// Waits until an index whose task was cancelled has saved its last changes, and says so if it has not. This blocks.
    package func waitForLastSave() {
        wait { if case .following = $0.phase { true } else { false } }
        let isUnsaved = state.withLock { state -> Bool in
            if case .following = state.phase { return true }
            if case .opening = state.phase { state.phase = .stopped }
            return state.isFailing
        }
        guard isUnsaved else { return }
        tell("the index could not be saved before the stop. Nothing is lost, but the next start may take longer")
    }

    private func wait(while isPending: (State) -> Bool) {
        let deadline = ContinuousClock.now + Self.patience
        // Only threads whose own work takes far longer wait here, so they poll.
        while state.withLock({ isPending($0) }), .now < deadline { usleep(2_000) }
    }

    // MARK: - The index's side

    var origin: String { state.withLock { $0.origin } }

    /// The file that `open` has found. It is returned only once.
    func takeStart() -> Start? { state.withLock { $0.start.take() } }

    func newFile() -> IndexFile {
        file(
            numbered: state.withLock { state in
                state.lastNumber += 1
                return state.lastNumber
            })
    }

    private func file(numbered number: Int) -> IndexFile {
        IndexFile(path: "\(directory)/\(Self.prefix)\(number)\(Self.suffix)", in: files, endProcess: endProcess)
    }

    func enter(_ phase: Phase) {
        state.withLock { state in
            state.phase = phase
            // The file may be a new one.
            if case .following = phase { state.durable = 0 }
        }
    }

    /// The position that the file must reach on the disk; nil if it has.
    var awaited: UInt64? { state.withLock { $0.wanted > $0.durable ? $0.wanted : nil } }

    /// - Parameter durable: the position that a checkpoint has brought to the disk; nil if there was none.
    func noteSave(hasFailed: Bool, durable: UInt64?) {
        state.withLock { ($0.isFailing, $0.durable) = (hasFailed, durable ?? $0.durable) }
    }
}
