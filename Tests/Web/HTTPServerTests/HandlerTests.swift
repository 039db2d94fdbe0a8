import Foundation
import Glibc
import HTTPMessages
import Testing

@testable import HTTPServer
@testable import TestGateway

@Suite("A handler and its connection", .timeLimit(.minutes(5)))
struct HandlerTests {
    private static let get = "GET / HTTP/1.1\r\nHost: localhost\r\n\r\n"
    private static let post = "POST / HTTP/1.1\r\nHost: localhost\r\nContent-Length: 4\r\n\r\n"
    /// The kernel's buffers cannot hold this many bytes.
    private static let flood = [UInt8](repeating: 0, count: 8 << 20)
    private let notes = Notes()

    /// Notes how the work has ended.
    private func note(_ name: String, _ work: () async throws -> Void) async {
        do {
            try await work()
            notes.add("\(name) done")
        } catch {
            notes.add(error is CancellationError ? "\(name) cancelled" : "\(name) failed")
        }
    }

    /// With one core, the global executor has no second thread for the other handlers.
    @Test(
        "one that computes or blocks does not delay the requests of other connections", .serialized,
        .enabled(if: ProcessInfo.processInfo.activeProcessorCount > 1, "this machine has only one core"),
        arguments: [false, true])
    func slow(blocks: Bool) async throws {
        try await withListener { request, _ in
            guard request.uri.path == "/slow" else { return .text("quick\n") }
            notes.add("begun")
            let deadline = ContinuousClock.now + .seconds(60)
            while notes.count("others answered") == 0, ContinuousClock.now < deadline {
                if blocks { usleep(1_000) }
            }
            return .text(notes.count("others answered") > 0 ? "last\n" : "first\n")
        } _: { client in
            async let slow = client.get("/slow")
            try await notes.wait(for: "begun")
            // Connections go to the loops in turn, so some of these share the slow handler's loop.
            for _ in 0..<2 * (try ServerLoop.all.get().count) { #expect(try await client.get("/").body == "quick\n") }
            notes.add("others answered")
            #expect(try await slow.body == "last\n")
        }
    }

    @Test("a hang-up cancels only the work in whileConnected")
    func hangUp() async throws {
        try await withListener { _, connection in
            notes.add("begun")
            // Only a cancellation ends the long sleeps. The short one throws if the handler itself was cancelled.
            await note("wait") { try await connection.whileConnected(Task { try await Task.sleep(for: .seconds(90)) }) }
            await note("late wait") {
                try await connection.whileConnected(Task { try await Task.sleep(for: .seconds(90)) })
            }
            await note("other work") { try await Task.sleep(for: .milliseconds(1)) }
            return .text("")
        } _: { client in
            let deaf = try DeafClient(port: client.port, sending: Self.get)
            try await notes.wait(for: "begun")
            try await client.settle()
            deaf.close()
            for word in ["wait cancelled", "late wait cancelled", "other work done"] { try await notes.wait(for: word) }
        }
    }

    @Test("a write waits for a client that does not read, and the end of the connection fails reads and writes")
    func closing() async throws {
        let flood = Self.flood
        try await withListener { request, _ in
            let body = ResponseBody { writer in
                async let reading: Void = note("read") { _ = try await request.body.collect(upTo: 4) }
                notes.add("begun")
                await note("write") { try await writer.write(flood) }
                await reading
            }
            return Response(status: .ok, body: body)
        } _: { client in
            let deaf = try DeafClient(port: client.port, sending: Self.post)
            try await notes.wait(for: "begun")
            try await client.settle()
            deaf.close()
            for word in ["read failed", "write failed"] { try await notes.wait(for: word) }
        }
    }

    @Test("cancelling a task wakes its own write, and no other")
    func cancelledWrite() async throws {
        // Filling it takes a while, which must not come between a task's note and its write.
        let flood = Self.flood
        try await withListener { _, _ in
            let body = ResponseBody { writer in
                let writes = ["first", "second"].map { name in
                    Task {
                        notes.add("begun")
                        await note(name) { try await writer.write(flood) }
                    }
                }
                try await notes.wait(for: "settled")
                writes[0].cancel()
                await writes[1].value
            }
            return Response(status: .ok, body: body)
        } _: { client in
            let deaf = try DeafClient(port: client.port, sending: Self.get)
            try await notes.wait(for: "begun", times: 2)
            try await client.settle()
            notes.add("settled")
            try await notes.wait(for: "first cancelled")
            deaf.close()
            try await notes.wait(for: "second failed")
        }
    }

    @Test("a cancelled read wakes, and loses no part of the body", arguments: [false, true])
    func cancelledRead(isCancelledBefore: Bool) async throws {
        try await withListener { request, _ in
            let reading = Task {
                if isCancelledBefore { withUnsafeCurrentTask { $0?.cancel() } }
                notes.add("begun")
                await note("read") { _ = try await request.body.collect(upTo: 4) }
            }
            try await notes.wait(for: "settled")
            reading.cancel()
            try await notes.wait(for: "sent")
            return .text("<" + String(decoding: try await request.body.collect(upTo: 4) ?? [], as: UTF8.self) + ">")
        } _: { client in
            let connection = try await client.connect()
            try await connection.send(Self.post)
            try await notes.wait(for: "begun")
            try await client.settle()
            notes.add("settled")
            try await notes.wait(for: "read cancelled")
            try await connection.send("ab")
            try await client.settle()
            notes.add("sent")
            try await connection.send("cd")
            #expect(await connection.read(until: ">")?.hasSuffix("<abcd>") == true)
            try await connection.close()
        }
    }

    @Test("a task that a handler leaves behind cannot reach the next request")
    func leftBehind() async throws {
        try await withListener { request, connection in
            if request.method == .get {
                Task {
                    try await notes.wait(for: "next begun")
                    connection.close()
                    await note("old write") { try await connection.line.write([1]) }
                }
                return .text("first\n")
            }
            notes.add("next begun")
            try await notes.wait(for: "old write failed")
            return .text("second\n")
        } _: { client in
            let connection = try await client.connect()
            try await connection.send(Self.get + Self.post + "abcd")
            #expect(await connection.read(until: "second\n") != nil)
            try await connection.close()
        }
    }

    @Test("a listener that stops gives a handler its time, and then cancels it")
    func stopping() async throws {
        var deaf: DeafClient?
        var stoppedAt = ContinuousClock.now
        try await withListener(stopTimeout: .milliseconds(300)) { _, _ in
            notes.add("begun")
            await note("work") { try await Task.sleep(for: .seconds(90)) }
            return .text("")
        } _: { client in
            deaf = try DeafClient(port: client.port, sending: Self.get)
            try await notes.wait(for: "begun")
            stoppedAt = .now
        }
        deaf?.close()
        #expect(ContinuousClock.now - stoppedAt >= .milliseconds(300))
        #expect(notes.count("work cancelled") == 1)
    }

    @Test("each of many connections that end around the moment of their reply loses it, exactly once")
    func lostReplies() async throws {
        let (rounds, count) = (5, 60)
        try await withListener { _, connection in
            notes.add("begun")
            connection.expectReply(delivered: { notes.add("delivered") }, lost: { notes.add("lost") })
            return .text(String(repeating: "x", count: 20_000))
        } _: { client in
            for round in 1...rounds {
                var open: [DeafClient] = []
                for number in 0..<count {
                    let deaf = try DeafClient(port: client.port, sending: Self.get)
                    if number.isMultiple(of: 2) { open.append(deaf) } else { deaf.close() }
                }
                try await notes.wait(for: "begun", times: round * count)
                for deaf in open { deaf.close() }
                try await eventually("all fates") { notes.count("lost") + notes.count("delivered") >= round * count }
            }
        }
        #expect(notes.count("lost") == rounds * count && notes.count("delivered") == 0)
    }
}
