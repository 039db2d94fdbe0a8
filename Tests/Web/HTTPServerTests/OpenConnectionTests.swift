import Glibc
import Synchronization
import Testing
import WebBasics

@testable import HTTPServer

@Suite("Connections of one address")
final class OpenConnectionTests: Sendable {
    private final class Flag: Sendable {
        let isSet = Atomic(false)
    }

    private let closed = Mutex<[(connection: OpenConnection, flag: Flag)]>([])

    private func connection(
        of address: String, among connections: OpenConnections, _ phase: OpenConnection.Phase
    ) throws -> OpenConnection {
        let flag = Flag()
        let connection = connections.add(from: IPAddress(address)) {
            flag.isSet.store(true, ordering: .relaxed)
        }
        closed.withLock { $0.append((connection, flag)) }
        connection.phase = phase
        return connection
    }

    private func isOpen(_ connection: OpenConnection) -> Bool {
        closed.withLock { $0.first { $0.connection === connection } }?.flag.isSet.load(ordering: .relaxed) == false
    }

    private static let start = ConnectionTime.now + .seconds(-1_000)
    private static func second(_ number: Int64) -> ConnectionTime { start + .seconds(number) }

    @Test(
        "an address at its limit loses an idle connection first, then the one that has waited longest for its client"
    )
    func makesRoom() throws {
        let connections = OpenConnections(limit: 100, share: 4, now: { Self.second(100) })
        func add(_ phase: OpenConnection.Phase) throws -> OpenConnection {
            try connection(of: "192.0.2.1", among: connections, phase)
        }
        let served = try add(.served)
        let slowest = try add(.awaited(since: Self.second(1)))
        let slow = try add(.awaited(since: Self.second(2)))
        let idle = try add(.idle(since: Self.second(9)))
        let other = try connection(of: "192.0.2.2", among: connections, .idle(since: Self.second(0)))
        #expect([served, slowest, slow, idle].allSatisfy(isOpen))
        _ = try add(.served)
        #expect(!isOpen(idle) && isOpen(slowest))
        _ = try add(.served)
        #expect(!isOpen(slowest) && isOpen(slow))
        let last = try add(.served)
        #expect(!isOpen(slow) && !last.isExtra)
        // All the others are being served: this one gets its response, and no more.
        #expect(try add(.served).isExtra)
        #expect(isOpen(served) && isOpen(last) && isOpen(other))
    }

    @Test("a connection that has just opened is kept in preference to one with a slow client")
    func newcomers() throws {
        let connections = OpenConnections(limit: 100, share: 2, now: { Self.second(100) })
        let slow = try connection(of: "192.0.2.1", among: connections, .awaited(since: Self.second(90)))
        let new = try connection(of: "192.0.2.1", among: connections, .idle(since: Self.second(99)))
        _ = try connection(of: "192.0.2.1", among: connections, .served)
        #expect(isOpen(new) && !isOpen(slow))
    }

    @Test("IPv6 addresses are counted by their /64 network")
    func countsByNetwork() throws {
        let connections = OpenConnections(limit: 100, share: 1)
        let first = try connection(of: "2001:db8::1", among: connections, .idle(since: Self.second(0)))
        let elsewhere = try connection(of: "2001:db8:0:1::1", among: connections, .idle(since: Self.second(0)))
        #expect(isOpen(first) && isOpen(elsewhere))
        _ = try connection(of: "2001:db8::2:3:4", among: connections, .idle(since: Self.second(0)))
        #expect(!isOpen(first) && isOpen(elsewhere))
    }

    @Test("a server that is nearly full closes the connection that has been idle longest")
    func keepsPlaces() throws {
        let connections = OpenConnections(limit: 32, share: 16)
        let open = try (1...30).map {
            try connection(of: "192.0.2.\($0)", among: connections, .idle(since: Self.second(Int64($0))))
        }
        #expect(open.allSatisfy(isOpen))
        _ = try connection(of: "192.0.2.99", among: connections, .served)
        #expect(open.map(isOpen) == [false] + Array(repeating: true, count: 29))
    }

    @Test("a trusted proxy has no limit, and each of its connections counts for the client whose request it carries")
    func proxies() throws {
        let connections = OpenConnections(limit: 100, share: 2, proxies: try TrustedProxies("10.0.0.1"))
        let proxied = try (0..<10).map { _ in
            try connection(of: "10.0.0.1", among: connections, .awaited(since: Self.second(0)))
        }
        #expect(proxied.allSatisfy(isOpen))
        let client = IPAddress("192.0.2.1")
        for one in proxied.prefix(3) { connections.note(one, bears: client) }
        #expect(proxied.prefix(3).count(where: isOpen) == 2, "its client sends three requests at once, and slowly")
        let busy = proxied.prefix(3).filter(isOpen)
        for one in busy { connections.note(one, bears: nil) }
        for one in proxied.suffix(2) { connections.note(one, bears: client) }
        #expect(proxied.count(where: isOpen) == 9, "what is answered counts no more")
    }

    @Test("a proxy's connection that ends during a request does not stay for ever")
    func endedDuringRequest() throws {
        let connections = OpenConnections(limit: 100, proxies: try TrustedProxies("10.0.0.1"))
        let proxied = try connection(of: "10.0.0.1", among: connections, .served)
        connections.note(proxied, bears: IPAddress("192.0.2.1"))
        #expect(connections.count == 1)
        connections.remove(proxied)
        connections.note(proxied, bears: nil)
        #expect(connections.count == 0)
    }

    @Test("unread responses take only a limited amount of memory per address")
    func unread() throws {
        let connections = OpenConnections(limit: 100, unreadBytes: 1_000)
        let open = try (1...4).map {
            try connection(of: "192.0.2.1", among: connections, .awaited(since: Self.second(Int64($0))))
        }
        for one in open.prefix(3) { connections.noteUnread(333, one) }
        #expect(open.allSatisfy(isOpen))
        connections.noteUnread(0, open[0])
        connections.noteUnread(333, open[3])
        #expect(open.allSatisfy(isOpen), "the first has read its answer")
        connections.noteUnread(333, open[0])
        #expect(open.map(isOpen) == [false, true, true, true])
    }

    @Test("if all buffers together are too large, the address that holds the most loses connections, even served ones")
    func allBuffers() throws {
        let connections = OpenConnections(limit: 100, bufferBytes: 1_000)
        let modest = try connection(of: "192.0.2.1", among: connections, .awaited(since: Self.second(0)))
        connections.noteUnread(300, modest)
        let greedy = try (1...9).map { _ in try connection(of: "192.0.2.2", among: connections, .served) }
        for one in greedy { connections.noteInput(200, one) }
        #expect(isOpen(modest) && greedy.count(where: isOpen) == 3)
    }

    @Test("the events that wait for a client count only while it is behind")
    func backlog() throws {
        let connections = OpenConnections(limit: 100, bufferBytes: 1_000)
        let stream = try connection(of: "192.0.2.1", among: connections, .served)
        connections.noteBacklog(2_000, stream)
        connections.noteUnread(10, stream)
        #expect(isOpen(stream))
        connections.noteBacklog(2_000, stream)
        #expect(!isOpen(stream))
    }

    @Test("a large unread response ends as many small ones as it takes to keep the limit")
    func largeUnread() throws {
        let connections = OpenConnections(limit: 100, unreadBytes: 1_000)
        let open = try (1...6).map {
            try connection(of: "192.0.2.1", among: connections, .awaited(since: Self.second(Int64($0))))
        }
        for one in open.prefix(5) { connections.noteUnread(200, one) }
        connections.noteUnread(700, open[5])
        #expect(open.map(isOpen) == [false, false, false, false, true, true])
    }

    @Test(
        "a new connection or a slow reader costs about as much in a large crowd as in a small one",
        arguments: [false, true])
    func costInCrowd(isReader: Bool) throws {
        func threadTime() -> Duration {
            var time = timespec()
            clock_gettime(CLOCK_THREAD_CPUTIME_ID, &time)
            return .seconds(time.tv_sec) + .nanoseconds(time.tv_nsec)
        }
        let costs = try [100, 32_000].map { share in
            let connections = OpenConnections(limit: 4 * share, share: share)
            let add = { try self.connection(of: "192.0.2.1", among: connections, .awaited(since: Self.second(0))) }
            let open = try (0..<share).map { _ in try add() }
            let start = threadTime()
            for _ in 0..<300 {
                if isReader { connections.noteUnread(1, open[0]) } else { _ = try add() }
            }
            return threadTime() - start
        }
        #expect(costs[1] < costs[0] * 3 + .milliseconds(5))
    }

    @Test("the limit per address also holds with hundreds of connections")
    func crowded() throws {
        let connections = OpenConnections(limit: 10_000, share: 500)
        let open = try (0..<700).map { _ in
            try connection(of: "192.0.2.1", among: connections, .awaited(since: Self.second(0)))
        }
        #expect(open.count(where: isOpen) == 500)
    }
}
