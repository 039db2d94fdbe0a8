import StarlingSockets
import Testing
import Waiting

@Suite("An event loop")
struct EventLoopTests {
    private actor Recorder: LoopActor {
        nonisolated let loop: EventLoop
        var numbers: [Int] = []
        var spins = true

        init(on loop: EventLoop) { self.loop = loop }

        var isOnLoop: Bool { loop.isCurrent }
        func stop() { spins = false }
        func spin() { if spins { post { $0.spin() } } }
    }

    private static let tasks = Result { LoopTasks(try Loops.client) }

    @Test("runs its actors on its thread, and keeps the order of posted closures")
    func order() async throws {
        let recorder = Recorder(on: try Loops.server)
        for number in 0..<1_000 { recorder.post { $0.numbers.append(number) } }
        #expect(await recorder.numbers == Array(0..<1_000))
        #expect(await recorder.isOnLoop)
        #expect(!recorder.loop.isCurrent)
    }

    @Test("runs delayed closures by their times, and never early")
    func delays() async throws {
        let recorder = Recorder(on: try Loops.server)
        let start = ContinuousClock.now
        for delay in [-5, 1, 30] {
            recorder.post(after: .milliseconds(delay)) {
                $0.numbers.append(ContinuousClock.now - start >= .milliseconds(delay) ? delay : 0)
            }
        }
        try await eventually("all closures") { await recorder.numbers.count == 3 }
        #expect(await recorder.numbers == [-5, 1, 30])
    }

    @Test("serves its sockets while work causes more work")
    func fairness() async throws {
        let recorder = Recorder(on: try Loops.server)
        await recorder.spin()
        defer { recorder.post { $0.stop() } }
        try await withPair { client, server in
            try await client.use { $0.write([1]) }
            #expect(try await server.bytes(1) == [1])
        }
    }

    @Test("gets a task back after the task has slept")
    func preference() async throws {
        let loop = try Loops.client
        let task = Task(executorPreference: try Self.tasks.get()) {
            let before = loop.isCurrent
            try await Task.sleep(for: .milliseconds(1))
            return before && loop.isCurrent
        }
        #expect(try await task.value)
    }
}
