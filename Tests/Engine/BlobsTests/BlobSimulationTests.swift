import Raft
import Simulation
import Testing

@testable import Blobs

/// Uploads, posts that are written and deleted, and all that may go wrong meanwhile; then what was promised must be so.
@Suite("Simulated blobs")
struct BlobSimulationTests {
    @Test("Every referenced blob ends up on every disk, despite any faults", arguments: UInt64(0)..<12)
    func promises(seed: UInt64) {
        #expect(BlobRun(seed: seed, []).violation() == nil)
    }

    @Test(
        "With any one defence switched off, some seed finds a violation; with the defence, that seed passes",
        arguments: [BlobMutations.addedAlone, .nameNotSynced])
    func mutations(_ mutation: BlobMutations) throws {
        // It takes a disk that is lost in the one moment.
        let seed = try #require((UInt64(20)..<200).first { BlobRun(seed: $0, mutation).violation() != nil })
        #expect(BlobRun(seed: seed, []).violation() == nil)
    }
}

private final class BlobRun {
    private let world: BlobWorld
    private let contents: [[UInt8]]
    /// How many tuples refer to each.
    private var tuples: [BlobID: Int] = [:]
    /// Added, with a tuple to come.
    private var uploads: [(request: UInt64, id: BlobID, begun: MonotonicTime)] = []
    private var posts: [(id: BlobID, time: MonotonicTime)] = []
    /// Since a disk was lost, not all servers have had everything.
    private var isWeak = false

    init(seed: UInt64, _ mutations: BlobMutations) {
        var settings = BlobSettings()
        // Short, so that much happens at the moment in which something goes.
        settings.keptMilliseconds = 40_000
        settings.addingTimeoutMilliseconds = 2_000
        settings.longestAddingMilliseconds = 6_000
        settings.missingMilliseconds = 2_000
        settings.mutations = mutations
        world = BlobWorld(3, settings: settings, seed: seed)
        (world.loses, world.doubles, world.delay) = (5, 5, 1...60)
        contents = (1...12).map { bytes($0 % 4 == 0 ? 200_000 : 100 * Int($0), $0) }
    }

    func violation() -> String? {
        for step in 0..<1_000 {
            world.pass(milliseconds: world.random.within(10...250))
            act()
            write()
            guard step % 8 == 0 else { continue }
            if let lost = needed.first(where: { id in !(0..<3).contains { world.isPresent(id, at: $0) } }) {
                return "\(lost) is on no disk any more"
            }
        }
        (world.loses, world.doubles) = (0, 0)
        for place in 0..<3 { world.start(place, knowing: world.servers[place].applied) }
        world.wait(milliseconds: 10_000, by: 50)
        write()
        let referred = world.references(upTo: world.log.count)
        world.wait(milliseconds: 60_000, by: 50) { isComplete(referred) }
        for id in referred.sorted() {
            for place in 0..<3 where !world.has(id, at: place) { return "server \(place) lacks \(id)" }
        }
        world.wait(milliseconds: 100_000, by: 1_000)
        for content in contents where !referred.contains(BlobID(of: content)) {
            let id = BlobID(of: content)
            for place in 0..<3 where world.has(id, at: place) { return "server \(place) keeps \(id) for ever" }
        }
        return nil
    }

    /// Tuples refer to them, or will in a moment: whoever writes those was told that the file is kept.
    private var needed: Set<BlobID> {
        let uploaded = uploads.filter { world.outcomes[$0.request] == .success(true) }.map(\.id)
        return Set(tuples.filter { $0.value > 0 }.keys).union(posts.map(\.id)).union(uploaded)
    }

    private func isComplete(_ ids: Set<BlobID>) -> Bool {
        ids.allSatisfy { id in (0..<3).allSatisfy { world.has(id, at: $0) } }
    }

    private func act() {
        let place = world.random.below(3)
        let isUp = world.servers[place].keeper != nil
        switch world.random.below(1_000) {
        case 0..<60 where isUp:
            guard let content = world.random.pick(contents) else { return }
            uploads.append((world.add(content, at: place), BlobID(of: content), world.now))
        case 60..<90: delete()
        case 90..<100 where isUp: world.crash(place)
        case 100..<102:
            // The power fails.
            for place in 0..<3 where world.servers[place].keeper != nil { world.crash(place, .everything) }
        case 102..<200 where !isUp: world.start(place, knowing: max(0, world.servers[place].applied - 5))
        case 200..<206:
            if isWeak, isComplete(needed), world.servers.allSatisfy({ $0.keeper != nil }) { isWeak = false }
            guard !isWeak else { return }
            isWeak = true
            world.wipe(place)
        default: break
        }
    }

    /// A client whose file was stored writes a tuple that refers to it, within a few seconds.
    private func write() {
        for upload in uploads where world.outcomes[upload.request] == .success(true) {
            posts.append((upload.id, world.now.advanced(byMilliseconds: world.random.within(0...3_000))))
        }
        uploads.removeAll { world.outcomes[$0.request] != nil }
        for post in posts where post.time <= world.now {
            tuples[post.id, default: 0] += 1
            if tuples[post.id] == 1 { world.log.append(.added(post.id)) }
        }
        posts.removeAll { $0.time <= world.now }
    }

    private func delete() {
        guard let id = world.random.pick(tuples.filter { $0.value > 0 }.keys.sorted()) else { return }
        tuples[id, default: 1] -= 1
        if tuples[id] == 0 { world.log.append(.removed(id)) }
    }
}
