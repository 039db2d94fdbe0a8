import Testing

@testable import PeerTransport
@testable import ZeroMQ

@Suite("A link by ZeroMQ")
struct ZeroMQPeerLinkTests {
    @Test("A link that cannot be made leaves nothing in the poller")
    func halfMade() throws {
        let peer = try Socket(.router, in: Context())
        try peer.bind(to: "tcp://127.0.0.1:0")
        let target = PeerTarget(address: String(try peer.lastEndpoint.dropFirst("tcp://".count)), keys: [])
        let poller = Poller()
        // There is room for the main lane with its monitor, but not for the bulk lane.
        let context = try Context(maximumSockets: 3)
        #expect(throws: ZeroMQError.self) {
            _ = try ZeroMQPeerLink(
                to: target, security: .none, context: context, limits: TransportLimits(), poller: poller)
        }
        #expect(poller.count == 0)
    }
}
