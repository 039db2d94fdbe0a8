import Glibc
import Synchronization
import Testing
import Waiting

@testable import StarlingSockets

@Suite("Streams that share a loop")
struct FairnessTests {
    /// Counts events, and finds the most that the loop delivered without a turn in between.
    private final class Turns: Sendable {
        private let counts = Mutex((total: 0, inTurn: 0, most: 0))

        var total: Int { counts.withLock { $0.total } }
        var most: Int { counts.withLock { $0.most } }

        func noteEvent(on loop: EventLoop) {
            counts.withLock { $0 = ($0.total + 1, $0.inTurn + 1, max($0.most, $0.inTurn + 1)) }
            loop.execute { self.counts.withLock { $0.inTurn = 0 } }
        }
    }

    @Test("read one buffer each in a turn, however much has arrived")
    func reading() async throws {
        let (port, loop, turns) = (try Port(), try Loops.server, Turns())
        let client = try await port.dial()
        let bytes = pattern(4 << 20)
        try await client.use { $0.write(bytes) }
        let server = try await port.accept { _, _ in
            turns.noteEvent(on: loop)
            // The sender refills the socket meanwhile.
            usleep(1_000)
        }
        defer { for probe in [client, server] { probe.close() } }
        let isComplete = areEqual(try await server.bytes(bytes.count), bytes)
        #expect(isComplete)
        #expect(turns.most == 1)
    }

    @Test("cannot keep the loop with timers that set themselves again")
    func timers() async throws {
        let (port, loop, turns) = (try Port(), try Loops.server, Turns())
        let clients = [try await port.dial(), try await port.dial()]
        var servers: [Probe] = []
        defer { for probe in clients + servers { probe.close() } }
        for _ in clients {
            let server = try await port.accept { stream, _ in
                turns.noteEvent(on: loop)
                // The other stream's timer becomes due meanwhile.
                usleep(3_000)
                if turns.total < 30 { stream.setTimer(.zero) }
            }
            servers.append(server)
        }
        loop.execute { [servers] in
            for server in servers { server.assumeIsolated { _ = try? $0.use { $0.setTimer(.zero) } } }
        }
        try await eventually("all timers") { turns.total >= 30 }
        #expect(turns.most <= servers.count)
    }
}
