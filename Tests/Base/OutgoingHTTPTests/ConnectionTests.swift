@testable import OutgoingHTTP
import Synchronization
import TestReceiver
import Testing
import Waiting
import WebBasics

/// These tests contact only receivers in this process.
@Suite("Connections to other hosts")
struct ConnectionTests {
    private static let accepted = "HTTP/1.1 202 Accepted\r\nContent-Length: 0\r\n\r\n"

    @Test("are reused, but only for the same name")
    func reuse() async throws {
        let receiver = try await Receiver.start()
        let client = try OutgoingHTTP.pinned(to: receiver.port)
        for _ in 0..<3 {
            for host in ["a", "b"] { try await client.ask("POST", "https://\(host).example/", body: "x") }
        }
        #expect(receiver.connectionCount == 2)
    }

    @Test("are kept for many hosts")
    func manyHosts() async throws {
        let receiver = try await Receiver.start()
        let names = (0..<20).map { "host\($0).example" }
        let client = OutgoingHTTP.own(Dictionary(uniqueKeysWithValues: names.map { ($0, ["127.0.0.1"]) }))
        for name in names + names { try await client.ask("GET", "http://\(name):\(receiver.port)/") }
        #expect(receiver.connectionCount == names.count)
    }

    @Test("are not reused after the checked address has changed")
    func changedAddress() async throws {
        let receiver = try await Receiver.start()
        let client = try OutgoingHTTP.pinned(to: receiver.port)
        try await client.ask()
        // The receiver listens only at 127.0.0.1.
        let route = Route(
            address: IPAddress("127.0.0.2"), port: receiver.port, isSecure: false)
        client.hosts.withLock { $0.set(.init(routes: [route], until: .now + .seconds(60)), for: "https://a.example") }
        await #expect(throws: OutgoingFailure(.unanswered, "a.example does not answer: connection refused")) {
            try await client.ask()
        }
    }

    @Test("to the operator's hosts try all addresses that the lookup found, and libcurl looks up none")
    func ownHosts() async throws {
        let receiver = try await Receiver.start()
        let client = OutgoingHTTP.own(["bucket.example": ["127.0.0.2", "127.0.0.1"]])
        try await client.ask("GET", "http://bucket.example:\(receiver.port)/")
        #expect(receiver.requests.first?.header("Host") == "bucket.example:\(receiver.port)")
        await #expect(throws: OutgoingFailure(.unanswered, "localhost does not answer: its name cannot be resolved")) {
            try await client.ask("GET", "http://localhost:\(receiver.port)/")
        }
    }

    @Test(
        "that close on a request get it again only if it is a GET",
        arguments: [("POST", "x"), ("POST", ""), ("GET", "")])
    func repetitions(method: String, body: String) async throws {
        let count = Atomic(0)
        let listener = try LoopbackListener { connection in
            while connection.readRequest() != nil, count.add(1, ordering: .relaxed).newValue != 2 {
                connection.write(Self.accepted)
            }
        }
        let client = try OutgoingHTTP.pinned(to: listener.port)
        try await client.ask()
        let reply = try? await client.ask(method, body: body)
        let requests = count.load(ordering: .relaxed)
        #expect(method == "GET" ? reply?.status == 202 && requests == 3 : reply == nil && requests == 2)
    }

    @Test(
        "bring no response whose length is in doubt",
        arguments: ["20\r\nContent-Length: 2", "99999999999999999999999", "9223372036854775808"])
    func doubtfulLength(length: String) async throws {
        let listener = try LoopbackListener { connection in
            if connection.readRequest() != nil {
                connection.write("HTTP/1.1 200 OK\r\nContent-Length: \(length)\r\n\r\nab")
            }
        }
        let client = try OutgoingHTTP.pinned(to: listener.port)
        let failure = await #expect(throws: OutgoingFailure.self) { try await client.ask() }
        #expect(failure.map { "\($0)" }?.contains("not valid HTTP") == true)
    }

    @Test("that the host has given up are not used", arguments: [false, true])
    func stale(isSecure: Bool) async throws {
        let authority = isSecure ? try TestAuthority() : nil
        let step = Atomic(0)
        let listener = try LoopbackListener(tls: authority?.issue(for: "a.example")) { connection in
            guard connection.readRequest() != nil, connection.write(Self.accepted) else { return }
            while step.load(ordering: .acquiring) == 0, !connection.waitForClose(within: .milliseconds(1)) {}
            guard step.load(ordering: .acquiring) == 1 else { return }
            connection.write("HTTP/1.1 408 Request Timeout\r\nContent-Length: 0\r\nConnection: close\r\n\r\n")
            step.store(2, ordering: .releasing)
        }
        let client = try OutgoingHTTP.pinned(to: listener.port, trusting: authority)
        try await client.ask("POST", body: "first")
        step.store(1, ordering: .releasing)
        try await eventually("the host gives up the connection") { step.load(ordering: .acquiring) == 2 }
        #expect(try await client.ask("POST", body: "second").status == 202)
        #expect(listener.connectionCount == 2)
    }

    @Test("are limited for each name, so a slow host does not block another one at its address")
    func neighbours() async throws {
        let receiver = try await Receiver.start { request, _ in
            .init(after: request.header("Host") == "a.example" ? .seconds(60) : .zero)
        }
        var limits = OutgoingHTTP.Limits.patient
        limits.connections = 2
        let client = try OutgoingHTTP.pinned(to: receiver.port, limits: limits)
        try await withThrowingTaskGroup(of: Void.self) { group in
            for _ in 0..<5 { group.addTask { _ = try? await client.ask() } }
            try await eventually("two requests arrive") { receiver.requests.count >= 2 }
            let request = OutgoingRequest("GET", try #require(OutgoingURL("https://b.example/")))
            _ = try await client.send(request, within: .seconds(30))
            #expect(receiver.connectionCount == 3)
            group.cancelAll()
        }
    }

    @Test("close when their request is cancelled, and when their client is released", arguments: [false, true])
    func closing(isAnswered: Bool) async throws {
        let isAsked = Atomic(false)
        let isClosed = Atomic(false)
        let listener = try LoopbackListener { connection in
            guard connection.readRequest() != nil else { return }
            if isAnswered { connection.write(Self.accepted) }
            isAsked.store(true, ordering: .releasing)
            // An idle connection would close by itself after 30 seconds.
            isClosed.store(connection.waitForClose(within: .seconds(25)), ordering: .releasing)
        }
        let request = Task { try await OutgoingHTTP.pinned(to: listener.port).ask() }
        try await eventually("the request arrives") { isAsked.load(ordering: .acquiring) }
        if !isAnswered { request.cancel() }
        let reply = try? await request.value
        #expect(reply?.status == (isAnswered ? 202 : nil))
        try await eventually("the connection closes") { isClosed.load(ordering: .acquiring) }
    }

    @Test("serve many requests at once, while others are cancelled at any moment")
    func crowds() async throws {
        let receiver = try await Receiver.start { request, _ in .init(200, body: request.body) }
        let client = try OutgoingHTTP.pinned(to: receiver.port)
        try await withThrowingTaskGroup(of: Void.self) { group in
            for number in 0..<300 {
                group.addTask {
                    let doomed = Task { try await client.ask("POST", body: "other") }
                    if number.isMultiple(of: 2) { doomed.cancel() }
                    let reply = try await client.ask("POST", body: "\(number)")
                    #expect(reply.body == Array("\(number)".utf8))
                    doomed.cancel()
                    _ = await doomed.result
                }
            }
            try await group.waitForAll()
        }
    }

    @Test("give a request the time that it asks for, also beyond the client's usual limit")
    func ownTimeout() async throws {
        let receiver = try await Receiver.start { _, _ in .init(after: .milliseconds(100)) }
        var limits = OutgoingHTTP.Limits.patient
        limits.inAll = .zero
        let client = try OutgoingHTTP.pinned(to: receiver.port, limits: limits)
        let url = try #require(OutgoingURL("https://a.example/"))
        #expect(try await client.get(url, within: .seconds(60)).reply.status == 201)
    }
}
