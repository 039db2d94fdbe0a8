import Foundation
import HTTPMessages
import ServerLogging
import Synchronization
import Testing

@testable import HTTPServer
@testable import TestGateway

@Suite("Threads of the readers")
struct ReadThreadTests {
    /// Blocks every caller until it is opened.
    private final class Gate: Sendable {
        private let semaphore = DispatchSemaphore(value: 0)
        private let held = Mutex(0)
        var count: Int { held.withLock { $0 } }

        func pass() {
            held.withLock { $0 += 1 }
            semaphore.wait()
            semaphore.signal()
        }

        func open() { semaphore.signal() }
    }

    /// The served callers, in order.
    private final class Served: Sendable {
        private let all = Mutex<[String]>([])
        var names: [String] { all.withLock { $0 } }
        func add(_ name: String) { all.withLock { $0.append(name) } }
    }

    private func wait(until condition: () -> Bool) async { while !condition() { await Task.yield() } }

    @Test("the addresses take turns, however much one of them asks for")
    func takeTurns() async throws {
        let threads = ReadThreads(threads: 1)
        let (gate, served) = (Gate(), Served())
        try await withThrowingTaskGroup(of: Void.self) { group in
            group.addTask { try await threads.run(for: "first") { gate.pass() } }
            await wait { gate.count == 1 }
            for number in 1...5 {
                group.addTask { try await threads.run(for: "greedy") { served.add("greedy") } }
                await wait { threads.waiting == number }
            }
            group.addTask { try await threads.run(for: "modest") { served.add("modest") } }
            await wait { threads.waiting == 6 }
            gate.open()
            try await group.waitForAll()
        }
        #expect(served.names == ["greedy", "modest", "greedy", "greedy", "greedy", "greedy"])
        #expect(threads.waiting == 0)
    }

    @Test("a request waits for one stream, however many members' streams are awake")
    func streamsShareOneTurn() async throws {
        let threads = ReadThreads(threads: 1)
        let (gate, served) = (Gate(), Served())
        try await withThrowingTaskGroup(of: Void.self) { group in
            group.addTask { try await threads.run(for: "first") { gate.pass() } }
            await wait { gate.count == 1 }
            for number in 1...4 {
                group.addTask { await threads.runStream(for: "member \(number)") { served.add("stream \(number)") } }
                await wait { threads.waitingStreams == number }
            }
            group.addTask { try await threads.run(for: "reader") { served.add("request") } }
            await wait { threads.waiting == 1 }
            gate.open()
            try await group.waitForAll()
        }
        #expect(served.names == ["stream 1", "request", "stream 2", "stream 3", "stream 4"])
    }

    @Test("one address may use all threads while no other address has requests")
    func usesAll() async throws {
        let threads = ReadThreads(threads: 3)
        let gate = Gate()
        try await withThrowingTaskGroup(of: Void.self) { group in
            for _ in 0..<3 { group.addTask { try await threads.run(for: "a") { gate.pass() } } }
            await wait { gate.count == 3 }
            gate.open()
            try await group.waitForAll()
        }
    }

    @Test("only a limited number of one address's requests may wait, and other addresses are still admitted")
    func limit() async throws {
        let threads = ReadThreads(threads: 1, waiting: 2)
        let gate = Gate()
        try await withThrowingTaskGroup(of: Void.self) { group in
            group.addTask { try await threads.run(for: "a") { gate.pass() } }
            await wait { gate.count == 1 }
            for _ in 0..<2 { group.addTask { try await threads.run(for: "a") {} } }
            await wait { threads.waiting == 2 }
            let refusal = await #expect(throws: APIError.self) { try await threads.run(for: "a") {} }
            #expect(refusal?.status == .tooManyRequests && refusal?.message.contains("2 requests") == true)
            group.addTask { try await threads.run(for: "b") {} }
            await wait { threads.waiting == 3 }
            gate.open()
            try await group.waitForAll()
        }
    }

    @Test("the response to a write is compressed even if no reader is admitted", arguments: [2_000, 100_000])
    func compressedWrite(bytes: Int) async throws {
        var routes = Routes(.app)
        routes.on(.post, "/statuses") { _ in .json([UInt8](repeating: 49, count: bytes)) }
        let responder = GatewayResponder(
            routes: routes, logger: Logger.silent, readThreads: ReadThreads(threads: 1, waiting: 0), entrance: { _ in },
            errorPage: { error, _ in error.response })
        var head = HTTPRequest(method: .post, authority: "here", path: "/statuses")
        head.headerFields[.acceptEncoding] = "gzip"
        let response = try await responder.respond(to: Request(head: head), on: Connection())
        #expect(response.status == .ok && response.headers[.contentEncoding] == "gzip")
    }

    @Test("long requests take no thread from short writes or from readers", arguments: [false, true])
    func longRequests(isInQuery: Bool) async throws {
        let gate = Gate()
        var routes = Routes(.program)
        routes.on(.post, "/long") { _ in
            gate.pass()
            return .text("parsed")
        }
        for method in [HTTPRequest.Method.get, .post] { routes.on(method, "/short") { _ in .text("ok") } }
        let responder = GatewayResponder(
            routes: routes, logger: Logger.silent, readThreads: ReadThreads(threads: 1), entrance: { _ in },
            errorPage: { error, _ in error.response })
        var long = HTTPRequest(method: .post, authority: "here", path: "/long?")
        if isInQuery {
            long.path += String(repeating: "a", count: 3_000)
        } else {
            long.headerFields[.contentLength] = "100000"
        }
        try await withThrowingTaskGroup(of: Void.self) { group in
            defer { gate.open() }
            for _ in 0..<4 * ProcessInfo.processInfo.activeProcessorCount {
                group.addTask { [long] in _ = try await responder.respond(to: Request(head: long), on: Connection()) }
            }
            await wait { gate.count > 0 }
            for method in [HTTPRequest.Method.get, .post] {
                let short = Request(head: HTTPRequest(method: method, authority: "here", path: "/short"))
                #expect(try await responder.respond(to: short, on: Connection()).status == .ok)
            }
            #expect(gate.count == 1)
            gate.open()
            try await group.waitForAll()
        }
    }

    @Test("only the check of liveness runs on its connection's thread, and without the checks that read the site")
    func liveness() async throws {
        var routes = Routes(.information)
        for path in ["/livez", "/livezone"] {
            routes.on(.get, path, by: .shared) { _ in
                .text(withUnsafeCurrentTask { $0?.unownedTaskExecutor == nil } ? "shared" : "own")
            }
        }
        let checks = Served()
        let responder = GatewayResponder(
            routes: routes, logger: Logger.silent,
            admission: { context in
                checks.add(context.path)
                return Caller()
            }, entrance: { checks.add($0.path) }, errorPage: { error, _ in error.response })
        try await withListener(responder: responder.respond) { client in
            var threads: [String] = []
            for path in ["/livez", "/livez?verbose", "/livezone"] { threads.append(try await client.get(path).body) }
            #expect(threads == ["own", "own", "shared"] && checks.names == ["/livezone", "/livezone"])
        }
    }

    @Test("while readers hold all their threads a write and a health check are answered")
    func othersGoOn() async throws {
        let gate = Gate()
        var routes = Routes()
        routes.on(.get, "/page") { _ in
            gate.pass()
            return .text("read")
        }
        routes.on(.post, "/page") { _ in .text("written") }
        routes.on(.get, "/livez", by: .shared) { _ in .text("ok") }
        let responder = GatewayResponder(
            routes: routes, logger: Logger.silent,
            readThreads: ReadThreads(threads: 2), entrance: { _ in }, errorPage: { error, _ in error.response })
        @Sendable func ask(_ method: HTTPRequest.Method, _ path: String) async throws -> HTTPStatus {
            let head = HTTPRequest(method: method, authority: "here", path: path)
            let request = Request(head: head)
            return try await responder.respond(to: request, on: Connection()).status
        }
        try await withThrowingTaskGroup(of: Void.self) { group in
            // More than there are threads for everybody.
            let readers = 4 * ProcessInfo.processInfo.activeProcessorCount
            for _ in 0..<readers { group.addTask { _ = try await ask(.get, "/page") } }
            await wait { gate.count == 2 }
            #expect(try await ask(.get, "/livez") == .ok)
            #expect(try await ask(.post, "/page") == .ok)
            gate.open()
            try await group.waitForAll()
        }
    }
}
