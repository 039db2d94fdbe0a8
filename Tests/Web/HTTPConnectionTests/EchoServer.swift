import Foundation
import HTTPMessages
import ServerLogging
import StarlingCrypto
import StarlingSockets
import Synchronization

@testable import HTTPServer

/// A listener on a real port, with a few handlers instead of a gateway. So the sanitizers need not build the microblog.
final class EchoServer: Sendable {
    enum Kind: CaseIterable { case plain, encrypted, encryptedOnLoops }

    struct Counts {
        var runningHandlers = 0
        var expectedReplies = 0
        var settledReplies = 0
    }

    let counts = Mutex(Counts())
    let certificate: WebCertificate?
    private let kind: Kind
    private let file = FileManager.default.temporaryDirectory.appending(path: "echo-\(UUID()).pem")
    private let socket: ListeningSocket
    private let clientSettings: TLSSettings

    /// Serves while the closure runs, and returns when all connections have ended.
    @discardableResult
    static func run(_ kind: Kind, _ body: (EchoServer) async throws -> Void) async throws -> EchoServer {
        let server = try EchoServer(kind)
        defer { try? FileManager.default.removeItem(at: server.file) }
        try await withThrowingTaskGroup { group in
            group.addTask { try await server.listener.run { _ in } }
            try await body(server)
            group.cancelAll()
            try await group.waitForAll()
        }
        return server
    }

    private init(_ kind: Kind) throws {
        self.kind = kind
        socket = try ListeningSocket(host: "127.0.0.1", port: 0)
        let (own, key) = try Self.writeCertificate(to: file)
        clientSettings = try TLSSettings(.peerClient, chain: [own.der], key: key.der())
        let files = WebCertificateFiles(certificate: file.path, key: file.path)
        certificate = kind == .plain ? nil : try WebCertificate(files, logger: .silent)
    }

    private static func writeCertificate(to file: URL) throws -> (Certificate, CertificateKey) {
        let key = try P256PrivateKey()
        let draft = CertificateDraft(
            .server, named: "echo", for: [.host("localhost")], from: .now - 60, to: .now + 3_600)
        let certificate = try draft.selfSigned(with: key)
        try (CertificateKey(key).pem() + certificate.pem).write(to: file, atomically: true, encoding: .utf8)
        return (certificate, CertificateKey(key))
    }

    /// Replaces the certificate, and returns the new one in DER.
    func renewCertificate() throws -> [UInt8] {
        let der = try Self.writeCertificate(to: file).0.der
        _ = certificate?.check(now: UInt64(Date.now.timeIntervalSince1970))
        return der
    }

    var port: Int { Int(socket.address.port) }

    func connect() async throws -> SocketClient {
        try await SocketClient(port: port, tls: kind == .plain ? nil : clientSettings)
    }

    private var listener: HTTPListener {
        var listener = HTTPListener(
            host: "127.0.0.1", port: 0, socket: socket, connections: OpenConnections(limit: 1_000),
            stopTimeout: .milliseconds(100), responder: respond, certificate: certificate,
            openRequests: OpenRequests(), logger: .silent)
        listener.runsHandlersOnLoops = kind == .encryptedOnLoops
        return listener
    }

    @Sendable private func respond(to request: Request, on connection: Connection) async throws -> Response {
        switch request.uri.path {
        case "/socket":
            let origin = RequestOrigin(isSecure: false)
            return try RequestContext(request, on: connection, origin).webSocket { [self] socket in
                await whileCounted {
                    for await text in socket.messages { try? await socket.send(Array(text.utf8)) }
                }
            }
        case "/endless":
            let body = ResponseBody { [self] writer in
                try await whileCounted {
                    while true {
                        try await writer.write([UInt8](repeating: UInt8(ascii: "."), count: 1_000))
                        // The pause keeps this endless stream from using a whole core.
                        try await Task.sleep(for: .milliseconds(2))
                    }
                }
            }
            return Response(status: .ok, body: body)
        default:
            let body = try await whileCounted { try await request.body.collect(upTo: GatewayLimits.bodyBytes) }
            counts.withLock { $0.expectedReplies += 1 }
            let settle: @Sendable () -> Void = { [self] in counts.withLock { $0.settledReplies += 1 } }
            connection.expectReply(delivered: settle, lost: settle)
            return Response(status: .ok, body: ResponseBody(bytes: body ?? []))
        }
    }

    private func whileCounted<Value>(_ body: () async throws -> Value) async rethrows -> Value {
        counts.withLock { $0.runningHandlers += 1 }
        defer { counts.withLock { $0.runningHandlers -= 1 } }
        return try await body()
    }
}
