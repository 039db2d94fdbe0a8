import Raft
import Testing
import TupleSpace

@testable import Replica

/// A tuple file in memory. Each move makes a new one.
private final class Rows: TupleSource {
    let rows: [FileTuple]

    init(_ rows: [FileTuple]) { self.rows = rows.sorted { $0.id < $1.id } }

    func tuple(_ id: UInt64) -> FileTuple? { rows.first { $0.id == id } }
    func tuples(after id: UInt64) -> [FileTuple] { rows.filter { $0.id > id } }

    func ids(under key: UInt64, from id: UInt64, descending: Bool, limit: Int) -> [UInt64] {
        let ids = rows.filter { row in
            var hasKey = false
            return FileKeys.forEach(of: row, by: .standard) { hasKey = hasKey || $0 == key } && hasKey
        }.map(\.id)
        return Array((descending ? ids.reversed().filter { $0 <= id } : ids.filter { $0 >= id }).prefix(limit))
    }
}

extension World {
    fileprivate mutating func finishMoves(_ i: Int) {
        for move in servers[i].moves.map(\.move) {
            var rows = (move.file?.source.tuples(after: 0) ?? []).filter { !move.outdated.contains($0.id) }
            move.forEachRow(upTo: move.extent.lastID) { row, _ in rows.append(row) }
            let reference = TupleFileReference(name: 1, index: move.index, lastID: move.extent.lastID)
            servers[i].moves.removeFirst()
            pass(i) { $0.moved(MovedTuples(file: Rows(rows), reference: reference, bytes: move.extent.bytes)) }
        }
    }
}

@Suite("A replica with a tuple file")
struct TupleFileTests {
    private let any = Template([.any, .any, .any])

    private func post(_ number: UInt64) -> Operation {
        .write(space: "blog", tuple: Tuple([.int(Int64(number)), .string("topic"), .string("text")]))
    }

    private func world(_ change: (inout TupleFileSettings) -> Void = { _ in }) -> (World, leader: Int) {
        var file = TupleFileSettings()
        (file.keptBytes, file.readsPerEntry) = (0, 5)
        change(&file)
        var world = World(3) {
            ($0.tupleFile, $0.diskForTuples, $0.trailingEntries, $0.tuplesPerAnswer) = (file, 1 << 30, 0, 15)
        }
        let leader = world.elect()
        world.open(leader)
        for number in 1...20 as ClosedRange<UInt64> { world.command(leader, post(number), number) }
        world.settle()
        return (world, leader)
    }

    private func moveAll(_ i: Int, _ world: inout World) {
        world.pass(i) { $0.takeSnapshot() }
        world.settle()
        world.finishMoves(i)
    }

    @Test("A move waits until the log names its snapshot on disk, and the next snapshot waits for the move")
    func order() {
        var (world, leader) = world()
        world.servers[leader].diskIsStuck = true
        world.pass(leader) { $0.takeSnapshot() }
        world.settle()
        #expect(world.servers[leader].snapshotsToTake.count == 1 && world.servers[leader].moves.isEmpty)
        world.servers[leader].diskIsStuck = false
        world.command(leader, post(21), 21)
        world.settle()
        world.pass(leader) { $0.takeSnapshot() }
        #expect(world.servers[leader].snapshotsToTake.count == 1 && world.servers[leader].moves.count == 1)
        world.finishMoves(leader)
        #expect(world.servers[leader].replica.machine.tuplesInFile == 20)
    }

    @Test(
        "While another thread applies a broad take, the leader stays, later writes wait, and the result is the usual one"
    )
    func longEntry() throws {
        var (world, leader) = world()
        moveAll(leader, &world)
        let term = world.servers[leader].replica.status.term
        let last = Template([.range(lower: .int(19), upper: .int(99), open: false), .any, .any])
        let taking = world.command(leader, .take(space: "blog", template: last, timeout: .none, holds: false), 21)
        world.settle()
        let writing = world.command(leader, post(22), 22)
        // This is longer than any request usually waits.
        world.run(milliseconds: 3 * world.settings.answerTimeoutMilliseconds)
        #expect(world.reply(leader, taking) == nil && world.reply(leader, writing) == nil)
        #expect(world.leader == leader && world.servers[leader].replica.status.term == term)
        #expect(world.servers[leader].replica.nextPassWithin > 0)
        let counting = world.query(leader, .count(space: "blog", template: any), .local)
        #expect(world.reply(leader, counting) == .count(20))

        let entry = try #require(world.servers[leader].entryToApply)
        world.pass(leader) { $0.applied(entry.apply()) }
        world.run(milliseconds: 100)
        #expect(world.found(leader, taking) == 19 && world.written(leader, writing) != nil)
        #expect(Set(world.servers.map(\.replica.machine.digest)).count == 1)
    }

    @Test("A follower that is far behind makes the leader write a full snapshot, once")
    func fullSnapshot() {
        var (world, leader) = world()
        let behind = world.followers[0]
        world.crash(behind)
        for number in 21...22 as ClosedRange<UInt64> {
            world.command(leader, post(number), number)
            world.run(milliseconds: 2_000)
            moveAll(leader, &world)
        }
        #expect(world.servers[leader].replica.newestFullSnapshotIndex == .zero)
        #expect(world.servers[leader].snapshotsToTake.map(\.needsFull) == [false, false])
        world.restart(behind)
        world.run(milliseconds: 2_000)
        #expect(world.servers[leader].snapshotsToTake.map(\.needsFull) == [false, false, true])
        #expect(world.servers[behind].replica.machine.tupleCount == 22)
    }

    @Test("If a full snapshot does not fit on the disk, thin ones go on, and the full one is tried again later")
    func failedFullSnapshot() {
        var (world, leader) = world()
        moveAll(leader, &world)
        world.command(leader, post(21), 21)
        world.settle()
        func run(seconds: UInt64) {
            for _ in 0..<seconds {
                world.pass(leader) { $0.takeSnapshot(full: true) }
                world.servers[leader].snapshotDiskFails = false
                world.run(milliseconds: 1_000)
                world.finishMoves(leader)
            }
        }
        world.servers[leader].snapshotDiskFails = true
        run(seconds: 15)
        #expect(world.servers[leader].snapshotsToTake.map(\.needsFull) == [false, true, false])
        #expect(!world.servers[leader].replica.isFullSnapshotComing)
        run(seconds: 10)
        #expect(world.servers[leader].replica.newestFullSnapshotIndex > .zero)
    }

    @Test("Full snapshots that keep failing are tried less often, but at least once a minute")
    func failingFullSnapshots() {
        var (world, leader) = world()
        moveAll(leader, &world)
        world.command(leader, post(21), 21)
        world.settle()
        var tries: [Int] = []
        for second in 0..<190 {
            world.servers[leader].snapshotDiskFails = true
            world.pass(leader) { $0.takeSnapshot(full: true) }
            world.run(milliseconds: 1_000)
            if world.servers[leader].snapshotsToTake.count(where: \.needsFull) > tries.count { tries.append(second) }
        }
        #expect(zip(tries, tries.dropFirst()).map { ($1 - $0 + 5) / 10 * 10 } == [20, 40, 60, 60], "\(tries)")
    }

    @Test("A backup that waits for a move is on its way, and gets the next snapshot")
    func backupAfterMove() {
        var (world, leader) = world()
        world.pass(leader) { $0.takeSnapshot() }
        world.command(leader, post(21), 21)
        world.settle()
        world.pass(leader) { $0.takeSnapshot(full: true) }
        #expect(world.servers[leader].replica.isFullSnapshotComing && world.servers[leader].snapshotsToTake.count == 1)
        world.finishMoves(leader)
        world.run(milliseconds: 100)
        #expect(world.servers[leader].snapshotsToTake.map(\.needsFull) == [false, true])
    }

    @Test("A page of old posts does not wait for a query that reads all of them")
    func lanes() {
        var (world, leader) = world()
        moveAll(leader, &world)
        world.servers[leader].longReadsAreSlow = true
        let all = world.query(
            leader, .count(space: "blog", template: Template([.any, .literal(.string("topic")), .any])), .local)
        world.answerLongReads(leader)
        let long = world.servers[leader].longReads
        #expect(long.map(\.lane) == [.long])
        world.servers[leader].longReads = []
        let page = world.query(leader, .readAll(space: "blog", template: any, page: Page(limit: 10)), .local)
        #expect(world.reply(leader, page) == nil)
        world.answerLongReads(leader)
        #expect(world.reply(leader, page) != nil && world.reply(leader, all) == nil)
        world.servers[leader].longReads = long
        world.answerLongReads(leader)
        #expect(world.reply(leader, all) == .count(20))
    }

    @Test("If moves cannot keep up, posts are answered busy, and queues, follows and deletions go on")
    func backlog() {
        var (world, leader) = world { ($0.stepBytes, $0.maximumBytes) = (1_000, 4_000) }
        var sequence: UInt64 = 20
        func send(_ operation: Operation) -> Failure.Code? {
            sequence += 1
            let token = world.command(leader, operation, sequence)
            world.settle()
            return world.failure(leader, token)
        }
        #expect((0..<5).map { _ in send(post(1)) }.last == .busy)
        #expect(send(write(1)) == nil)
        let follow = Transaction.TupleExpression(["follow", "ann", "bob"].map { .value(.string($0)) })
        func transaction(in space: String) -> Operation {
            .statement(Transaction([.init(.always, [.write(space: space, follow, lease: .forever)])]))
        }
        #expect(send(transaction(in: "relations")) == nil && send(transaction(in: "blog")) == .busy)
        #expect(send(.take(space: "blog", template: any, timeout: .none, holds: false)) == nil)
        // The snapshot was taken for the sake of its move.
        #expect(world.servers[leader].moves.count == 1)
        world.finishMoves(leader)
        #expect(send(post(1)) == nil)
    }

    @Test("The limit for the disk is that of the smallest, and comes only with the feature level")
    func diskLimit() {
        var (world, leader) = world()
        #expect(world.servers.allSatisfy { $0.replica.machine.diskLimit == 1 << 30 })
        let small = world.followers[0]
        world.settings.diskForTuples = 1 << 20
        world.crash(small)
        world.restart(small)
        world.run(milliseconds: 1_000)
        world.command(leader, post(21), 21)
        world.run(milliseconds: 100)
        #expect(world.servers.allSatisfy { $0.replica.machine.diskLimit == 1 << 20 })

        var old = World(3, featureLevel: FeatureLevels.disk - 1) {
            ($0.raft.supportedFeatureLevel, $0.diskForTuples) = (FeatureLevels.disk - 1, 1 << 30)
        }
        let first = old.elect()
        old.open(first)
        old.command(first, post(1), 1)
        old.run(milliseconds: 100)
        #expect(old.servers.allSatisfy { $0.replica.machine.tupleCount == 1 && $0.replica.machine.diskLimit == 0 })
    }
}
