@testable import OutgoingHTTP
import Foundation
import Repository
import SMTP
import TestPlan
import TestReceiver
import Testing
import StarlingThreads
import Waiting
import WebBasics

/// Each test runs in a process of its own, and contacts only servers in that process.
@Suite("Outgoing requests that fail or are cancelled")
struct LeakTests {
    @Test("leave no descriptors, threads or memory behind")
    func few() async throws {
        try await ProcessUsage.inExactProcess("OutgoingHTTPTests.LeakTests/few") {
            try await Self.expectNoLeak(warmUp: 10, rounds: 30)
        }
    }

    @Test("leave nothing behind after tens of thousands", .thorough)
    func many() async throws {
        try await ProcessUsage.inExactProcess("OutgoingHTTPTests.LeakTests/many") {
            try await Self.expectNoLeak(warmUp: 50, rounds: 1_500)
        }
    }

    /// The clients stay alive, as those of a server do.
    private static func expectNoLeak(warmUp: Int, rounds: Int) async throws {
        let hosts = try FailingHosts()
        // The first requests load libraries, start lasting threads and fill tables.
        for _ in 0..<warmUp { try await endAtEachStage(hosts) }
        // Swift frees a cancelled sleep only when its time is over, so both measurements wait for that.
        try await Task.sleep(for: RequestProgress.longestSleep)
        await ProcessUsage.expectRest("after the first requests")
        let before = try ProcessUsage()
        for _ in 0..<rounds { try await endAtEachStage(hosts) }
        try await Task.sleep(for: RequestProgress.longestSleep)
        await ProcessUsage.expectRest("after all requests")
        var after = try ProcessUsage()
        if !after.isBack(to: before) {
            // A thread of libdispatch ends, and frees its cache, after five idle seconds. Polling would keep it alive.
            try await Task.sleep(for: .seconds(8))
            after = try ProcessUsage()
        }
        #expect(after.isBack(to: before), "before: \(before), after: \(after)")
        try await hosts.succeed()
    }

    private static func endAtEachStage(_ hosts: FailingHosts) async throws {
        try await withThrowingDiscardingTaskGroup { group in
            for stall in FailingHosts.Stall.allCases { group.addTask { try await hosts.hold(at: stall) } }
            for failure in FailingHosts.Failure.allCases { group.addTask { await hosts.fail(with: failure) } }
        }
    }

    @Test("do not spin while they wait, even without free descriptors, and later requests work")
    func waiting() async {
        await #expect(processExitsWith: .success) {
            let hosts = try FailingHosts()
            try await LeakTests.hold(FailingHosts.Stall.allCases[...], at: hosts) {
                await ProcessUsage.expectRest("while requests wait")
                try await ProcessUsage.withoutFreeDescriptors {
                    for _ in 0..<100 {
                        let failure = await #expect(throws: OutgoingFailure.self) { try await hosts.succeed() }
                        #expect(
                            failure?.description == "secure.example does not answer: too many open files",
                            "\(failure as Any)")
                    }
                    await ProcessUsage.expectRest("without free descriptors")
                }
                try await hosts.succeed()
            }
        }
    }

    /// libcurl 8.14 still watches the socket then, but 7.88 does not. packaging/check_libraries.py runs this test with the newer one.
    @Test("do not spin after a host has closed a TLS connection later than the client")
    func lateClose() async {
        await #expect(processExitsWith: .success) {
            let authority = try TestAuthority()
            let mayClose = DispatchSemaphore(value: 0)
            let listener = try LoopbackListener(tls: authority.issue(for: "a.example")) { connection in
                _ = connection.readRequest()
                connection.write("HTTP/1.1 500 Failure\r\nConnection: close\r\nContent-Length: 0\r\n\r\n")
                mayClose.wait()
            }
            let client = try OutgoingHTTP.pinned(to: listener.port, trusting: authority)
            #expect(try await client.ask().status == 500)
            mayClose.signal()
            await ProcessUsage.expectRest("after the host has closed the connection")
            withExtendedLifetime((client, listener)) {}
        }
    }

    @Test("do not spin while they wait for a mail server")
    func waitingMail() async {
        await #expect(processExitsWith: .success) {
            let ports = try [true, false, false].map { try SilentPort(isDead: $0) }
            var servers = ports.map { SMTPServer(port: $0.port) }
            servers[2].security = .implicitTLS
            let mails = servers.map { server in Task { try await server.sendSample() } }
            await ProcessUsage.expectRest("while mails wait")
            for mail in mails { mail.cancel() }
            for mail in mails {
                let failure = try await mail.value
                #expect(failure?.cause == .other, "\(failure as Any)")
            }
            withExtendedLifetime(ports) {}
        }
    }

    private static func hold(
        _ stalls: ArraySlice<FailingHosts.Stall>, at hosts: FailingHosts, _ body: () async throws -> Void
    ) async throws {
        guard let first = stalls.first else { return try await body() }
        try await hosts.hold(at: first) { try await hold(stalls.dropFirst(), at: hosts, body) }
    }

    @Test("for lack of descriptors do not end a process in which work waits for a thread")
    func busyProcess() async {
        await #expect(processExitsWith: .success) {
            let count = 4 * ProcessInfo.processInfo.processorCount
            // libdispatch opens its own descriptors for the first timer.
            try await Task.sleep(for: .milliseconds(1))
            try await ProcessUsage.withoutFreeDescriptors {
                await blocking {
                    // libdispatch examines its threads once a second.
                    let (group, end) = (DispatchGroup(), ContinuousClock.now + .milliseconds(1_200))
                    for _ in 0..<count {
                        DispatchQueue.global().async(group: group) { while .now < end { usleep(10_000) } }
                    }
                    group.wait()
                }
            }
        }
    }

    @Test("do not spin if the system refuses to watch so many sockets")
    func failingPoll() async {
        await #expect(processExitsWith: .success) {
            let dead = try SilentPort(isDead: true)
            let client = try OutgoingHTTP.pinned(to: dead.port)
            let before = try ProcessUsage().descriptors
            let request = Task { try await client.ask() }
            try await eventually("the client opens its descriptors") { try ProcessUsage().descriptors > before }
            await ProcessUsage.expectRest("while a request waits")
            try await ProcessUsage.withDescriptorLimit(1) {
                // This request makes the client's thread begin another wait.
                await #expect(throws: OutgoingFailure.self) { try await client.ask("GET", "https://b.example/") }
                await ProcessUsage.expectRest("while poll fails")
                request.cancel()
                await #expect(throws: OutgoingFailure.self) { try await request.value }
            }
            withExtendedLifetime(dead) {}
        }
    }

    @Test("for lack of descriptors say so, and spoil nothing that the first request sets up")
    func firstRequests() async {
        await #expect(processExitsWith: .success) {
            let authority = try TestAuthority()
            let folder = try OpenSSLFolder()
            try folder.write(authority.certificate, to: "list.crt")
            let identity = try authority.issue(for: "site.example")
            let receiver = try await Receiver.start(certificate: identity.certificate, key: identity.key)
            let dead = try SilentPort(host: 2, port: receiver.port, isDead: true)
            let addresses = ["127.0.0.2", "127.0.0.1"].compactMap { IPAddress($0) }
            let client = OutgoingHTTP(
                reach: .anywhere, limits: .patient,
                authorities: TrustedAuthorities(lists: ["\(folder.path)/list.crt"], folder: folder.path),
                lookup: NameLookup { _ in addresses })
            try await ProcessUsage.withoutFreeDescriptors {
                for scheme in ["http", "https"] {
                    let failure = await #expect(throws: OutgoingFailure.self) {
                        try await client.ask("GET", "\(scheme)://early.example:\(receiver.port)/")
                    }
                    #expect(failure?.description.hasSuffix("lacks memory or file descriptors") == true)
                }
            }
            let url = try #require(OutgoingURL("https://site.example:\(receiver.port)/"))
            #expect(try await client.ask("GET", url.description).status == 201)
            withExtendedLifetime((dead, folder)) {}
        }
    }
}
