import Glibc
import Testing
import ZeroMQ

/// Speaks ZMTP by hand, so that a test decides which frames arrive together.
private struct RawDealer {
    static let ping = command("\u{4}PING\0\0")

    private let descriptor = socket(AF_INET, Int32(SOCK_STREAM.rawValue), 0)

    static func message(_ body: [UInt8]) -> [UInt8] {
        [2] + withUnsafeBytes(of: UInt64(body.count).bigEndian, Array.init) + body
    }

    private static func command(_ text: String) -> [UInt8] { [4, UInt8(text.utf8.count)] + Array(text.utf8) }

    init(_ endpoint: String) throws {
        let port = try #require(endpoint.split(separator: ":").last.flatMap { UInt16($0) })
        var address = sockaddr_in()
        address.sin_family = sa_family_t(AF_INET)
        address.sin_port = port.bigEndian
        address.sin_addr.s_addr = inet_addr("127.0.0.1")
        let status = withUnsafeBytes(of: address) {
            connect(descriptor, $0.assumingMemoryBound(to: sockaddr.self).baseAddress, socklen_t($0.count))
        }
        try #require(status == 0)
        let greeting: [UInt8] = [0xFF, 0, 0, 0, 0, 0, 0, 0, 0, 0x7F, 3, 1] + Array("NULL".utf8)
        send(greeting + [UInt8](repeating: 0, count: 64 - greeting.count))
        send(Self.command("\u{5}READY\u{B}Socket-Type\0\0\0\u{6}DEALER"))
    }

    func send(_ bytes: [UInt8]) { #expect(write(descriptor, bytes, bytes.count) == bytes.count) }

    /// The router's greeting is still unread, so the kernel resets the connection.
    func die() {
        // A reset would discard the bytes that have not arrived yet.
        var unsent: Int32 = 0
        while ioctl(descriptor, UInt(TIOCOUTQ), &unsent) == 0, unsent > 0 { sched_yield() }
        close(descriptor)
    }
}

private func awaitEvent(_ event: SocketMonitor.Event, of monitor: SocketMonitor) throws {
    while try monitor.next()?.event != event { try #require(try awaitReadable(monitor.socket)) }
}

private func outliveSender(messageBytes: Int) throws {
    let (router, endpoint) = try boundRouter(Context(), .receiveHighWaterMark(4))
    let monitor = try SocketMonitor(of: router)
    defer { monitor.close() }
    let dealer = try RawDealer(endpoint)
    try awaitEvent(.ready, of: monitor)
    let bodies = (1...9).map { [UInt8](repeating: $0, count: messageBytes) }
    dealer.send(bodies.flatMap { RawDealer.message($0) + RawDealer.ping })
    try #require(try awaitReadable(router))
    dealer.die()

    let start = clock()
    // A spinning thread shows only over time.
    try Poller().wait(milliseconds: 1_000)
    #expect(clock() - start < 50_000, "microseconds of processor time")

    for body in bodies {
        try #require(try awaitReadable(router))
        #expect(try router.receiveFrames()?.last == body)
        // A slow reader lets the queue fill again.
        try Poller().wait(milliseconds: 10)
    }
    try awaitEvent(.disconnected, of: monitor)
}

@Suite("A full receive queue")
struct FullQueueTests {
    @Test("A sender that dies with a heartbeat behind the queue neither ends the process nor makes it spin")
    func senderDies() async {
        await #expect(processExitsWith: .success) { try outliveSender(messageBytes: 1) }
    }

    @Test("The process survives if the last bytes of a dead sender fill the queue")
    func fillsAfterDeath() async {
        // libzmq reads 8,192 bytes at a time, so it leaves some of these in the broken socket.
        await #expect(processExitsWith: .success) { try outliveSender(messageBytes: 7_000) }
    }
}
