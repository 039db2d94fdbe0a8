import Foundation
import Repository
import StarlingCrypto
import StarlingSockets
import Synchronization
import Testing
import Waiting

@Suite("TLS")
struct TLSTests {
    private final class Shown: Sendable {
        let chains = Mutex<[[[UInt8]]]>([])
    }

    @Test("refuses unreadable certificates and keys, and the key of another certificate")
    func problems() throws {
        let (own, other) = (try Identity(), try Identity())
        func problem(_ chain: [[UInt8]], _ key: [UInt8]) -> TLSSettings.Problem? {
            #expect(throws: TLSSettings.Problem.self) { try TLSSettings(.webServer, chain: chain, key: key) }
        }
        for chain in [[], [[]], [[1, 2]], own.chain + [[1]]] as [[[UInt8]]] {
            #expect(problem(chain, own.key) == .badCertificate)
        }
        for key in [[], Array(own.key.dropLast())] { #expect(problem(own.chain, key) == .badKey) }
        for key in [other.key, try RSAPrivateKey().der()] { #expect(problem(own.chain, key) == .keyOfOtherCertificate) }
    }

    @Test("shows each peer the other's whole chain, on every connection")
    func chains() async throws {
        let (serving, dialing, port, shown) = (try Identity(), try Identity(), try Port(), Shown())
        let (serverSettings, clientSettings) = (try serving.settings(.peerServer), try dialing.settings(.peerClient))
        for _ in 0..<2 {
            let (client, server) = (try await port.dial(), try await port.accept())
            defer { for probe in [client, server] { probe.close() } }
            for (probe, settings) in [(server, serverSettings), (client, clientSettings)] {
                try await probe.use { stream in
                    stream.startTLS(settings) { chain in
                        shown.chains.withLock { $0.append(chain) }
                        return true
                    }
                }
            }
            try await server.wait(for: "secured")
        }
        #expect(shown.chains.withLock { $0 } == [serving.chain, dialing.chain, serving.chain, dialing.chain])
    }

    @Test("passes no data if one peer distrusts the other", arguments: [false, true])
    func distrust(_ isServerTrusted: Bool) async throws {
        try await withPair { client, server in
            let (serving, dialing) = (try Identity().settings(.peerServer), try Identity().settings(.peerClient))
            try await server.use { $0.startTLS(serving) { _ in !isServerTrusted } }
            try await client.use { $0.startTLS(dialing) { _ in isServerTrusted } }
            for probe in [client, server] { #expect(try await probe.failure().code == EPROTO) }
            #expect(await !server.events.contains("secured"))
        }
    }

    @Test("fails on plain text, and on a write before the handshake is complete")
    func misuse() async throws {
        let settings = try Identity().settings(.webServer)
        try await withPair { client, server in
            try await server.use { $0.startTLS(settings) }
            try await client.use { $0.write(Array("GET / HTTP/1.1\r\n\r\n".utf8)) }
            #expect(try await server.failure().code == EPROTO)
            #expect(await server.received.isEmpty)
        }
        try await withPair { _, server in
            try await server.use { stream in
                stream.startTLS(settings)
                stream.write([1])
            }
            #expect(try await server.failure().code == ENOTCONN)
        }
    }

    /// Fails in OpenSSL, as other code on a loop's thread might, and leaves the error in the thread's queue.
    private static func leaveError() {
        typealias Open = @convention(c) (UnsafePointer<CChar>, UnsafePointer<CChar>) -> UnsafeRawPointer?
        #expect(unsafeBitCast(dlsym(dlopen(nil, RTLD_NOW), "BIO_new_file"), to: Open.self)("/no such file", "r") == nil)
    }

    @Test("is not broken by an error that other code has left in OpenSSL's queue")
    func staleError() async throws {
        let (port, identity) = (try Port(), try Identity())
        let (serving, dialing) = (try identity.settings(.peerServer), try identity.settings(.peerClient))
        let (client, server) = (try await port.dial(), try await port.accept { _, _ in Self.leaveError() })
        defer { for probe in [client, server] { probe.close() } }
        try await server.use { $0.startTLS(serving) { _ in true } }
        try await client.use { $0.startTLS(dialing) { _ in true } }
        try await client.wait(for: "secured")
        // Reads end within records. OpenSSL then reports that it needs more, unless an error is in the queue.
        let bytes = pattern(1 << 20)
        try await client.use { $0.write(bytes) }
        try await eventually("all bytes, or a failure") {
            let (count, failures) = (await server.received.count, await server.failures)
            return count == bytes.count || !failures.isEmpty
        }
        #expect(await server.failures.isEmpty)
    }

    @Test("refuses a certificate with a weak key or signature", arguments: ["rsa:1024", "rsa:2048 -sha1"])
    func weakCertificate(_ options: String) throws {
        let folder = try OpenSSLFolder()
        try folder.run("req -x509 -newkey rsa:2048 -nodes -keyout root.key -subj /CN=root -out root")
        try folder.run(
            "req -CA root -CAkey root.key -newkey \(options) -nodes -keyout key -subj /CN=a -outform DER -out own")
        try folder.run("pkey -in key -outform DER -out der")
        let (chain, key) = ([try folder.read("own")], try folder.read("der"))
        #expect(throws: TLSSettings.Problem.badCertificate) { try TLSSettings(.webServer, chain: chain, key: key) }
    }

    // MARK: With OpenSSL's own client

    /// Runs `openssl s_client` against a server that starts TLS at the first bytes, says hello, and closes.
    private func talk(to settings: TLSSettings, _ arguments: [String]) async throws -> String {
        let port = try Port()
        let (process, output) = (Process(), Pipe())
        process.executableURL = URL(fileURLWithPath: "/usr/bin/timeout")
        process.arguments = ["60", "openssl", "s_client", "-ign_eof", "-connect", "\(port.address)"] + arguments
        (process.standardInput, process.standardOutput, process.standardError) = (FileHandle.nullDevice, output, output)
        try process.run()
        _ = try await port.accept { stream, event in
            switch event {
            case .received: stream.startTLS(settings) { _ in true }
            case .secured:
                for part in ["hel", "lo\n"] { stream.write(Array(part.utf8)) }
                stream.close()
            default: stream.close()
            }
        }
        return await withCheckedContinuation { done in
            Thread.detachNewThread {
                done.resume(
                    returning: String(decoding: output.fileHandleForReading.readDataToEndOfFile(), as: UTF8.self))
            }
        }
    }

    @Test(
        "serves web clients, and ends with close_notify",
        arguments: [
            (["-alpn", "h2,http/1.1"], "ALPN protocol: http/1.1"),
            (["-alpn", "http/1.0"], "No ALPN negotiated"),
            (["-tls1_3"], "Cipher is TLS_AES_128_GCM_SHA256"),
            (["-tls1_2"], "Cipher is ECDHE-ECDSA-AES128-GCM-SHA256"),
            (["-groups", "ffdhe2048:P-256"], "prime256v1"),
            // The server's order counts in TLS 1.2, and P-384 would triple the cost.
            (["-tls1_2", "-groups", "P-384:P-256"], "Temp Key: ECDH, prime256v1"),
        ])
    func served(_ arguments: [String], _ expected: String) async throws {
        let output = try await talk(to: try Identity().settings(.webServer), arguments)
        #expect(output.contains(expected))
        // The client prints "closed" only after close_notify.
        #expect(output.contains("hello\n") && output.contains("closed\n"))
        #expect(output.contains(" 1 s:") && !output.contains("Requested Signature Algorithms"))
    }

    @Test(
        "refuses old versions, weak ciphers, groups and signatures, and peers without a certificate",
        arguments: [
            (TLSSettings.Role.webServer, ["-tls1_1", "-cipher", "ALL:@SECLEVEL=0"], "alert protocol version"),
            (.webServer, ["-tls1_2", "-cipher", "ECDHE:!AESGCM:!CHACHA20"], "alert handshake failure"),
            (.webServer, ["-tls1_2", "-sigalgs", "ECDSA+SHA224"], "alert handshake failure"),
            (.webServer, ["-groups", "ffdhe2048"], "alert handshake failure"),
            (.peerServer, ["-tls1_2"], "alert protocol version"),
            (.peerServer, ["-tls1_3"], "alert certificate required"),
        ])
    func refused(_ role: TLSSettings.Role, _ arguments: [String], _ alert: String) async throws {
        let output = try await talk(to: try Identity().settings(role), arguments)
        #expect(output.contains(alert) && !output.contains("hello\n"))
    }

    @Test("lets web clients resume a session, until the ticket key is erased", arguments: ["-tls1_2", "-tls1_3"])
    func resumption(_ version: String) async throws {
        let file = FileManager.default.temporaryDirectory.appendingPathComponent("starling-\(UUID())").path
        defer { unlink(file) }
        let settings = try Identity().settings(.webServer)
        #expect(try await talk(to: settings, [version, "-sess_out", file]).contains("New, TLS"))
        #expect(try await talk(to: settings, [version, "-sess_in", file]).contains("Reused, TLS"))
        settings.eraseTicketKey()
        // The second of these connections meets the new key.
        #expect(try await talk(to: settings, [version, "-sess_in", file]).contains("New, TLS"))
        #expect(try await talk(to: settings, [version, "-sess_in", file, "-sess_out", file]).contains("New, TLS"))
        let resumed = try await talk(to: settings, [version, "-msg", "-sess_in", file])
        #expect(resumed.contains("Reused, TLS") && resumed.contains(", NewSessionTicket") == (version == "-tls1_3"))
    }

    @Test(
        "gives web clients one session ticket, and peers none",
        arguments: [(TLSSettings.Role.webServer, 1), (.peerServer, 0)])
    func tickets(_ role: TLSSettings.Role, _ count: Int) async throws {
        let (folder, client) = (try OpenSSLFolder(), try Identity())
        try folder.write(client.chain[0], to: "certificate")
        try folder.write(client.key, to: "key")
        let arguments = ["-tls1_3", "-msg", "-cert", "\(folder.path)/certificate", "-key", "\(folder.path)/key"]
        let output = try await talk(to: try Identity().settings(role), arguments)
        #expect(output.contains("closed\n") && output.ranges(of: ", NewSessionTicket").count == count, "\(output)")
    }
}
