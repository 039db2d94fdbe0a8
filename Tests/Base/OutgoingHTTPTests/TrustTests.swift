@testable import OutgoingHTTP
import Foundation
import Repository
import TestReceiver
import Testing

/// These tests contact only receivers in this process.
@Suite("The certificate of another host")
struct TrustTests {
    private static func receiver(_ identity: (certificate: [UInt8], key: [UInt8])) async throws -> Receiver {
        try await Receiver.start(certificate: identity.certificate, key: identity.key)
    }

    @Test("for the connected address is valid only if the URL names that address")
    func addresses() async throws {
        let authority = try TestAuthority()
        let receiver = try await Self.receiver(authority.issue(for: "127.0.0.1"))
        let own = OutgoingHTTP.own(["a.example": ["127.0.0.1"]], trusting: authority)
        try await own.ask("GET", "https://127.0.0.1:\(receiver.port)/")
        let failure = OutgoingFailure(.untrusted, "a.example cannot be used: its certificate is for another name")
        await #expect(throws: failure) { try await own.ask("GET", "https://a.example:\(receiver.port)/") }
        await #expect(throws: failure) { try await OutgoingHTTP.pinned(to: receiver.port, trusting: authority).ask() }
        #expect(receiver.requests.count == 1)
    }

    @Test("counts once its authority is installed, and a machine without authorities is told so")
    func installedLater() async throws {
        let folder = FileManager.default.temporaryDirectory.appending(path: "authorities-\(UUID())")
        try FileManager.default.createDirectory(at: folder, withIntermediateDirectories: true)
        defer { try? FileManager.default.removeItem(at: folder) }
        let list = folder.appending(path: "list.crt")
        let authorities = TrustedAuthorities(lists: [list.path], folder: folder.path)
        let authority = try TestAuthority()
        let receiver = try await Self.receiver(authority.issue(for: "a.example"))
        let host = try #require(OutgoingHost("a.example=127.0.0.1:\(receiver.port)"))
        let client = OutgoingHTTP(reach: .publicHosts(and: [host]), limits: .patient, authorities: authorities)

        let missing = await #expect(throws: OutgoingFailure.self) { try await client.ask() }
        #expect(missing?.description.hasSuffix("install ca-certificates") == true)
        try Data(TestAuthority().certificate).write(to: list, options: .atomic)
        let untrusted = await #expect(throws: OutgoingFailure.self) { try await client.ask() }
        #expect(untrusted?.description.hasSuffix("does not trust") == true)
        #expect(authorities.current === authorities.current)
        try Data(TestAuthority().certificate + authority.certificate).write(to: list, options: .atomic)
        #expect(try await client.ask().status == 201)
    }

    @Test("counts if only its intermediate authority is installed, but not if a sibling of that is")
    func intermediate() async throws {
        let folder = try OpenSSLFolder()
        for (name, issuer) in [("root", nil), ("issuing", "root"), ("sibling", "root"), ("host", "issuing")] {
            let signature = issuer.map { "-CA \($0).pem -CAkey \($0).key" } ?? ""
            let purpose = name == "host" ? "subjectAltName=IP:127.0.0.1" : "keyUsage=keyCertSign"
            try folder.run(
                "req -x509 -newkey ed25519 -nodes -subj /CN=\(name) -addext \(purpose) -keyout \(name).key -out \(name).pem \(signature)"
            )
        }
        let receiver = try await Self.receiver(
            (folder.read("host.pem") + folder.read("issuing.pem"), folder.read("host.key")))
        func ask(trusting name: String) async throws -> Int {
            let authorities = TrustedAuthorities(lists: ["\(folder.path)/\(name).pem"], folder: folder.path)
            let client = OutgoingHTTP(reach: .anywhere, limits: .patient, authorities: authorities)
            return try await client.ask("GET", "https://127.0.0.1:\(receiver.port)/").status
        }
        #expect(try await ask(trusting: "issuing") == 201)
        let failure = await #expect(throws: OutgoingFailure.self) { try await ask(trusting: "sibling") }
        #expect(failure?.kind == .untrusted)
    }

    @Test("is checked again for each connection, so a removed authority no longer counts")
    func removedLater() async throws {
        let (folder, authority) = (try OpenSSLFolder(), try TestAuthority())
        try folder.write(authority.certificate, to: "list.crt")
        let listener = try LoopbackListener(tls: authority.issue(for: "127.0.0.1")) { connection in
            if connection.readRequest() != nil {
                connection.write("HTTP/1.1 204 No Content\r\nConnection: close\r\n\r\n")
            }
        }
        let authorities = TrustedAuthorities(lists: ["\(folder.path)/list.crt"], folder: folder.path)
        let client = OutgoingHTTP(reach: .anywhere, limits: .patient, authorities: authorities)
        let address = "https://127.0.0.1:\(listener.port)/"
        try await client.ask("GET", address)
        try folder.write([], to: "list.crt")
        let failure = await #expect(throws: OutgoingFailure.self) { try await client.ask("GET", address) }
        #expect(failure?.kind == .untrusted && listener.connectionCount == 2)
    }

    @Test("protects the connection even if the environment asks for a log of its keys")
    func keyLog() async {
        await #expect(processExitsWith: .success) {
            let (folder, authority) = (try OpenSSLFolder(), try TestAuthority())
            try folder.write([], to: "keys")
            setenv("SSLKEYLOGFILE", "\(folder.path)/keys", 1)
            let receiver = try await TrustTests.receiver(authority.issue(for: "a.example"))
            try await OutgoingHTTP.pinned(to: receiver.port, trusting: authority).ask()
            #expect(try folder.read("keys").isEmpty)
        }
    }

    @Test("is not trusted because the environment names its authority")
    func environment() async {
        // The environment belongs to the whole process, so the test has its own.
        await #expect(processExitsWith: .success) {
            let authority = try TestAuthority()
            let file = FileManager.default.temporaryDirectory.appending(path: "authority-\(UUID())")
            try Data(authority.certificate).write(to: file)
            defer { try? FileManager.default.removeItem(at: file) }
            for name in ["SSL_CERT_FILE", "CURL_CA_BUNDLE"] { setenv(name, file.path, 1) }
            let receiver = try await TrustTests.receiver(authority.issue(for: "127.0.0.1"))
            let failure = await #expect(throws: OutgoingFailure.self) {
                try await OutgoingHTTP.own([:]).ask("GET", "https://127.0.0.1:\(receiver.port)/")
            }
            #expect(failure?.kind == .untrusted)
        }
    }

    /// A ServerHello of TLS 1.2 without the extension for secure renegotiation (RFC 5746).
    private static let oldHello: [UInt8] =
        [22, 3, 3, 0, 42, 2, 0, 0, 38, 3, 3] + [UInt8](repeating: 7, count: 32) + [0, 0xc0, 0x2b, 0]

    @Test(
        "is missing if the handshake fails, and the error explains why",
        arguments: [
            (Array("HTTP/1.1 400 Bad Request\r\n\r\n".utf8), "it does not use TLS on this port: try http://"),
            ([], "it closed the connection during the TLS handshake"),
            // The client must accept this beginning, and wait for the certificate.
            (oldHello, "it closed the connection during the TLS handshake"),
            // A fatal alert with the code 70.
            ([21, 3, 3, 0, 2, 2, 70], "the TLS handshake failed: tlsv1 alert protocol version"),
        ])
    func handshakes(response: [UInt8], reason: String) async throws {
        let listener = try LoopbackListener { connection in
            _ = connection.readHead()
            connection.write(response)
        }
        await #expect(throws: OutgoingFailure(.unanswered, "127.0.0.1 cannot be used: \(reason)")) {
            try await OutgoingHTTP.own([:]).ask("GET", "https://127.0.0.1:\(listener.port)/")
        }
    }
}
