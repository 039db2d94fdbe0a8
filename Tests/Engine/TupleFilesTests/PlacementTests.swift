import ByteCoding
import Raft
import Simulation
import Testing
import TupleFiles
import WriteAheadLog

@testable import TupleSpace

/// Random commands, moves and crashes, with limits so small that they are reached often.
private struct RandomRun {
    let site: TestSite
    var random: SeededRandom
    var ids: [TupleID] = []
    var move: TupleMove?
    var held: [(user: String, sequence: UInt64)] = []
    var failures: Set<Failure.Code> = []
    var mostInFile = 0

    static let shapes = [("blog", 3), ("relations", 4), ("own", 3), ("jobs", 3)]

    init(seed: UInt64, mutations: TupleMutations) throws {
        random = SeededRandom(seed: seed)
        site = try TestSite(
            seed: seed, mutations: mutations,
            level: seed.isMultiple(of: 2) ? FeatureLevels.disk : FeatureLevels.workBudget)
        site.examined = 4
        site.settings.rowsPerCommit = 7
        site.lead(.limitMemory(30_000))
        site.lead(.limitDisk(30_000))
        site.send(.setPolicy(space: "own", Policy(take: Rule([[.fieldIsCaller(1)]]))), as: "!")
    }

    mutating func value(at position: Int) -> Value {
        if position == 0 { return .string(random.pick(["favourite", "favourite", "bookmark", "follow"])!) }
        if position == 1 { return .string(random.pick(["ann", "bob"])!) }
        // Equal numbers may have different encodings.
        return random.pick([.int(1), .double(1), .int(2), .int(-3), .double(0.5), .string("x"), .list([.int(1)])])!
    }

    mutating func tuple(_ count: Int) -> Tuple { Tuple((0..<count).map { value(at: $0) }) }

    mutating func template(_ count: Int) -> Template {
        Template(
            (0..<count).map {
                random.chance(percent: 45)
                    ? .literal(value(at: $0)) : random.chance(percent: 85) ? .any : .type(.string)
            })
    }

    mutating func page() -> Page {
        var page = Page(limit: random.within(1...4), order: random.chance(percent: 50) ? .oldest : .newest)
        if random.chance(percent: 30) { page.after = random.pick(ids) }
        if random.chance(percent: 30) { page.before = random.pick(ids) }
        return page
    }

    mutating func operation() -> Operation {
        let (space, count) = random.pick(Self.shapes)!
        let id = random.pick(ids) ?? TupleID(1)
        switch random.below(100) {
        case 0..<56: return .write(space: space, tuple: tuple(count))
        case 56..<59: return .writeLeased(space: space, tuple: tuple(count), leaseMilliseconds: 500)
        case 59..<65:
            return .take(space: space, template: template(count), timeout: .none, holds: random.chance(percent: 50))
        case 65..<68:
            return .reserve(space: space, template: template(count), timeout: .none, reservationMilliseconds: 300)
        case 68..<70: return .takeAll(space: space, template: template(count), page: page())
        case 70..<76: return .takeByID(space: space, id: id)
        case 76..<88: return .replace(space: space, id: id, tuple: tuple(count))
        case 88..<94:
            return .renew(space: space, id: id, lease: random.chance(percent: 50) ? .forever : .milliseconds(900))
        default:
            let found = Transaction.TemplateExpression(template(count).fields.map { .plain($0) })
            let new = Transaction.TupleExpression(tuple(count).fields.map { .value($0) })
            let steps: [Transaction.Step] = [
                .replace(step: 0, new), .takeIfAny(space: space, found), .write(space: space, new, lease: .forever),
            ]
            return .statement(Transaction([.init(.read(space: space, found), steps)]))
        }
    }

    mutating func command() {
        if random.chance(percent: 5), let (user, sequence) = held.popLast() {
            site.send(.release(sequence: sequence), as: user, keeps: true)
            return
        }
        let (user, operation) = (random.pick(TestSite.users)!, operation())
        let reply = site.send(operation, as: user, keeps: !held.isEmpty)
        if case .written(let id, _)? = reply { ids.append(id) }
        if case .failed(let failure)? = reply { failures.insert(failure.code) }
        if case .take(_, _, _, holds: true) = operation { held.append((user, site.lastSequence)) }
    }

    mutating func compareQueries() throws {
        let (space, count) = random.pick(Self.shapes)!
        let (template, some) = (template(count), ids.suffix(200).filter { _ in random.chance(percent: 5) }[...])
        let queries: [Query] = [
            .read(space: space, template: template), .readAll(space: space, template: template, page: page()),
            .count(space: space, template: template), .counts(space: space),
            .locate(space: space, id: some.first ?? TupleID(1)),
            .spaces(after: nil, limit: 10), .memory(of: ["ann", "bob"]), .disk(of: ["ann", "bob"]),
        ]
        for query in queries where site.plain.answer(query, as: .operator) != site.machine.answer(query, as: .operator)
        {
            site.note("\(query)")
        }
    }

    mutating func tend() throws {
        switch random.below(100) {
        case 0..<4: move = try site.snapshot(keeping: random.pick([0, 0, 3_000])!, step: random.pick([2_000, .max])!)
        case 4..<16: try site.perform(move.take())
        case 16..<40: site.machine.evict(atMost: random.within(1...30))
        case 40:
            site.files.endProcess(after: random.below(150))
            try? site.perform(move.take())
            try site.restart()
        case 41:
            // As if the state came from the leader.
            move = nil
            _ = try site.store.write(site.plain.capture(), as: site.metadata, needsFull: true)
            site.newest = SnapshotPlace(index: site.metadata.index, term: site.metadata.term)
            site.settings.spilledAbove = random.pick([0, .max])!
            try site.restart()
        default: break
        }
        mostInFile = max(mostInFile, site.machine.tuplesInFile)
    }

    mutating func run() throws {
        for step in 0..<600 where site.difference == nil {
            command()
            try tend()
            if step.isMultiple(of: 3) { try compareQueries() }
            if step.isMultiple(of: 50), site.plain.comparableSnapshot != site.machine.comparableSnapshot {
                site.note("the full snapshot")
            }
        }
        site.send(.clear(user: "ann"), as: "!")
        if site.plain.comparableSnapshot != site.machine.comparableSnapshot { site.note("the last full snapshot") }
    }
}

@Suite("Where a tuple is")
struct PlacementTests {
    @Test("Replies, digests, queries, limits and full snapshots do not depend on it, also after crashes")
    func sameResults() throws {
        var (failures, mostInFile) = (Set<Failure.Code>(), 0)
        for seed in 1...12 as ClosedRange<UInt64> {
            var run = try RandomRun(seed: seed, mutations: [])
            try run.run()
            #expect(run.site.difference == nil, "seed \(seed)")
            #expect(run.site.failure == nil, "seed \(seed)")
            failures.formUnion(run.failures)
            mostInFile = max(mostInFile, run.mostInFile)
        }
        #expect(failures.isSuperset(of: [.limitReached, .templateTooBroad]))
        #expect(mostInFile > 50)
    }

    @Test(
        "Without a safeguard, they do",
        arguments: [TupleMutations.changedRowsCount, .changedTuplesAreEvicted, .evictedTuplesAreFree])
    func mutations(_ mutation: TupleMutations) throws {
        let isFound = try (1...12 as ClosedRange<UInt64>).contains { seed in
            var run = try RandomRun(seed: seed, mutations: mutation)
            // A state that contradicts itself may also fail to load.
            return (try? run.run()) == nil || run.site.difference != nil
        }
        #expect(isFound)
    }

    @Test("A search that was too broad in memory never becomes narrower than before, and one that worked still does")
    func broadSearches() throws {
        let (old, new) = (try TestSite(level: FeatureLevels.disk - 1), try TestSite())
        let template = Template([.literal(.string("ann")), .literal(.string("rare")), .any])
        for site in [old, new] {
            site.examined = 5
            for _ in 0..<10 {
                site.post("by ann")
                site.send(.write(space: "blog", tuple: Tuple([.string("bob"), .string("rare"), .string("by bob")])))
            }
        }
        try new.moveAll()
        #expect(old.machine.count(template) == .failed(.templateTooBroad))
        #expect(new.machine.count(template) == .count(0))
        #expect(new.machine.count(Template([.any, .any, .prefix("x")])) == .failed(.templateTooBroad))
    }

    @Test("Posts count against the disk once it has a limit, and leave the memory to other tuples")
    func limits() throws {
        let site = try TestSite()
        site.lead(.limitMemory(100_000))
        let text = String(repeating: "x", count: 1_000)
        func fill() -> Int { (0..<2_000).count { _ in site.post(text) != TupleID(0) } }
        #expect((70...80).contains(fill()))
        let job = Operation.write(space: "jobs", tuple: Tuple([.string(text)]))
        #expect(site.send(job)?.failure?.message.contains("memory") == true)
        site.lead(.limitDisk(1_000_000))
        #expect((700...730).contains(fill()))
        let post = Operation.write(space: "blog", tuple: Tuple([.string("ann"), .string("topic"), .string(text)]))
        #expect(site.send(post)?.failure?.message.contains("All posts together") == true)
        #expect(site.send(job)?.failure == nil)
    }

    @Test("Posts that cannot move count against the memory", arguments: ["delayed", "reserved", "released", "awaited"])
    func heldPosts(how: String) throws {
        let site = try TestSite()
        site.lead(.limitMemory(100_000))
        site.lead(.limitDisk(1_000_000))
        let fields: [Value] = [.string("ann"), .string("topic"), .string(String(repeating: "x", count: 1_000))]
        let (post, any) = (Operation.write(space: "blog", tuple: Tuple(fields)), Template([.any, .any, .any]))
        for _ in 0..<300 {
            switch how {
            case "delayed":
                let step = Transaction.Step.writeHidden(
                    space: "blog", .init(fields.map { .value($0) }), lease: .forever,
                    until: .after(milliseconds: 600_000))
                site.send(.statement(Transaction([.init(.always, [step])])))
            case "reserved":
                site.send(post)
                site.send(.reserve(space: "blog", template: any, timeout: .none, reservationMilliseconds: 600_000))
            case "awaited":
                site.send(
                    .reserve(space: "blog", template: any, timeout: .forever, reservationMilliseconds: 600_000),
                    as: "bob")
                site.send(post)
            default:
                site.send(post)
                site.send(.take(space: "blog", template: any, timeout: .none, holds: true))
                site.send(.releaseLater(sequence: site.lastSequence, milliseconds: 600_000), keeps: true)
            }
        }
        try site.moveAll()
        #expect((70...90).contains(site.machine.tuples.heldCount))
        #expect(site.machine.movableBytes == 0 && site.machine.memoryUse > 80_000)
        try site.restart()
        #expect(site.machine.movableBytes == 0 && site.machine.memoryUse == site.plain.memoryUse)
        #expect(site.difference == nil)
    }

    @Test("Removing the lease of a post does not get past the limit of the disk")
    func leases() throws {
        let site = try TestSite()
        site.lead(.limitMemory(100_000))
        site.lead(.limitDisk(200_000))
        let post = Tuple([.string("ann"), .string("topic"), .string(String(repeating: "x", count: 1_000))])
        var refusal: Failure?
        for _ in 0..<200 {
            let reply = site.send(.writeLeased(space: "blog", tuple: post, leaseMilliseconds: 600_000))
            guard case .written(let id, _)? = reply else { break }
            refusal = site.send(.renew(space: "blog", id: id, lease: .forever))?.failure
        }
        #expect(refusal?.message.contains("All posts together") == true && site.machine.diskUse <= 200_000)
    }

    @Test("The name of a space is found after a padded length, too")
    func paddedName() {
        for length: [UInt8] in [[4], [0x84, 0], [0x84, 0x80, 0]] {
            #expect(([7] + length + Array("blog".utf8)).withUnsafeBytes(DiskRule.standard.isSpaceNamed))
            #expect(!([7] + length + Array("jobs".utf8)).withUnsafeBytes(DiskRule.standard.isSpaceNamed))
        }
    }

    @Test("A disk that is smaller than the memory refuses no post that fitted before")
    func smallDisk() throws {
        let site = try TestSite()
        site.lead(.limitMemory(100_000))
        site.lead(.limitDisk(1_000))
        #expect((0..<70).allSatisfy { _ in site.post(String(repeating: "x", count: 1_000)) != TupleID(0) })
    }

    @Test("A picture keeps its tuples while they are deleted, and the move waits for it")
    func pictures() throws {
        let site = try TestSite()
        let ids = (0..<20).map { site.post("post \($0)") }
        try site.moveAll()
        var picture: StateMachine? = site.machine.picture()
        for id in ids.prefix(5) { site.send(.takeByID(space: "blog", id: id)) }
        let error = #expect(throws: TupleFileError.self) { try site.perform(site.snapshot()) }
        #expect(error?.description.contains("a long read still uses") == true)
        #expect(picture?.count() == .count(20))
        picture = nil
        try site.perform(site.snapshot())
        #expect(site.machine.count() == .count(15))
    }

    @Test(
        "Commands and queries that read much of the file are recognised, and the like of a popular post is not among them"
    )
    func trials() throws {
        let site = try TestSite()
        func like(_ user: String, _ post: Int64) -> Tuple {
            Tuple([.string("favourite"), .string(user), .int(post), .string("bob")])
        }
        for number in 0..<1_000 as Range<Int64> {
            site.send(.write(space: "relations", tuple: like("user \(number)", 7)))
            site.send(.write(space: "relations", tuple: like("ann", 100 + number / 2)))
        }
        let ids = (0..<20).map { site.post("post \($0)") }
        try site.moveAll()
        func reads(_ operation: Operation) -> Int? {
            site.machine.fileReads(of: site.batch(operation), atMost: 500)
        }
        func absent(_ tuple: Tuple) -> Operation {
            .statement(
                Transaction([
                    .init(.always, [.absent(space: "relations", .init(tuple.fields.map { .plain(.literal($0)) }))])
                ]))
        }
        #expect(reads(absent(like("ann", 5_000))) == 1)
        #expect(try #require(reads(absent(like("user 500", 7)))) <= 10)
        #expect(reads(.take(space: "jobs", template: Template([.any]), timeout: .none, holds: false)) == 0)
        let broad = Template([.any, .regex("^nobody"), .any, .any])
        #expect(reads(.take(space: "relations", template: broad, timeout: .none, holds: false)) == nil)
        #expect(
            reads(.takeAll(space: "relations", template: Template([.any, .any, .any, .any]), page: Page(limit: 1_000)))
                == nil)

        let any = Template([.any, .any, .any])
        #expect(try site.machine.findQuickly(ids.prefix(3), matching: any, in: "blog", as: .anonymous) != nil)
        #expect(try site.machine.findQuickly(ids[...], matching: any, in: "blog", as: .anonymous) == nil)
        func isQuick(_ query: Query) -> Bool {
            var (encoded, reply) = (ByteWriter(), ByteWriter())
            query.encode(into: &encoded)
            let isAnswered = encoded.bytes.withUnsafeBytes {
                site.machine.answer(encoded: $0, lookingAt: 1_000, into: &reply)
            }
            #expect(isAnswered == (reply.count > 0))
            return isAnswered
        }
        #expect(isQuick(.read(space: "blog", template: any)))
        #expect(!isQuick(.readAll(space: "blog", template: any, page: Page(limit: 20))))
    }
}
