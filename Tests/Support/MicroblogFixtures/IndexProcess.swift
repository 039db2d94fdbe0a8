@testable import BlogIndexing
import BlogStore
import FileSystems
import IndexRuntime
@testable import Microblog
import Simulation
import Synchronization
import Testing
import TupleSpace
import Waiting

/// One run of a server that only follows the tuples, and keeps its index on a simulated disk with a cache of one chunk.
final class IndexProcess: Sendable {
    /// What a power cut leaves, and what the server shows when its replay has reached the same position.
    struct Remains {
        var disk: SimulatedFileSystem
        var tuples: StateMachine
        var feed: any ChangeFeed

        var position: UInt64 { tuples.lastPosition.index }
    }

    private final class Messages: Sendable { let all = Mutex<[String]>([]) }

    let disk: SimulatedFileSystem
    let keeper: IndexKeeper
    let blog: Microblog
    private let store: InMemoryTupleStore
    private let messages = Messages()
    private let following = Mutex<Task<Void, Never>?>(nil)

    var log: [String] { messages.all.withLock { $0 } }
    var hasBuilt: Bool { log.contains { $0.hasPrefix("built the index") } }

    static func newDisk() throws -> SimulatedFileSystem {
        let disk = SimulatedFileSystem(seed: 1)
        try disk.createDirectory("data")
        return disk
    }

    /// - Parameters:
    ///   - positions: by default, the server can show the tuples at any position.
    ///   - isResumed: false if a snapshot from the leader takes the server past the file.
    init(
        _ store: InMemoryTupleStore, after remains: Remains? = nil, origin: String = "a",
        positions: ClosedRange<UInt64> = 0...UInt64.max, isResumed: Bool = true,
        cacheBytes: Int = ChunkCache.blobBytes
    ) throws {
        self.store = store
        disk = try remains?.disk ?? Self.newDisk()
        let tell: @Sendable (String) -> Void = { [messages] text in messages.all.withLock { $0.append(text) } }
        keeper = IndexKeeper(directory: "data", in: disk, cacheBytes: cacheBytes, tell: tell) { fatalError($0) }
        var settings = Microblog.Settings()
        (settings.indexKeeper, settings.log) = (keeper, tell)
        blog = Microblog(store: store, settings: settings)
        guard let position = keeper.open(origin: origin, positions: positions), let remains else { return }
        #expect(position == remains.position)
        if isResumed { keeper.resume(with: remains.tuples, remains.feed) }
    }

    /// - Parameter other: the store through which the index learns of the tuples.
    @discardableResult
    func start(following other: (any SharedTupleStore)? = nil) async throws -> IndexProcess {
        following.withLock { $0 = Task { [blog, store] in await blog.index.follow(other ?? store) } }
        try await eventually("the index follows the log") { blog.index.isServing }
        return self
    }

    func stop() async {
        let task = following.withLock { $0.take() }
        task?.cancel()
        await task?.value
    }

    /// Prepares a snapshot, and cuts the power.
    func crash() async throws -> Remains {
        // The site's work in the background may write meanwhile.
        let remains = try await eventually("the index is saved while nothing changes") { () -> Remains? in
            let (tuples, feed) = try await store.acting(as: IndexKeeper.reader).changeSource().follow(
                IndexKeeper.spaces)
            let (keeper, position) = (keeper, tuples.lastPosition.index)
            let thread = BackgroundThread(named: "snapshots", limit: 1, niceness: 0)
            #expect(try await thread.run { keeper.prepareForSnapshot(at: position) })
            let copy = try copyOfDisk()
            let now = try await blog.database.catchUp(.local)
            return keeper.awaited == nil && now.index == position
                ? Remains(disk: copy, tuples: tuples, feed: feed) : nil
        }
        await stop()
        return remains
    }

    /// Without the log of SQLite, which a snapshot must not need.
    private func copyOfDisk() throws -> SimulatedFileSystem {
        let copy = try Self.newDisk()
        for name in try disk.list("data") {
            let bytes = name.hasSuffix("-wal") ? [] : try disk.open("data/" + name, .read).readAll()
            try copy.open("data/" + name, .create).write(bytes, at: 0)
        }
        return copy
    }
}

extension BlogIndex.State {
    /// The number of elements in each of Swift's collections in the state, by its path. Stored containers have none.
    var sizesInMemory: [String: Int] {
        var sizes: [String: Int] = [:]
        func count(_ value: Any, at path: String) {
            let mirror = Mirror(reflecting: value)
            guard mirror.displayStyle != .class || value is any IndexTable else { return }
            let isCollection = [.collection, .set, .dictionary].contains(mirror.displayStyle)
            if isCollection, !mirror.children.isEmpty { sizes[path, default: 0] += mirror.children.count }
            for child in mirror.children {
                count(child.value, at: isCollection ? path + "[]" : "\(path).\(child.label ?? "")")
            }
        }
        count(self, at: "")
        return sizes
    }
}
