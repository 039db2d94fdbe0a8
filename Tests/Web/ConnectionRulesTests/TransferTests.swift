import HTTPMessages
import Testing

@testable import HTTPServer

@Suite("The transfers for which a stop waits")
struct TransferTests {
    private let connection = SimulatedConnection()
    private let large = [UInt8](repeating: 0, count: 100_000)

    /// The seconds for which a stop waits.
    /// - Parameter look: returns the transfer at each second.
    private func wait(_ look: (UInt64) -> Transfer?) -> UInt64? {
        let start = ConnectionTime.now
        var watch = TransferWatch<Int>(at: start)
        return (0...1_000).first { !watch.mustWait(for: look($0).map { [0: $0] } ?? [:], at: start + .seconds($0)) }
    }

    private func moved(_ bytes: UInt64, request: UInt64 = 1) -> Transfer {
        Transfer(request: request, moved: bytes, waitsForClient: true)
    }

    @Test("a stop waits while a transfer moves or the server works on it, up to the limit")
    func moving() {
        #expect(wait { $0 < 40 ? moved($0 * 1_000) : nil } == 40)
        #expect(wait { moved($0 * 1_000) } == 60)
        #expect(wait { $0 < 30 ? Transfer(request: 1, moved: 0, waitsForClient: false) : nil } == 30)
    }

    @Test("a stop does not wait long for a trickle, a client that falls silent, or ever new short transfers")
    func notMoving() {
        #expect(wait { _ in nil } == 0)
        #expect(wait { moved($0) } == 5)
        #expect(wait { moved(min($0, 3) * 1_000) } == 18)
        #expect(wait { moved($0 * 1_000, request: $0) } == 1)
    }

    @Test("an upload counts until its response")
    func upload() {
        connection.send("POST / HTTP/1.1\r\nContent-Length: 100001\r\n\r\na")
        #expect(connection.transfer == moved(1))
        connection.feed(.received(large))
        while case .success(_?)? = connection.read() {}
        #expect(connection.transfer?.waitsForClient == false)
        connection.respond()
        #expect(connection.transfer == nil)
    }

    @Test("a short body is no upload", arguments: [499, 500])
    func shortBody(length: Int) {
        connection.send("POST / HTTP/1.1\r\nContent-Length: \(length)\r\n\r\na")
        #expect((connection.transfer != nil) == (length == 500))
    }

    @Test("a download counts until the client's machine has it")
    func download() {
        (connection.room, connection.acknowledges) = (0, false)
        connection.send("GET / HTTP/1.1\r\n\r\n")
        connection.respond(Response(status: .ok, body: ResponseBody(bytes: large)))
        #expect(connection.transfer == moved(0))
        connection.drain(200_000)
        #expect(connection.transfer == moved(0))
        connection.acknowledges = true
        #expect(connection.transfer == nil)
    }

    @Test("a long poll and an event stream do not count, but an archive does", arguments: [false, true])
    func streams(isArchive: Bool) {
        connection.send("POST / HTTP/1.1\r\nContent-Length: 1\r\n\r\na")
        #expect(connection.transfer == nil)
        let type = isArchive ? "application/zip" : "text/event-stream"
        connection.respond(Response(status: .ok, headers: [.contentType: type], body: ResponseBody { _ in }))
        #expect((connection.transfer != nil) == isArchive)
    }
}
