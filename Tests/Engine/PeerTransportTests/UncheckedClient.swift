import Certificates
import Foundation
import StarlingSockets
import Synchronization
import Testing
import ZeroMQ

private let testLoop = Result { try EventLoop(name: "test-peers") }

/// One end of a connection that trusts every certificate, sends the given bytes, and records what it receives.
actor UncheckedClient: StreamOwner {
    nonisolated let loop: EventLoop
    private let settings: TLSSettings?
    private let bytes: [UInt8]
    private var stream: TCPStream?
    private nonisolated let seen = Mutex((text: "", isClosed: false))

    nonisolated var text: String { seen.withLock { $0.text } }
    nonisolated var isClosed: Bool { seen.withLock { $0.isClosed } }
    nonisolated var status: String { String(text.prefix { !$0.isNewline }) }

    /// - Parameter certificate: nil for a connection without TLS.
    init(to address: String, showing certificate: NodeCertificate? = nil, sending bytes: [UInt8] = []) throws {
        let endpoint = try #require(Endpoint(address))
        let address = try #require(SocketAddress(ip: endpoint.host, port: endpoint.port))
        loop = try testLoop.get()
        settings = try certificate.map { try TLSSettings(.peerClient, chain: $0.encodedChain, key: $0.encodedKey()) }
        self.bytes = bytes
        post { $0.stream = TCPStream(to: address, owner: $0) }
    }

    fileprivate init(_ socket: AcceptedSocket, on loop: EventLoop, sending bytes: [UInt8]) {
        self.loop = loop
        settings = nil
        self.bytes = bytes
        post { client in
            client.stream = TCPStream(socket, owner: client)
            client.stream?.write(bytes)
        }
    }

    nonisolated func close() { post { $0.stream?.close() } }

    func handle(_ event: TCPStream.Event) {
        switch event {
        case .connected:
            guard let settings else { return handle(.secured) }
            stream?.startTLS(settings) { _ in true }
        case .secured: stream?.write(bytes)
        case .received(let bytes): seen.withLock { $0.text += String(decoding: bytes, as: UTF8.self) }
        case .inputEnded, .failed:
            stream?.close()
            seen.withLock { $0.isClosed = true }
        case .sent, .timerFired: break
        }
    }
}

/// A server that sends one text on each connection, reads everything, and says nothing more.
struct SilentServer {
    let address: String
    private let listener: TCPListener

    init(answering text: String) throws {
        let loop = try testLoop.get()
        let socket = try ListeningSocket(at: try #require(SocketAddress(ip: "127.0.0.1", port: 0)))
        address = socket.address.description
        listener = TCPListener(socket, on: loop) { result in
            if let socket = try? result.get() { _ = UncheckedClient(socket, on: loop, sending: Array(text.utf8)) }
        }
    }

    func close() { listener.close() }
}

/// A client with TLS that has no certificate, which Starling's own streams cannot be.
enum OpenSSLClient {
    /// Blocks until the server ends the connection.
    static func output(at address: String, sending text: String) throws -> String {
        let (process, input, output) = (Process(), Pipe(), Pipe())
        process.executableURL = URL(fileURLWithPath: "/usr/bin/timeout")
        process.arguments = ["60", "openssl", "s_client", "-quiet", "-connect", address]
        (process.standardInput, process.standardOutput, process.standardError) = (input, output, output)
        try input.fileHandleForWriting.write(contentsOf: Data(text.utf8))
        try process.run()
        return String(decoding: try output.fileHandleForReading.readToEnd() ?? Data(), as: UTF8.self)
    }
}
