import ByteCoding
import Testing

@testable import TupleSpace

@Suite("The state machine")
struct StateMachineTests {
    @Test("derives ids from the wall clock, and they never decrease")
    func ids() {
        var harness = Harness(sessions: 1)
        let stamp = harness.wallStamp
        func id(_ reply: Reply?) -> UInt64 {
            if case .written(let id, _)? = reply { id.rawValue } else { 0 }
        }
        #expect(id(harness.reply(1, 1, .write(1))) == stamp << 16)
        harness.wallStamp -= 1_000
        #expect(id(harness.reply(1, 2, .write(1))) == stamp << 16 + 1)
        harness.wallStamp = .max
        let highest = id(harness.reply(1, 3, .write(1)))
        #expect(highest > stamp << 16 && highest < 1 << 63)
    }

    @Test("drops the oldest events by chunks and says where one can resume")
    func ring() throws {
        var harness = Harness(sessions: 1)
        var sequence: UInt64 = 1
        while harness.machine.firstResumablePosition.index == 0 {
            for _ in 0..<500 {
                harness.add(1, sequence, .write(.bytes([UInt8](repeating: 7, count: 1_000))), below: sequence)
                sequence += 1
            }
            harness.commit()
        }
        let first = harness.machine.firstResumablePosition
        #expect(harness.machine.events(after: Position(index: 0, ordinal: 0), limit: 1) == nil)
        let events = try #require(harness.machine.events(after: first, limit: .max))
        #expect(events.last?.position == harness.machine.lastPosition)
        #expect(events.count <= Limits.eventRingEvents + 500)
        let restored = try harness.restored(pieceBytes: 100_000)
        #expect(restored.firstResumablePosition == first)
        #expect(restored.events(after: first, limit: 3) == Array(events.prefix(3)))
    }

    @Test("refuses to resume events from earlier positions after its index was moved forward")
    func movedOn() throws {
        var harness = Harness(sessions: 1)
        for sequence in 1...3 as ClosedRange<UInt64> { _ = harness.reply(1, sequence, .write(7)) }
        let last = harness.machine.lastPosition
        var same = harness.machine
        same.begin(after: last.index)
        #expect(same.events(after: Position(index: 0, ordinal: 0), limit: 9)?.count == 3)
        var moved = harness.machine
        moved.begin(after: last.index + 1_000)
        #expect(moved.appliedIndex == last.index + 1_000 && moved.tupleCount == 3 && moved.digest == same.digest)
        for position in [last, Position(index: last.index + 999, ordinal: 7)] {
            #expect(moved.events(after: position, limit: 9) == nil)
        }
        #expect(moved.events(after: moved.lastPosition, limit: 9) == [])
    }

    @Test("expires a limited number of waiters per entry, in order of deadline")
    func expiry() {
        var harness = Harness(sessions: 1)
        let count = UInt64(Limits.expiriesPerEntry) + 10
        for i in 1...count {
            harness.add(1, i, .take(.any, timeout: .milliseconds(5_000 - i)))
        }
        harness.commit()
        #expect(harness.machine.nextDeadline == harness.leaseTime + 5_000 - count)
        harness.leaseTime += 6_000
        let first = harness.commit()
        #expect(first.map(\.sequence) == Array((11...count).reversed()))
        #expect(harness.commit().map(\.sequence) == Array((1...10).reversed()))
        #expect(harness.machine.nextDeadline == nil)
    }

    @Test("reports which spaces had events, and then forgets them")
    func news() {
        func concerns(_ space: String, _ news: SpacesWithNews) -> Bool {
            var index = TemplateIndex()
            index.insert(1, EventFilter(space: space, template: nil))
            return news.concern(index)
        }
        var harness = Harness(sessions: 1)
        for number in 1...8 { harness.add(1, UInt64(number), .write(space: "s\(number)", tuple: Tuple([.int(1)]))) }
        harness.commit()
        let eight = harness.machine.takeNews()
        #expect((1...8).allSatisfy { concerns("s\($0)", eight) })
        #expect(!concerns("s9", eight) && !eight.concern(TemplateIndex()))
        #expect(!concerns("s1", harness.machine.takeNews()))
        for number in 9...20 { harness.add(1, UInt64(number), .write(space: "s\(number)", tuple: Tuple([.int(1)]))) }
        harness.commit()
        let many = harness.machine.takeNews()
        #expect((9...20).allSatisfy { concerns("s\($0)", many) }, "of more than it counts, it says yes to all")
        harness.apply(1, 21, .take(space: "s3", template: Template([.any]), timeout: .none, holds: false))
        #expect(concerns("s3", harness.machine.takeNews()))
    }

    @Test("captures an image that later commands do not change")
    func captureIsFrozen() throws {
        var harness = Harness(sessions: 1)
        for i in 1...2_000 as ClosedRange<UInt64> { harness.apply(1, i, .write(.int(Int64(i)))) }
        let image = harness.machine.capture()
        let before = encoded(harness.machine)
        for i in 2_001...3_000 as ClosedRange<UInt64> { harness.apply(1, i, .take(.any), below: i) }
        var after: [UInt8] = []
        image.encode { after.append(contentsOf: $0) }
        #expect(before == after)
        #expect(harness.machine.tupleCount == 1_000)
        #expect(try restore(after, pieceBytes: 10_000).tupleCount == 2_000)
    }

    @Test("gives up on a template with too many candidates, at the same limit after a restore")
    func tooBroad() throws {
        var harness = Harness(sessions: 1)
        for i in 1...50 as ClosedRange<UInt64> { harness.apply(1, i, .write(.int(Int64(i)), "x")) }
        harness.apply(1, 51, .take(7, .any))
        var writer = ByteWriter()
        Template(.range(lower: 40, upper: 50, open: false), .any).encode(into: &writer)
        for machine in [harness.machine, try harness.restored()] {
            func complete(examining limit: Int) -> Bool {
                writer.bytes.withUnsafeBytes { template in
                    Array("s".utf8).withUnsafeBytes { space in
                        machine.tuples.search(template, in: space, examining: limit) { _, _ in false } == nil
                    }
                }
            }
            #expect(complete(examining: 38))
            #expect(!complete(examining: 37))
        }
    }

    @Test("continues paging after the last tuple examined, in both directions, where other operations give up")
    func readingOn() async throws {
        var test = TestMachine()
        test.harness.machine.tuples.examinedCandidates = 100
        let first = StoredTuple(id: test.write(1), tuple: Tuple(1))
        let between = (0..<250).map { _ in test.write(0) }
        let last = StoredTuple(id: test.write(2), tuple: Tuple(2))
        let wanted = Template(.range(lower: 1, upper: 2, open: false))
        func pages(_ page: Page) -> [Reply] {
            var (page, replies) = (page, [Reply]())
            while true {
                replies.append(test.machine.answer(.readAll(space: "s", template: wanted, page: page)))
                switch replies.last {
                case .tuples(let tuples, more: true)?: page = page.behind(tuples[tuples.count - 1].id)
                case .noneSoFar(let id)?: page = page.behind(id)
                default: return replies
                }
            }
        }
        let (oldest, newest) = (Page(limit: 9), Page(limit: 9, order: .newest))
        // Each looks at one more than it may, to see that there is more.
        #expect(
            pages(oldest) == [
                .tuples([first], more: true), .noneSoFar(between[100]), .noneSoFar(between[201]),
                .tuples([last], more: false),
            ])
        #expect(
            pages(newest) == [
                .tuples([last], more: true), .noneSoFar(between[149]), .noneSoFar(between[48]),
                .tuples([first], more: false),
            ])

        let store = InMemoryTupleStore(holding: test.machine)
        let page = try await store.readAll(wanted, from: "s", page: oldest.behind(first.id))
        #expect(page.tuples.isEmpty && page.next == between[100])
        for (page, found) in [(oldest.behind(first.id), last), (newest.behind(last.id), first)] {
            let filled = try await store.readOn(wanted, from: "s", page: page)
            #expect(filled.tuples == [found] && filled.next == nil)
        }

        let template = Template(.range(lower: 2, upper: 2, open: false))
        let tooBroad: [Reply?] = [
            test.machine.answer(.read(space: "s", template: template)),
            test.machine.answer(.count(space: "s", template: template)),
            test.send(.take(template.fields[0])),
            test.send(.takeAll(space: "s", template: template, page: oldest)),
        ]
        #expect(tooBroad.map { $0?.failure?.code } == Array(repeating: .templateTooBroad, count: 4))
    }

    @Test("refuses a command that is longer than any may be")
    func longCommand() {
        var harness = Harness(sessions: 1)
        let reply = harness.reply(1, 1, .write(.bytes([UInt8](repeating: 1, count: Limits.commandBytes))))
        guard case .failed(let failure)? = reply else {
            Issue.record("no failure")
            return
        }
        #expect(failure.code == .tupleTooLarge)
        #expect(harness.machine.tupleCount == 0)
    }

    @Test("applies an index once")
    func once() {
        var harness = Harness(sessions: 1)
        harness.apply(1, 1, .write(1))
        let before = harness.machine.digest
        var applied = Applied()
        let batch = BatchWriter()
        #expect(batch.isEmpty)
        [UInt8(1)].withUnsafeBytes { harness.machine.apply($0, at: 1, into: &applied) }
        #expect(harness.machine.digest == before)
    }

    @Test("compares ints with doubles exactly")
    func numbers() {
        let big: Int64 = 9_007_199_254_740_993
        #expect(Value.int(big) != .double(9_007_199_254_740_992))
        #expect(Value.int(5) == .double(5))
        #expect(Value.int(5).hashValue == Value.double(5).hashValue)
        #expect(Value.double(-0.0) == .int(0))
        #expect(Value.double(-0.0).hashValue == Value.int(0).hashValue)
        #expect(Value.int(.max) != .double(0x1p63))
        #expect(Value.int(.min) == .double(-0x1p63))
        #expect(ExactNumber.compare(.max, 0x1p63) == .less)
        #expect(ExactNumber.compare(-3, -2.5) == .less)
        #expect(ExactNumber.compare(-2, -2.5) == .greater)
        #expect(ExactNumber.compare(big, 9_007_199_254_740_992) == .greater)
        #expect(Value.string("\u{E9}") != .string("e\u{301}"))
    }
}

@Suite("An ordered set in chunks")
struct OrderedChunksTests {
    @Test("behaves like a sorted array", arguments: 0..<6 as Range<UInt64>)
    func random(seed: UInt64) {
        var chance = SplitMix(seed: seed)
        var set = OrderedChunks<UInt64>()
        var plain: Set<UInt64> = []
        for round in 0..<6_000 {
            let element = UInt64(chance.below(4_000))
            if chance.chance(round < 4_000 ? 75 : 20) {
                set.insert(element)
                plain.insert(element)
            } else if chance.chance(40), let lowest = plain.min() {
                #expect(set.first == lowest)
                let removed = set.remove(lowest)
                #expect(removed)
                plain.remove(lowest)
            } else {
                let (removed, expected) = (set.remove(element), plain.remove(element) != nil)
                #expect(removed == expected)
            }
            #expect(set.count == plain.count)
            guard round % 100 == 0 else { continue }
            let (above, below) = (UInt64(chance.below(4_000)), UInt64(chance.below(4_000)))
            var found: [UInt64] = []
            set.forEach(above: above, below: below, descending: chance.chance(50)) {
                found.append($0)
                return true
            }
            #expect(found.sorted() == plain.filter { $0 > above && $0 < below }.sorted())
            #expect(set.first == plain.min() && set.last == plain.max())
        }
    }

    @Test("A posting list behaves like a sorted set", arguments: 0..<6 as Range<UInt64>)
    func postings(seed: UInt64) {
        var chance = SplitMix(seed: seed)
        var list = PostingList()
        var plain: Set<UInt64> = []
        var newest: UInt64 = 0
        for round in 0..<6_000 {
            if chance.chance(round < 4_000 ? 55 : 20) {
                // Most are new; some come back.
                newest += 1
                let id = chance.chance(90) ? newest : UInt64(chance.below(Int(newest))) + 1
                list.insert(id)
                plain.insert(id)
            } else {
                let id = chance.chance(50) ? plain.min() ?? 1 : UInt64(chance.below(Int(newest) + 1)) + 1
                list.remove(id)
                plain.remove(id)
            }
            #expect(list.count == plain.count && list.only == (plain.count == 1 ? plain.first : nil))
            guard round % 50 == 0 else { continue }
            let (above, below) = (UInt64(chance.below(3_000)), UInt64(chance.below(3_000)))
            for isDescending in [false, true] {
                let expected = plain.filter { $0 > above && $0 < below }.sorted()
                for limit in [1, Int.max] {
                    var found: [UInt64] = []
                    list.forEach(above: above, below: below, descending: isDescending) {
                        found.append($0)
                        return found.count < limit
                    }
                    #expect(found == Array((isDescending ? expected.reversed() : expected).prefix(limit)))
                }
            }
        }
    }

    @Test("the table of keys behaves like a dictionary")
    func keyTable() {
        var chance = SplitMix(seed: 1)
        var table = KeyTable()
        var plain: [UInt64: UInt64] = [:]
        for round in 0..<20_000 {
            // Few low bits, so that many keys want the same place.
            let key = UInt64(chance.below(40)) << 8 | UInt64(chance.below(30))
            if chance.chance(round < 12_000 ? 65 : 25) {
                table.set(key, UInt64(round + 1))
                plain[key] = UInt64(round + 1)
            } else {
                table.remove(key)
                plain[key] = nil
            }
            #expect(table[key] == plain[key, default: 0])
            #expect(table.count == plain.count)
        }
        for high in 0..<40 as Range<UInt64> {
            for low in 0..<30 as Range<UInt64> { #expect(table[high << 8 | low] == plain[high << 8 | low, default: 0]) }
        }
    }
    /// Keys that differ in their upper bits fill one shard after the other; those that do not fill one that cannot be split.
    @Test("the index behaves like a dictionary of sets, also while its shards are split", arguments: [true, false])
    func postingIndex(differInUpperBits: Bool) {
        var chance = SplitMix(seed: 1)
        var index = PostingIndex()
        var plain: [UInt64: Set<UInt64>] = [:]
        func key(_ number: Int) -> UInt64 {
            let number = UInt64(number)
            return differInUpperBits ? number &* 0x9E37_79B9_7F4A_7C15 : number
        }
        for round in 0..<30_000 {
            // Some keys are drawn often, so that they have several ids.
            let key = key(chance.chance(30) ? chance.below(50) : chance.below(20_000))
            let id = UInt64(1 + chance.below(200))
            if chance.chance(round < 24_000 ? 85 : 30) {
                index.insert(key, id)
                plain[key, default: []].insert(id)
            } else {
                index.remove(key, id)
                plain[key]?.remove(id)
            }
            #expect(index.count(key) == plain[key]?.count ?? 0)
        }
        #expect(plain.values.count { !$0.isEmpty } > 3 * 3_072, "too few to split several shards")
        for number in 0..<20_000 {
            var found: [UInt64] = []
            index[key(number)].forEach {
                found.append($0)
                return true
            }
            #expect(found == (plain[key(number)] ?? []).sorted())
        }
    }
}
