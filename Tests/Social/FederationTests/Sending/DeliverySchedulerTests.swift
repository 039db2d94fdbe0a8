import TestIDs
import Testing
import TupleSpace

@testable import Federation

@Suite("The delivery scheduler")
struct DeliverySchedulerTests {
    private static let minute: UInt64 = 60_000
    private static let start: UInt64 = 1_797_753_600_000

    /// Sends every activity to the same instances, and counts how often it was asked.
    private final class Everybody: Recipients {
        var names: Set<String>
        var questions = 0

        init(_ names: Set<String>) { self.names = names }

        func hosts(for entry: OutboxEntry) -> Set<String> { names }
        func isRecipient(_ host: String, of entry: OutboxEntry) -> Bool {
            questions += 1
            return names.contains(host)
        }
    }

    private func id(_ number: Int, at time: UInt64 = start) -> TupleID { TupleID(time << 16 + UInt64(number)) }

    private func entry(_ number: Int, _ action: OutboxEntry.Action = .post, of object: Int? = nil) -> OutboxEntry {
        OutboxEntry(action, by: "ada", isByServer: true, id: id(number), object: TupleID(UInt64(object ?? number)))
    }

    /// The numbers of the activities that begin, by instance.
    private func begin(_ scheduler: inout DeliveryScheduler, at time: UInt64, _ to: Everybody) -> [String: [Int]] {
        var begun: [String: [Int]] = [:]
        for task in scheduler.begin(at: time, to) {
            let number = id(0).distance(to: task.entry.id)
            if case .refresh = task { begun[task.host, default: []].append(-number) }
            if case .deliver = task { begun[task.host, default: []].append(number) }
        }
        return begun
    }

    private func finish(
        _ scheduler: inout DeliveryScheduler, _ number: Int, _ host: String, _ status: Int, at time: UInt64 = start
    ) {
        let entry = scheduler.entries[id(number)] ?? entry(number)
        scheduler.finish(.deliver(entry, to: host), status == 0 ? .silence : .answered(status: status), at: time)
    }

    private typealias Space = DeliverySpace

    private func record(_ scheduler: inout DeliveryScheduler, _ space: inout Space, at time: UInt64 = start) {
        space.apply(scheduler.record(at: time))
        scheduler.recorded(true)
    }

    // MARK: - Order

    @Test("each instance gets its activities one at a time, in their order")
    func order() {
        let to = Everybody(["b", "c"])
        var scheduler = DeliveryScheduler([entry(2), entry(1)], [], [])
        #expect(scheduler.nextTime(to) == 0)
        #expect(begin(&scheduler, at: Self.start, to) == ["b": [1], "c": [1]])
        #expect(begin(&scheduler, at: Self.start, to).isEmpty)
        scheduler.add(entry(3))
        scheduler.add(entry(3))
        finish(&scheduler, 1, "c", 202)
        #expect(begin(&scheduler, at: Self.start, to) == ["c": [2]])
        finish(&scheduler, 2, "c", 400)
        finish(&scheduler, 1, "b", 200)
        #expect(begin(&scheduler, at: Self.start, to) == ["b": [2], "c": [3]])
        scheduler.finish(.deliver(entry(2), to: "b"), .nothing, at: Self.start)
        #expect(begin(&scheduler, at: Self.start, to) == ["b": [3]])
    }

    @Test("one record replaces the per-instance records once all instances have received everything")
    func records() {
        let to = Everybody(["b", "c"])
        var (scheduler, space) = (DeliveryScheduler([entry(1)], [], []), Space())
        _ = begin(&scheduler, at: Self.start, to)
        record(&scheduler, &space)
        #expect(space.writes == 0)
        finish(&scheduler, 1, "b", 202)
        record(&scheduler, &space)
        #expect(space.record("b")?.sent == id(1) && space.record("c") == nil)
        finish(&scheduler, 1, "c", 202)
        record(&scheduler, &space)
        #expect(space.hosts.map(\.host) == [HostRecord.others] && space.hosts[0].sent == id(1) && space.writes == 2)
        #expect(scheduler.nextTime(to) == 0 && begin(&scheduler, at: Self.start, to).isEmpty)
        record(&scheduler, &space)
        #expect(scheduler.nextTime(to) == nil && space.writes == 2)
        space.apply(scheduler.settle(to))
        #expect(space.settled == SettledRecord(entry: id(1), nextTry: 0) && space.hosts.count == 1)
        // The next scheduler has nothing to do, and does not even ask who the recipients were.
        var next = DeliveryScheduler([entry(1)], space.hosts, space.late)
        #expect(begin(&next, at: Self.start, to).isEmpty && to.questions == 0)
    }

    @Test("a write that failed is repeated, with what is new")
    func failedWrites() {
        let to = Everybody(["b", "c"])
        var (scheduler, space) = (DeliveryScheduler([entry(1), entry(2)], [], []), Space())
        _ = begin(&scheduler, at: Self.start, to)
        finish(&scheduler, 1, "b", 202)
        // The first write is done, but the response is lost.
        space.apply(scheduler.record(at: Self.start))
        #expect(scheduler.record(at: Self.start).isEmpty)
        finish(&scheduler, 1, "c", 0)
        scheduler.recorded(false)
        record(&scheduler, &space)
        // Every instance but c has everything before the second activity.
        #expect(space.record("c")?.sent == id(1) - 1 && space.record("")?.sent == id(2) - 1 && space.hosts.count == 2)
    }

    // MARK: - Unreachable instances

    @Test("an unreachable instance is retried at longer and longer intervals, and then gets everything")
    func silence() {
        let to = Everybody(["b"])
        var (scheduler, space, now) = (DeliveryScheduler([entry(1)], [], []), Space(), Self.start)
        var pauses: [Double] = []
        for _ in 1...10 {
            #expect(begin(&scheduler, at: now, to) == ["b": [1]])
            finish(&scheduler, 1, "b", 0, at: now)
            record(&scheduler, &space, at: now)
            #expect(begin(&scheduler, at: now, to).isEmpty)
            let next = scheduler.nextTime(to) ?? 0
            pauses.append(Double(next - now) / Double(Self.minute))
            #expect(begin(&scheduler, at: next - 1, to).isEmpty)
            now = next
        }
        for (pause, expected) in zip(pauses, [1.0, 3, 9, 27, 81, 243, 360, 360, 360, 360]) {
            #expect((0.79...1.21).contains(pause / expected), "\(pauses)")
        }
        for number in 2...200 { scheduler.add(entry(number)) }
        #expect(scheduler.hosts["b"]?.queue == [id(1)])
        for number in 1...200 {
            #expect(begin(&scheduler, at: now, to) == ["b": [number]])
            finish(&scheduler, number, "b", 202, at: now)
            if number == 100 {
                // Another server goes on from here.
                record(&scheduler, &space, at: now)
                scheduler = DeliveryScheduler((1...200).map { entry($0) }, space.hosts, space.late)
            }
        }
        #expect(begin(&scheduler, at: now, to).isEmpty)
        record(&scheduler, &space, at: now)
        #expect(space.hosts.map(\.host) == [HostRecord.others] && scheduler.hosts.isEmpty)
    }

    @Test("after a week, an unreachable instance gets one attempt a day")
    func longSilence() {
        let pause = HostProgress.pause(30, silence: FederationLimits.silenceMilliseconds, for: "b")
        #expect((0.79...1.21).contains(Double(pause) / Double(FederationLimits.day)))
        #expect(HostProgress.pause(1, wanted: 30_000, for: "b") == 30_000)
        #expect(HostProgress.pause(1, wanted: .max, for: "b") == FederationLimits.longestPause)
    }

    @Test("an unreachable instance that sends something is retried at once, but at most once a minute")
    func heard() {
        let to = Everybody(["b"])
        var (scheduler, space) = (DeliveryScheduler([entry(1)], [], []), Space())
        _ = begin(&scheduler, at: Self.start, to)
        finish(&scheduler, 1, "b", 0)
        record(&scheduler, &space)
        var other = DeliveryScheduler([entry(1)], space.hosts, [])
        #expect(begin(&other, at: Self.start + 1, to).isEmpty)
        other.hear(from: "b")
        #expect(begin(&other, at: Self.start + 1, to) == ["b": [1]])
        finish(&other, 1, "b", 0, at: Self.start + 1)
        other.hear(from: "b")
        #expect(begin(&other, at: Self.start + 2, to).isEmpty)
        #expect(begin(&other, at: Self.start + 1 + Self.minute, to) == ["b": [1]])
        let steps = other.record(at: Self.start + 1 + Self.minute)
        #expect(
            steps.contains(
                .takeIfAny(
                    space: FederationSpaces.hosts, .init(Template(["heard", "b"].map { .literal(.string($0)) })))))
    }

    @Test("1,000 unreachable instances need no memory and no query for each activity")
    func manySilent() {
        let to = Everybody(Set((1...1_000).map { "dead\($0)" }))
        var scheduler = DeliveryScheduler([entry(1)], [], [])
        for host in begin(&scheduler, at: Self.start, to).keys.sorted() { finish(&scheduler, 1, host, 0) }
        _ = begin(&scheduler, at: Self.start, to)
        for number in 2...300 {
            scheduler.add(entry(number))
            #expect(begin(&scheduler, at: Self.start, to).isEmpty)
        }
        #expect(scheduler.hosts.values.allSatisfy { $0.queue.count == 1 } && to.questions == 0)
        var (space, writes) = (Space(), 0)
        while scheduler.isChanged {
            record(&scheduler, &space)
            writes += 1
        }
        #expect(space.hosts.count == 1_001 && space.record("")?.sent == id(300) && (3...5).contains(writes))
    }

    // MARK: - Refusals

    @Test("an activity that an instance refuses for now is retried separately, with later ones about its post")
    func late() throws {
        let to = Everybody(["b"])
        let entries = [entry(1), entry(2, .edit, of: 1), entry(3), entry(4, .refresh, of: 1)]
        var (scheduler, space) = (DeliveryScheduler(entries, [], []), Space())
        #expect(begin(&scheduler, at: Self.start, to) == ["b": [1]])
        finish(&scheduler, 1, "b", 500)
        #expect(begin(&scheduler, at: Self.start, to) == ["b": [3]])
        finish(&scheduler, 3, "b", 202)
        #expect(begin(&scheduler, at: Self.start, to).isEmpty)
        record(&scheduler, &space)
        #expect(space.late.map(\.entry) == [1, 2, 4].map { id($0) } && space.hosts.map(\.host) == [HostRecord.others])
        // Another server goes on.
        scheduler = DeliveryScheduler(entries, space.hosts, space.late)
        #expect(begin(&scheduler, at: Self.start, to).isEmpty)
        var now = try #require(scheduler.nextDue)
        #expect(now <= Self.start + Self.minute * 5 / 4 && begin(&scheduler, at: now, to) == ["b": [1]])
        finish(&scheduler, 1, "b", 401, at: now)
        #expect(begin(&scheduler, at: now, to).isEmpty)
        now += Self.minute * 4
        for number in [1, 2, 4] {
            #expect(begin(&scheduler, at: now, to) == ["b": [number]])
            finish(&scheduler, number, "b", 202, at: now)
        }
        record(&scheduler, &space, at: now)
        #expect(space.late.isEmpty && begin(&scheduler, at: now, to).isEmpty)
    }

    @Test("an instance that is down behind a proxy gets its activities later in order, and none blocks for ever")
    func downBehindProxy() {
        let to = Everybody(["b"])
        var (scheduler, now) = (DeliveryScheduler([entry(1), entry(2)], [], []), Self.start)
        for _ in 1...6 {
            #expect(begin(&scheduler, at: now, to) == ["b": [1]])
            finish(&scheduler, 1, "b", 502, at: now)
            #expect(begin(&scheduler, at: now, to).isEmpty && scheduler.hosts["b"]?.late.records.isEmpty == true)
            now = scheduler.nextDue ?? 0
        }
        var other = scheduler
        for number in 1...2 {
            #expect(begin(&other, at: now, to) == ["b": [number]])
            finish(&other, number, "b", 202, at: now)
        }
        #expect(begin(&scheduler, at: now, to) == ["b": [1]])
        finish(&scheduler, 1, "b", 502, at: now)
        #expect(begin(&scheduler, at: now, to) == ["b": [2]])
    }

    @Test("an instance that refuses everything counts as unreachable, until a retry makes room")
    func refusing() {
        let (to, limit, later) = (Everybody(["b"]), FederationLimits.latePerHost, Self.start + 2 * Self.minute)
        var position = HostRecord(host: HostRecord.others)
        position.sent = id(limit - 1)
        let late = (1..<limit).map { LateRecord(host: "b", entry: id($0), failures: 1, nextTry: later) }
        var scheduler = DeliveryScheduler((1...limit + 2).map { entry($0) }, [position], late)
        for number in limit...limit + 1 {
            #expect(begin(&scheduler, at: Self.start, to) == ["b": [number]])
            finish(&scheduler, number, "b", 500)
        }
        #expect(begin(&scheduler, at: Self.start, to).isEmpty && scheduler.hosts["b"]?.isSilent == true)
        #expect(begin(&scheduler, at: later, to) == ["b": [limit + 1, 1]])
        finish(&scheduler, 1, "b", 202, at: later)
        finish(&scheduler, limit + 1, "b", 500, at: later)
        #expect(begin(&scheduler, at: later, to) == ["b": [limit + 2, 2]])
    }

    @Test("a deletion waits for the response to a retry of its post, and then replaces it")
    func deletionDuringRetry() {
        let (to, later) = (Everybody(["b"]), Self.start + 2 * Self.minute)
        var scheduler = DeliveryScheduler([entry(1)], [], [])
        _ = begin(&scheduler, at: Self.start, to)
        finish(&scheduler, 1, "b", 500)
        #expect(begin(&scheduler, at: later, to) == ["b": [1]])
        scheduler.add(entry(2, .delete, of: 1))
        #expect(begin(&scheduler, at: later, to).isEmpty)
        finish(&scheduler, 1, "b", 500, at: later)
        #expect(begin(&scheduler, at: later, to) == ["b": [2]])
    }

    @Test("a server that dies at the start of a burst does not make the next one repeat older activities")
    func burst() {
        let (to, entries) = (Everybody(["b"]), (1...50).map { entry($0) })
        var position = HostRecord(host: HostRecord.others)
        position.sent = id(5)
        var (scheduler, space) = (DeliveryScheduler(entries, [position], []), Space(hosts: [position]))
        _ = begin(&scheduler, at: Self.start, to)
        record(&scheduler, &space)
        scheduler = DeliveryScheduler(entries, space.hosts, space.late)
        #expect(begin(&scheduler, at: Self.start, to) == ["b": [6]])
    }

    @Test("if an inbox has moved, the people are fetched again, once")
    func moved() {
        let to = Everybody(["b"])
        var scheduler = DeliveryScheduler([entry(1), entry(2)], [], [])
        _ = begin(&scheduler, at: Self.start, to)
        finish(&scheduler, 1, "b", 404)
        #expect(begin(&scheduler, at: Self.start, to) == ["b": [-1]])
        scheduler.finish(.refresh(entry(1), at: "b"), .silence, at: Self.start)
        #expect(begin(&scheduler, at: Self.start, to).isEmpty)
        let later = Self.start + 2 * Self.minute
        #expect(begin(&scheduler, at: later, to) == ["b": [-1]])
        scheduler.finish(.refresh(entry(1), at: "b"), .refreshed, at: later)
        #expect(begin(&scheduler, at: later, to) == ["b": [1]])
        finish(&scheduler, 1, "b", 410, at: later)
        #expect(begin(&scheduler, at: later, to) == ["b": [2]])
    }

    // MARK: - Deletions and limits

    @Test("a deletion is sent after a minute, unless it is undone")
    func deletions() {
        let to = Everybody(["b"])
        var scheduler = DeliveryScheduler([entry(1, .deleting, of: 7), entry(2, .deleting, of: 8)], [], [])
        #expect(begin(&scheduler, at: Self.start, to).isEmpty && scheduler.record(at: Self.start).isEmpty)
        #expect(scheduler.nextTime(to) == Self.start + Self.minute)
        scheduler.remove(id(2))
        let steps = scheduler.record(at: Self.start + Self.minute)
        let deletion = OutboxEntry(.delete, by: "ada", isByServer: true, object: 7)
        #expect(steps.count == 2 && steps.last == deletion.step())
        guard case .take(FederationSpaces.out, let template)? = steps.first else {
            Issue.record("\(steps)")
            return
        }
        #expect(template.fields[2] == .plain(.literal(.int(7))))
        scheduler.recorded(true)
        #expect(scheduler.nextTime(to) == nil)
        // A wrong clock may have moved ids ahead, and a new sender may find a deletion before its position.
        var position = HostRecord(host: HostRecord.others)
        position.sent = id(9)
        var next = DeliveryScheduler([entry(1, .deleting, of: 7)], [position], [])
        _ = begin(&next, at: Self.start - 1_000_000, to)
        #expect(next.nextDue == Self.start - 1_000_000 + Self.minute)
    }

    @Test("a user's outbox entries are limited, but not those that servers write")
    func limit() {
        let to = Everybody(["b"])
        var entries = (1...700).map { entry($0) }
        for place in entries.indices where place % 100 != 0 { entries[place].isByServer = false }
        let scheduler = DeliveryScheduler(entries, [], [])
        let kept = entries.filter { scheduler.entries[$0.id] != nil }
        #expect(kept.count == FederationLimits.entriesPerHour + 7 && kept.last?.isByServer == true)
        // People bring lists of those whom they follow.
        for place in entries.indices { (entries[place].isByServer, entries[place].action) = (false, .follow) }
        let follows = DeliveryScheduler(entries, [], [])
        #expect(entries.allSatisfy { follows.entries[$0.id] != nil })
        _ = to
    }

    @Test("an activity whose lease has ended is left out")
    func removed() {
        let to = Everybody(["b"])
        var scheduler = DeliveryScheduler((1...3).map { entry($0) }, [], [])
        _ = begin(&scheduler, at: Self.start, to)
        scheduler.remove(id(1))
        scheduler.remove(id(2))
        finish(&scheduler, 1, "b", 0)
        #expect(begin(&scheduler, at: Self.start + 2 * Self.minute, to) == ["b": [3]])
    }
}
