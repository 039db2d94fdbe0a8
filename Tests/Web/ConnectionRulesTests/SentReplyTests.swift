import HTTPMessages
import StarlingSockets
import Testing

@testable import HTTPServer

@Suite("Whether a response has arrived")
struct SentReplyTests {
    private let start = ConnectionTime.now
    private func seconds(_ count: Int64) -> ConnectionTime { start + .seconds(count) }
    private func counts(_ acknowledged: UInt64) -> TCPCounts {
        .init(acknowledged: acknowledged, isEverything: false, isEstablished: true)
    }

    @Test("it has when all bytes up to its end are acknowledged, whatever was sent after it")
    func arrives() {
        var sent = SentReplies<String>()
        sent.add("first", upTo: 100, at: seconds(0))
        sent.add("second", upTo: 250, at: seconds(0))
        #expect(sent.arrived(by: counts(99), at: seconds(1)) == [])
        #expect(sent.arrived(by: counts(249), at: seconds(1)) == ["first"])
        #expect(
            sent.arrived(by: .init(acknowledged: 250, isEverything: true, isEstablished: true), at: seconds(1)) == [
                "second"
            ])
        #expect(sent.isEmpty && !sent.areLost(at: seconds(1_000)))
    }

    @Test("it is lost when nothing new has been acknowledged for half a minute")
    func isLost() {
        var sent = SentReplies<String>()
        sent.add("large", upTo: 1_000, at: seconds(0))
        #expect(sent.arrived(by: counts(0), at: seconds(29)) == [] && !sent.areLost(at: seconds(29)))
        #expect(sent.arrived(by: counts(500), at: seconds(29)) == [] && !sent.areLost(at: seconds(58)))
        #expect(sent.arrived(by: counts(500), at: seconds(59)) == [] && sent.areLost(at: seconds(59)))
        #expect(sent.removeAll() == ["large"] && sent.isEmpty)
    }

    @Test("it is lost when its client reads below the minimum speed", arguments: [(99, true), (100, false)])
    func trickle(bytesPerSecond: Int64, isLost: Bool) {
        var sent = SentReplies<String>()
        sent.add("large", upTo: 1_000_000, at: seconds(0))
        let losses = (1...Int64(300)).map { time in
            _ = sent.arrived(by: counts(UInt64(time * bytesPerSecond)), at: seconds(time))
            return sent.areLost(at: seconds(time))
        }
        #expect(losses.contains(true) == isLost)
    }

    /// A connection whose response to a take the client's machine has not acknowledged.
    private func unacknowledged(_ headers: String = "") -> SimulatedConnection {
        let connection = SimulatedConnection()
        connection.acknowledges = false
        connection.send("POST /take HTTP/1.1\r\n\(headers)\r\n")
        connection.expectReply()
        connection.respond()
        return connection
    }

    @Test(
        "a connection that must end stays until it knows the fate of its response",
        arguments: ["", "Connection: close\r\n"])
    func waitsForFate(headers: String) {
        let connection = unacknowledged(headers)
        connection.feed(.inputEnded)
        connection.wait(.seconds(2))
        #expect(connection.isOpen && connection.fates.isEmpty)
        connection.acknowledges = true
        connection.wait(.milliseconds(250))
        #expect(connection.fates == [true] && connection.closedByReset == false)
    }

    @Test("the output ends only after the last response has arrived, so that a client's close does not become a reset")
    func endsAfterArrival() {
        let connection = unacknowledged("Connection: close\r\n")
        connection.wait(.seconds(2))
        #expect(!connection.isOutputFinished)
        connection.acknowledges = true
        connection.wait(.milliseconds(250))
        #expect(connection.fates == [true] && connection.isOutputFinished)
    }

    @Test("a reset after the client's half has closed gives the tuple back at once")
    func resetAfterEnd() {
        let connection = unacknowledged()
        connection.feed(.inputEnded)
        connection.isReset = true
        connection.wait(.milliseconds(10))
        #expect(connection.fates == [false] && !connection.isOpen)
    }

    @Test("a response that arrives in the last moment of an aborted connection counts")
    func lastMoment() {
        let connection = unacknowledged()
        connection.feed(.abort)
        connection.wait(Deadlines.lastReplies - .milliseconds(1))
        connection.acknowledges = true
        connection.wait(.milliseconds(1))
        #expect(connection.fates == [true] && connection.closedByReset == false)
    }

    @Test("a response that counts as lost can no longer arrive, because its connection is reset")
    func lostIsReset() {
        let (silent, aborted, failed) = (unacknowledged(), unacknowledged(), unacknowledged())
        silent.wait(.seconds(31))
        aborted.feed(.abort)
        aborted.wait(.seconds(3))
        failed.feed(.failed)
        for connection in [silent, aborted, failed] {
            #expect(connection.fates == [false] && connection.closedByReset == true)
        }
    }

    @Test("a response whose last byte is written arrives, even if its handler then fails")
    func failsAfterLastByte() {
        let connection = SimulatedConnection()
        connection.send("POST /take HTTP/1.1\r\n\r\n")
        connection.expectReply()
        connection.respond(Response(status: .ok, body: ResponseBody(contentLength: 1) { _ in }))
        connection.feed(.writePart([1]))
        connection.feed(.abort)
        #expect(connection.fates == [true])
    }

    @Test("a client that has closed its half gets no tuple", arguments: [true, false])
    func hungUp(isBeforeExpecting: Bool) {
        let connection = SimulatedConnection()
        connection.send("POST /take HTTP/1.1\r\n\r\n")
        if isBeforeExpecting { connection.feed(.inputEnded) }
        connection.expectReply()
        if !isBeforeExpecting { connection.feed(.inputEnded) }
        connection.respond()
        #expect(connection.fates == [false] && connection.output.isEmpty && !connection.isOpen)
    }
}
