import ByteCoding
import Testing

@testable import TupleSpace

@Suite("Change feeds", .timeLimit(.minutes(5)))
struct ChangeFeedTests {
    /// A state machine whose feeds are filled only on request.
    private struct Log {
        var machine = StateMachine()
        private var sequence: UInt64 = 0

        init() { apply([.openSession(timeoutMilliseconds: 60_000)]) }

        /// Applies one log entry.
        mutating func apply(_ operations: [TupleSpace.Operation]) {
            var batch = BatchWriter()
            for operation in operations {
                var writer = ByteWriter()
                operation.encode(into: &writer)
                let header = CommandHeader(session: SessionID(1), sequence: sequence)
                writer.bytes.withUnsafeBytes { batch.append(header, operation: $0) }
                sequence += 1
            }
            var applied = Applied()
            let index = machine.appliedIndex + 1
            batch.finish(leaseTime: 0, wallStamp: 1).withUnsafeBytes { machine.apply($0, at: index, into: &applied) }
        }

        mutating func write(_ count: Int, to space: String) {
            apply((0..<count).map { .write(space: space, tuple: Tuple([.int(Int64($0))])) })
        }
    }

    private func write(_ text: String, to space: String, _ store: any TupleStore) async throws -> Position {
        try await store.write(Tuple([.string(text)]), to: space, key: nil).position
    }

    @Test("A feed continues the state with the events of its spaces, in log order")
    func order() async throws {
        let store = InMemoryTupleStore()
        _ = try await write("before", to: "a", store)
        let (state, feed) = try await store.follow(["a", "b"])
        for space in ["b", "other", "a", "b"] { _ = try await write("after", to: space, store) }
        #expect(state.tupleCount == 1)
        let batch = try #require(try await feed.next())
        #expect(batch.events.map(\.space) == ["b", "a", "b"])
        #expect(batch.events.allSatisfy { $0.position > state.lastPosition && $0.position <= batch.position })
    }

    @Test("A batch never ends within a log entry")
    func wholeEntries() async throws {
        var log = Log()
        let queues = ChangeQueues()
        let feed = queues.open(["a"], of: log.machine, as: .anonymous).feed
        for _ in 0..<3 { log.write(700, to: "a") }
        queues.fill(from: log.machine)
        let first = try #require(try await feed.next())
        let second = try #require(try await feed.next())
        #expect([first.events.count, second.events.count] == [1_400, 700])
        #expect(first.position == first.events.last?.position && second.position == log.machine.lastPosition)
    }

    @Test("Entries about other spaces cause a batch only on request")
    func progress() async throws {
        let store = InMemoryTupleStore()
        let feed = try await store.follow(["a"]).feed
        let reading = Task { try await feed.next() }
        _ = try await write("unrequested", to: "other", store)
        await Task.yield()
        let position = try await write("requested", to: "other", store)
        feed.requestProgress(to: position)
        let batch = try #require(try await reading.value)
        #expect(batch.events.isEmpty && batch.position >= position)
    }

    @Test("A reader that leaves too much unread gets an error, and no gap")
    func overflow() async throws {
        var log = Log()
        let queues = ChangeQueues(byteLimit: 10_000)
        let feed = queues.open(["a"], of: log.machine, as: .anonymous).feed
        for _ in 0..<10 {
            log.write(50, to: "a")
            log.write(500, to: "other")
            queues.fill(from: log.machine)
            #expect(try await feed.next()?.events.count == 50)
        }
        log.write(500, to: "a")
        queues.fill(from: log.machine)
        let failure = await #expect(throws: Failure.self) { try await feed.next() }
        #expect(failure?.code == .positionGone)
    }

    @Test("A feed fails if a snapshot replaces the state and lacks its next events")
    func restored() async throws {
        var log = Log()
        let queues = ChangeQueues()
        let feed = queues.open(["a"], of: log.machine, as: .anonymous).feed
        log.machine.begin(after: 100)
        queues.fill(from: log.machine)
        let failure = await #expect(throws: Failure.self) { try await feed.next() }
        #expect(failure?.code == .positionGone)
    }

    @Test("A feed obeys the policy of a space")
    func rights() async throws {
        let store = InMemoryTupleStore()
        let admin = store.acting(as: .operator)
        _ = try await admin.setPolicy(Policy(read: Rule([[.fieldIsCaller(0)]])), of: "a")
        let feed = try await store.acting(as: .user("ann")).changeSource().follow(["a"]).feed
        for name in ["bob", "ann"] { _ = try await write(name, to: "a", admin) }
        #expect(try await feed.next()?.events.map(\.tuple.tuple) == [Tuple([.string("ann")])])
        _ = try await admin.setPolicy(Policy(read: .nobody), of: "a")
        _ = try await write("ann", to: "a", admin)
        let failure = await #expect(throws: Failure.self) { try await feed.next() }
        #expect(failure?.code == .notAllowed)
    }

    @Test("A waiting reader returns when its task is cancelled, and when the server stops", arguments: [true, false])
    func ending(isCancelled: Bool) async throws {
        let queues = ChangeQueues()
        let feed = queues.open(["a"], of: StateMachine(), as: .anonymous).feed
        let reading = Task { try await feed.next() }
        await Task.yield()
        if isCancelled { reading.cancel() } else { queues.close() }
        #expect(try await reading.value == nil)
    }
}
