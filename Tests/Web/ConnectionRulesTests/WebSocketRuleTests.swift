import HTTPMessages
import Testing

@testable import HTTPServer

@Suite("The rules of a WebSocket")
struct WebSocketRuleTests {
    /// A client's frame. Its mask changes every byte.
    private static func frame(_ first: UInt8, _ payload: [UInt8] = []) -> [UInt8] {
        [first, 0x80 | UInt8(payload.count), 1, 1, 1, 1] + payload.map { $0 ^ 1 }
    }

    private func open(sendingEarly early: [UInt8] = []) -> SimulatedConnection {
        let connection = SimulatedConnection()
        connection.feed(.received(Array("GET / HTTP/1.1\r\nUpgrade: websocket\r\n\r\n".utf8) + early))
        connection.respond(Response(status: .switchingProtocols))
        connection.bytes = []
        return connection
    }

    @Test("a message that comes with the handshake is not lost")
    func early() { #expect(open(sendingEarly: Self.frame(0x81, Array("hi".utf8))).messages == ["hi"]) }

    private static let burst = (0..<200).map { "message \($0)" }

    private func paused() -> SimulatedConnection {
        let connection = open()
        connection.feed(.received(Self.burst.flatMap { Self.frame(0x81, Array($0.utf8)) }))
        #expect(connection.messages.count == GatewayLimits.unreadMessages && !connection.isReading)
        return connection
    }

    @Test("a burst of messages waits for a slow handler, and none is lost", arguments: [false, true])
    func pause(hangsUp: Bool) {
        let connection = paused()
        if hangsUp { connection.feed(.inputEnded) }
        for _ in 0..<5 { connection.feed(.ping) }
        for _ in Self.burst { connection.feed(.messageRead) }
        #expect(connection.messages == Self.burst && connection.bytes.isEmpty)
        #expect(hangsUp ? !connection.isOpen : connection.isOpen && connection.isReading)
    }

    @Test("a paused WebSocket notices a hang-up, and can be closed")
    func endDuringPause() {
        let (left, closed) = (paused(), paused())
        left.isEstablished = false
        left.wait(Deadlines.hangUpPause)
        closed.feed(.closeWebSocket(.goingAway))
        closed.feed(.received(Self.frame(0x88)))
        #expect(left.isHungUp && !closed.isOpen)
    }

    @Test("fragments are joined, however the bytes are split", arguments: 1...30)
    func fragments(size: Int) {
        let bytes = Self.frame(0x01, [0x74, 0xc3]) + Self.frame(0x89, [7]) + Self.frame(0x80, [0xa9, 0x65])
        let connection = open()
        for start in stride(from: 0, to: bytes.count, by: size) {
            connection.feed(.received(Array(bytes.dropFirst(start).prefix(size))))
        }
        #expect(connection.messages == ["tée"] && connection.bytes == [0x8a, 1, 7])
    }

    @Test(
        "a close frame is repeated only if its code may be sent",
        arguments: [([3, 232], 1_000), ([3, 237], 1_002), ([3], 1_002), ([3, 232, 0xff], 1_007)] as [([UInt8], Int)])
    func closing(payload: [UInt8], answer: Int) {
        let connection = open()
        connection.feed(.received(Self.frame(0x88, payload)))
        #expect(Int(connection.bytes[2]) << 8 | Int(connection.bytes[3]) == answer && !connection.isOpen)
    }

    @Test("a frame that is too long is refused by its head, and a silent client is not waited for")
    func tooLong() {
        let connection = open()
        connection.feed(.received([0x81, 0xff] + [UInt8](repeating: 0xff, count: 8)))
        #expect(connection.bytes.prefix(4).suffix(2) == [3, 241])
        connection.wait(Deadlines.webSocketClosure)
        #expect(!connection.isOpen)
    }

    @Test("a client that pings and does not read gets only the latest answer")
    func pings() {
        let connection = open()
        connection.room = 0
        for number in 1...100 { connection.feed(.received(Self.frame(0x89, [UInt8(number)]))) }
        connection.drain(1_000)
        #expect(connection.bytes == [0x8a, 1, 1, 0x8a, 1, 100])
    }

    @Test("the pings of one read are answered with one write")
    func manyPings() {
        let connection = open()
        let before = connection.socketWrites
        connection.feed(.received((1...100).flatMap { Self.frame(0x89, [$0]) }))
        #expect(connection.bytes == (1...100).flatMap { [0x8a, 1, $0] } && connection.socketWrites == before + 1)
    }

    @Test("the head of a frame has the shortest form of its length")
    func lengths() {
        let heads = [125, 126, 65_535, 65_536].map { WebSocketFrame(.text, [UInt8](repeating: 0, count: $0)).head }
        #expect(
            heads == [[0x81, 125], [0x81, 126, 0, 126], [0x81, 126, 255, 255], [0x81, 127, 0, 0, 0, 0, 0, 1, 0, 0]])
    }
}
