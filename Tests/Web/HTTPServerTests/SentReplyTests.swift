import NIOCore
import NIOPosix
import Testing

@testable import HTTPServer
@testable import TestGateway

@Suite("Whether a response has arrived")
struct SentReplyTests {
    private func seconds(_ count: Int64) -> NIODeadline { .uptimeNanoseconds(1) + .seconds(count) }
    private func counts(_ acknowledged: UInt64) -> TCPCounts { .init(acknowledged: acknowledged, isEverything: false) }

    @Test("it has when all bytes up to its end are acknowledged, whatever was sent after it")
    func arrives() {
        var sent = SentReplies<String>()
        sent.add("first", upTo: 100, at: seconds(0))
        sent.add("second", upTo: 250, at: seconds(0))
        #expect(sent.arrived(by: counts(99), at: seconds(1)) == [])
        #expect(sent.arrived(by: counts(249), at: seconds(1)) == ["first"])
        #expect(sent.arrived(by: .init(acknowledged: 250, isEverything: true), at: seconds(1)) == ["second"])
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

    @Test("a reset connection does not count as fully delivered, although it has no bytes in flight")
    func reset() {
        func counts(state: UInt64, packets: UInt64 = 0, unsent: UInt64 = 0) -> TCPCounts {
            var info = TCPCounts.Info(repeating: 0)
            // The other fields in the same eight bytes do not matter.
            (info[0], info[3], info[15], info[18]) = (0xff00 | state, 7 << 32 | packets, 80, 9 << 32 | unsent)
            return TCPCounts(info)
        }
        #expect(counts(state: 1) == TCPCounts(acknowledged: 80, isEverything: true))
        for some in [counts(state: 1, packets: 1), counts(state: 8, unsent: 1), counts(state: 7)] {
            #expect(some == TCPCounts(acknowledged: 80, isEverything: false))
        }
    }

    @Test("the kernel asks clients that are silent for 15 seconds whether they are there")
    func keepAlive() async throws {
        let (found, source) = AsyncStream.makeStream(of: [Int?].self)
        let listener = try await ServerBootstrap(group: MultiThreadedEventLoopGroup.singleton)
            .childChannelInitializer { channel in
                channel.eventLoop.makeCompletedFuture {
                    try channel.pipeline.syncOperations.addHandler(ConnectionWatch())
                    let options: [ChannelOptions.Types.SocketOption] =
                        [.socketOption(.so_keepalive)] + [4, 5, 6].map { .tcpOption(.init(rawValue: $0)) }
                    source.yield(try options.map { try channel.syncOptions?.getOption($0) })
                }
            }
            .bind(host: "127.0.0.1", port: 0).get()
        let client = try await RawConnection.open(port: try #require(listener.localAddress?.port))
        var iterator = found.makeAsyncIterator()
        #expect(await iterator.next() == [1, 15, 5, 3])
        try await client.close()
        try await listener.close()
    }
}
