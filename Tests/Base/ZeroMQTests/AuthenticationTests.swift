import Testing
import ZeroMQ

@Suite("Authentication with CURVE")
struct AuthenticationTests {
    let context: Context
    let authenticator: ZAPAuthenticator
    let server: CurveKeyPair
    let client: CurveKeyPair

    init() throws {
        context = try Context()
        authenticator = try ZAPAuthenticator(context: context)
        server = try .generate()
        client = try .generate()
    }

    private func curveRouter() throws -> (Socket, String) {
        try boundRouter(context, .curveServer(server, domain: "peers"))
    }

    private func dealer(
        _ keys: CurveKeyPair, to endpoint: String, expecting serverKey: CurvePublicKey? = nil,
        routingID: [UInt8]? = nil
    ) throws -> Socket {
        let dealer = try Socket(.dealer, in: context)
        if let routingID { try dealer.set(.routingID(routingID)) }
        try dealer.set(
            .curveClient(keys, server: serverKey ?? server.publicKey), .linger(milliseconds: 0),
            .handshakeTimeout(milliseconds: 200), .reconnectInterval(milliseconds: 20, maximumMilliseconds: 50))
        try dealer.connect(to: endpoint)
        return dealer
    }

    @Test("A client with an allowed key is admitted, and its messages carry that key")
    func allowed() throws {
        authenticator.setPolicy(.allow([client.publicKey]), forDomain: "peers")
        let (router, endpoint) = try curveRouter()
        let dealer = try dealer(client, to: endpoint)
        _ = try dealer.send([5])
        #expect(try awaitReadable(router))
        let message = Frame()
        #expect(try router.receive(into: message))
        #expect(try router.receive(into: message))
        #expect(message.bytes == [5])
        #expect(message.property(.userID) == client.publicKey.z85)
        #expect(message.has(.userID, equalTo: Array(client.publicKey.z85.utf8)))
        #expect(!message.has(.userID, equalTo: Array(server.publicKey.z85.utf8)))
        #expect(!message.has(.userID, equalTo: Array(client.publicKey.z85.utf8.dropLast())))
        #expect(!message.has(.userID, equalTo: Array(client.publicKey.z85.utf8) + [0, 0]))
        #expect(message.property(.peerAddress) == "127.0.0.1")
    }

    @Test("Other keys, wrong server keys and connections without CURVE get nothing through")
    func refused() throws {
        authenticator.setPolicy(.allow([client.publicKey]), forDomain: "peers")
        let (router, endpoint) = try curveRouter()
        let stranger = try dealer(.generate(), to: endpoint)
        let misled = try dealer(client, to: endpoint, expecting: CurveKeyPair.generate().publicKey)
        let plain = try Socket(.dealer, in: context)
        try plain.connect(to: endpoint)
        for socket in [stranger, misled, plain] { _ = try socket.send([1]) }
        #expect(try awaitTrue { authenticator.refusals > 0 })
        #expect(try !awaitReadable(router, milliseconds: 400))
    }

    @Test("A domain without a policy admits nobody; once the key is allowed the same client gets in by itself")
    func replacedPolicy() throws {
        let (router, endpoint) = try curveRouter()
        let dealer = try dealer(client, to: endpoint)
        _ = try dealer.send([1])
        #expect(try awaitTrue { authenticator.refusals > 0 })
        #expect(try !awaitReadable(router, milliseconds: 100))
        authenticator.setPolicy(.anyKey, forDomain: "peers")
        #expect(try awaitReadable(router))
        #expect(try router.receiveFrames()?.last == [1])

        authenticator.setPolicy(.allow([server.publicKey]), forDomain: "peers")
        #expect(authenticator.policy(forDomain: "peers") == .allow([server.publicKey]))
        _ = try dealer.send([2])
        #expect(try awaitReadable(router), "a connection that stands is not cut")
    }

    @Test("No client chooses its routing id: the authenticator gives each connection one of its own")
    func routingIDs() throws {
        authenticator.setPolicy(.anyKey, forDomain: "peers")
        let (router, endpoint) = try curveRouter()
        let chosen: [UInt8] = [7, 7, 7]
        var dealers: [(id: [UInt8], socket: Socket)] = []
        // Many, since some answers of the authenticator would come before the client's wish if it did not wait.
        for number in 0..<40 as Range<UInt8> {
            let dealer = try dealer(client, to: endpoint, routingID: number % 4 == 0 ? nil : chosen)
            _ = try dealer.send([number])
            #expect(try awaitReadable(router))
            let frames = try #require(try router.receiveFrames())
            #expect(frames.count == 2 && frames.last == [number])
            #expect(frames[0].count == 16 && frames[0][0] != 0)
            dealers.append((frames[0], dealer))
        }
        #expect(Set(dealers.map(\.id)).count == dealers.count)
        // It is where answers go.
        for (number, dealer) in dealers.enumerated() {
            #expect(try router.send(frames: [dealer.id, [UInt8(number)]]) == .sent)
            #expect(try awaitReadable(dealer.socket))
            #expect(try dealer.socket.receiveFrames() == [[UInt8(number)]])
        }
    }

    @Test("A context has one authenticator")
    func onlyOne() throws {
        let error = #expect(throws: ZeroMQError.self) { try ZAPAuthenticator(context: context) }
        #expect(error?.isAddressInUse == true)
    }
}
