import Raft
import Simulation
import Testing
import TupleFiles
import WriteAheadLog

@testable import TupleSpace

@Suite("The salvage of a damaged tuple file")
struct SalvageTests {
    private static let suffixes = ["", "-wal", "-synced"]
    private let site: TestSite
    private let path: String
    /// The three files before and after a post was deleted and another one edited.
    private let older: [[UInt8]]
    private let newer: [[UInt8]]

    init() throws {
        let site = try TestSite()
        let ids = (0..<200).map { site.post("post \($0) " + String(repeating: "x", count: $0 == 7 ? 9_000 : 40)) }
        func moved() throws -> [[UInt8]] {
            try site.moveAll()
            return try Self.suffixes.map { try site.files.open(site.tupleFile + $0, .read).readAll() }
        }
        older = try moved()
        site.send(.takeByID(space: "blog", id: ids[100]))
        site.send(
            .replace(space: "blog", id: ids[101], tuple: Tuple([.string("ann"), .string("topic"), .string("edited")])))
        newer = try moved()
        (self.site, path) = (site, site.tupleFile)
    }

    private func put(_ contents: [[UInt8]]) throws {
        for (suffix, bytes) in zip(Self.suffixes, contents) {
            try site.files.open(path + suffix, .create).write(bytes, at: 0)
        }
    }

    private func posts(_ machine: StateMachine) -> [StoredTuple] {
        let query = Query.readAll(space: "blog", template: Template([.any, .any, .any]), page: Page(limit: 1_000))
        guard case .tuples(let tuples, _) = machine.answer(query) else { return [] }
        return tuples
    }

    /// Checks that the saved snapshot loads, that it has only current posts, and that all others are counted.
    @discardableResult
    private func salvage(keepsOutdated: Bool = false) throws -> SalvagedState<SimulatedFileSystem>.Losses {
        try site.files.createDirectory("scratch")
        let tuples = TupleFolder("scratch", files: site.files, settings: site.settings) { _ in }
        var state = SalvagedState(in: StateStore(snapshots: site.store.snapshots, tuples: tuples))
        let place = try #require(site.newest)
        try state.load(place, tupleFileIn: "data", keepsOutdated: keepsOutdated) { _, _ in }
        let losses = state.losses
        _ = try state.save(term: place.term, configuration: site.metadata.configuration)
        let saved = posts(try StateStore(snapshots: site.store.snapshots.fullCopies, tuples: tuples).load(place))
        let all = posts(site.plain)
        #expect(
            keepsOutdated ? saved.count == 200 : saved.allSatisfy(all.contains) && saved.count + losses.count == 199)
        #expect(Set(saved.map(\.id)).isDisjoint(with: losses.named.map(\.id)))
        return losses
    }

    @Test("A bad page costs only its own tuples, and each is named")
    func badPages() throws {
        var total = 0
        for start in stride(from: 0, to: newer[0].count, by: 4_096) {
            try put(newer)
            #expect(site.files.rot(path, at: start + 2_000))
            let losses = try salvage()
            #expect(losses.unreadablePages == 1 && losses.named.count { $0.space == "blog" } == losses.count)
            total += losses.count
        }
        // Each post has one leaf, and the long one has two further pages.
        #expect(total == 199 + 2)
    }

    @Test("An unreadable, cut or missing file gives what it still has")
    func wholeFile() throws {
        let offset = try #require(newer[0].firstRange(of: "post 50 ".utf8)).lowerBound
        #expect(site.files.makeUnreadable(path, at: UInt64(offset)))
        #expect((1..<80).contains(try salvage().count))
        try put([Array(newer[0].prefix(offset + 4_096)), newer[1], newer[2]])
        #expect((1..<199).contains(try salvage().count))
        try put(newer)
        for suffix in Self.suffixes.reversed() {
            try site.files.remove(path + suffix)
            #expect(try salvage().count == (suffix.isEmpty ? 199 : 0))
        }
    }

    @Test("Older pages and files bring back no deleted or edited text", arguments: [false, true])
    func olderCopies(isOfEarlierRelease: Bool) throws {
        func put(_ files: [[UInt8]]) throws {
            try self.put([files[0], files[1], Array(files[2].prefix(isOfEarlierRelease ? 20 : .max))])
        }
        for start in stride(from: 0, to: older[0].count, by: 4_096) {
            var (files, page) = (newer, start..<start + 4_096)
            files[0][page] = older[0][page]
            guard files != newer else { continue }
            try put(files)
            try salvage()
        }
        for mask in 1...7 {
            try put((0..<3).map { mask >> $0 & 1 == 1 ? older[$0] : newer[$0] })
            #expect(try (salvage().count > 0) == (mask & 1 == 1))
        }
        #expect(try salvage(keepsOutdated: true).outdated == 200)
    }
}
