import FileSystems
import Raft
import Simulation
import Synchronization
import Testing

@testable import Blobs

@Suite("The comparison of folders with the references")
struct BlobSurveyTests {
    /// References that note which folders are read, and that can be out of date.
    private final class Watched: ReferredBlobs {
        let set: BlobSet
        let read = Mutex<[UInt8]>([])
        let isStale = Atomic(false)
        let isLagging = Atomic(false)

        init(_ blobs: [BlobID]) { set = BlobSet(blobs) }

        var isCurrent: Bool { !isStale.load(ordering: .relaxed) }
        var isConfirmed: Bool { !isLagging.load(ordering: .relaxed) }
        func contains(_ id: BlobID) -> Bool { set.contains(id) }
        func summary(ofFolder folder: UInt8) -> BlobSummary { set.summary(ofFolder: folder) }

        func blobs(inFolder folder: UInt8) -> [BlobID] {
            read.withLock { $0.append(folder) }
            return set.blobs(inFolder: folder)
        }
    }

    /// Each of the first three folders gets so many blobs that it fills a step. Their contents do not match their names.
    private static let large = (0..<1_500).compactMap { number in
        BlobID(bytes: [UInt8(number / 500)] + BlobID(of: Array("\(number)".utf8)).bytes.dropFirst())
    }

    private func path(_ id: BlobID) -> String { "blobs/\(id.description.prefix(2))/\(id)" }

    /// A world whose first server has the large folders, and has saved their tallies.
    private func stoppedWorld() throws -> BlobWorld {
        let world = BlobWorld(2)
        world.servers[0].keeper = nil
        try world.servers[0].files.createDirectory("blobs")
        var directory = world.directory(0)
        for id in Self.large { try directory.add([1, 2, 3], as: id) }
        world.start(0)
        #expect(world.wait(milliseconds: 10_000, by: 100) { world.servers[0].keeper?.figures.bytes == 4_500 })
        world.servers[0].keeper?.stop()
        return world
    }

    private func restart(_ world: BlobWorld, _ references: Watched) -> BlobExchange.Figures? {
        var members = BlobMembers()
        (members.others, members.voters, members.isOpen) = ([NodeID(2)], [NodeID(1), NodeID(2)], true)
        var keeper = BlobKeeper(world.directory(0), own: NodeID(1), now: world.now, seed: 1) { _ in }
        keeper.update(members)
        keeper.refer(.all(references))
        world.servers[0].keeper = keeper
        return keeper.figures
    }

    @Test("A start has its figures and is ready without listing the large folders that agree with the references")
    func quickStart() throws {
        let (world, references) = (try stoppedWorld(), Watched(Self.large))
        let figures = try #require(restart(world, references))
        #expect(figures.stored == 1_500 && figures.bytes == 4_500 && figures.owed == 0 && !figures.isCounting)
        #expect(references.read.withLock { $0 } == [0], "the slow round has only begun")
    }

    @Test("A start lists first the folder whose references have changed, even if their number is the same")
    func changed() throws {
        let new = try #require(BlobID(bytes: [2] + BlobID(of: [9]).bytes.dropFirst()))
        let (world, references) = (try stoppedWorld(), Watched(Self.large.dropLast() + [new]))
        #expect(restart(world, references)?.owed == 1 && references.read.withLock { $0 } == [2])
    }

    @Test("With damaged tallies, a server is not ready before it has listed all folders")
    func damagedTallies() throws {
        let world = try stoppedWorld()
        #expect(world.servers[0].files.rot("blobs/tallies", at: 7))
        #expect(restart(world, Watched(Self.large))?.isCounting == true)
        #expect(world.wait(milliseconds: 100) { world.servers[0].keeper?.figures.isCounting == false })
        #expect(world.wait(milliseconds: 10_000, by: 100) { world.servers[0].keeper?.figures.bytes == 4_500 })
    }

    @Test("The slow round finds a file that another program has removed, and an unfinished one")
    func slowRound() throws {
        let world = try stoppedWorld()
        try world.servers[0].files.remove(path(Self.large[1_400]))
        _ = try world.servers[0].files.open(path(Self.large[1_401]) + ".tmp", .create)
        _ = restart(world, Watched(Self.large))
        world.wait(milliseconds: 10_000, by: 100)
        let figures = try #require(world.servers[0].keeper?.figures)
        #expect(figures.missing == 1 && figures.stored == 1_499 && figures.bytes == 4_497)
        #expect(try world.servers[0].files.list("blobs/02").count == 499)
    }

    @Test("A blob is deleted only if current references lack it at that moment", arguments: [false, true])
    func lastCheck(isStale: Bool) {
        let (world, references) = (BlobWorld(2), Watched([]))
        _ = restart(world, references)
        let (needed, unused) = (BlobID(of: [1]), BlobID(of: [2]))
        for content: [UInt8] in [[1], [2]] { _ = world.add(content, at: 0) }
        // The keeper never hears of this reference.
        references.set.change(needed, isPresent: true)
        references.isStale.store(isStale, ordering: .relaxed)
        world.wait(milliseconds: 8_000_000, by: 100_000)
        #expect(world.has(needed, at: 0) && world.has(unused, at: 0) == isStale)
    }

    @Test("A new server holds few missing blobs in memory, and is not ready before it has all")
    func bounded() {
        var settings = BlobSettings()
        settings.owedAtOnce = 3
        let world = BlobWorld(2, settings: settings)
        let contents = (UInt8(1)...30).map { [$0] }
        for content in contents { _ = world.add(content, at: 0) }
        world.log = contents.map { .added(BlobID(of: $0)) }
        world.wait(milliseconds: 500)
        world.crash(1)
        world.servers[1].files = SimulatedFileSystem(seed: 9)
        world.start(1, knowing: contents.count)
        var most = 0
        let isReady = world.wait(milliseconds: 60_000) {
            guard let figures = world.servers[1].keeper?.figures else { return false }
            most = max(most, figures.missing)
            return figures.owed == 0 && !figures.isCounting
        }
        #expect(isReady && most <= 5 && contents.allSatisfy { world.has(BlobID(of: $0), at: 1) })
    }

    @Test("A listing leaves the file of a blob that is arriving")
    func arriving() {
        let world = BlobWorld(2)
        world.bytesPerSecond = 100_000
        let content = bytes(300_000)
        let request = world.add(content, at: 0)
        world.wait(milliseconds: 1_000)
        let referred = world.servers[1].referred
        world.servers[1].keeper?.refer(.all(referred))
        #expect(world.wait(milliseconds: 5_000) { world.outcomes[request] != nil })
        #expect(world.outcomes[request] == .success(true))
    }

    @Test("A file that a killed process has named counts as stored only once its name is durable")
    func unsyncedName() throws {
        let world = BlobWorld(1)
        let (id, files) = (BlobID(of: [1]), world.servers[0].files)
        try files.createDirectory("blobs/\(id.description.prefix(2))")
        let file = try files.open(path(id), .create)
        try file.write([1], at: 0)
        try file.syncData()
        let request = world.add([1], at: 0)
        #expect(world.outcomes[request] == .success(true))
        world.crash(0, .everything)
        #expect(world.has(id, at: 0))
    }

    @Test("A follower that has a leader deletes nothing until its references are confirmed")
    func lagging() {
        let (world, references) = (BlobWorld(2), Watched([]))
        _ = restart(world, references)
        _ = world.add([1], at: 0)
        for isLagging in [true, false] {
            references.isLagging.store(isLagging, ordering: .relaxed)
            world.wait(milliseconds: 8_000_000, by: 100_000)
            #expect(world.has(BlobID(of: [1]), at: 0) == isLagging)
        }
    }
}
