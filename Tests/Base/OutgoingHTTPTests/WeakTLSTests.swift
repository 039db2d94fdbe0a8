@testable import OutgoingHTTP
import Foundation
import Repository
import SMTP
import Synchronization
import TestReceiver
import Testing
import Waiting

/// A configuration applies to the whole process, so each case has a process of its own. The server in that process takes its weakness from the same
/// configuration that tempts the clients.
@Suite("A lax openssl.cnf")
struct WeakTLSTests {
    struct Host: Codable, Sendable, CustomTestStringConvertible {
        var testDescription: String
        var settings: [String] = []
        var key = "ec -pkeyopt ec_paramgen_curve:P-256"
        var digest = "sha256"
    }

    private static let tls12 = "MaxProtocol = TLSv1.2"
    private static let weakHosts = [
        Host(testDescription: "TLS 1.1", settings: ["MaxProtocol = TLSv1.1"]),
        Host(testDescription: "no encryption", settings: [tls12, "CipherString = eNULL:@SECLEVEL=0"]),
        Host(testDescription: "short tags in TLS 1.2", settings: [tls12, "CipherString = AESCCM8:@SECLEVEL=0"]),
        Host(
            testDescription: "short tags in TLS 1.3",
            settings: ["MinProtocol = TLSv1.3", "Ciphersuites = TLS_AES_128_CCM_8_SHA256"]),
        // A client cannot begin without a group for TLS 1.3, and Starling does not offer X448.
        Host(
            testDescription: "a small curve",
            settings: [tls12, "CipherString = ECDHE:@SECLEVEL=0", "Groups = P-224:X448"], key: "rsa:2048"),
        Host(testDescription: "a handshake signed with SHA-1", settings: [tls12, "SignatureAlgorithms = ECDSA+SHA1"]),
        Host(testDescription: "a certificate signed with SHA-1", digest: "sha1"),
        Host(testDescription: "a short key", key: "rsa:1024"),
    ]

    @Test("does not let requests or mail reach a weak host", arguments: weakHosts)
    func weak(host: Host) async {
        await #expect(processExitsWith: .success) { [host = host as Host] in
            let count = try await WeakTLSTests.handshakes(with: host)
            #expect(count == 0)
        }
    }

    @Test(
        "does not keep them from hosts that are sound or only old",
        arguments: [
            Host(testDescription: "TLS 1.3"),
            Host(testDescription: "CBC", settings: [tls12, "CipherString = ECDHE-ECDSA-AES128-SHA"]),
        ])
    func sound(host: Host) async {
        await #expect(processExitsWith: .success) { [host = host as Host] in
            let count = try await WeakTLSTests.handshakes(with: host)
            #expect(count == 2)
        }
    }

    /// Applies a configuration to the whole process, even if the process has told OpenSSL to read none.
    private static func load(_ path: String) throws {
        // A later load of the default file would replace the configuration.
        setenv("OPENSSL_CONF", path, 1)
        typealias Load = @convention(c) (UnsafePointer<CChar>, UnsafePointer<CChar>?, UInt) -> CInt
        let load = unsafeBitCast(try #require(dlsym(nil, "CONF_modules_load_file")), to: Load.self)
        try #require(load(path, nil, 0) == 1)
    }

    /// Tries a request and a mail, and returns how many of their handshakes succeed.
    private static func handshakes(with host: Host) async throws -> Int {
        let folder = try OpenSSLFolder()
        try folder.run(
            "req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=authority -keyout ca.key -out ca.pem"
        )
        try folder.run(
            "req -newkey \(host.key) -\(host.digest) -nodes -subj /CN=host -addext subjectAltName=IP:127.0.0.1 "
                + "-CA ca.pem -CAkey ca.key -keyout host.key -out host.pem")
        let lax = ["MinProtocol = TLSv1", "CipherString = ALL:@SECLEVEL=0"]
        let head = ["openssl_conf = a", "[a]", "ssl_conf = b", "[b]", "system_default = c", "[c]"]
        try folder.write((head + lax + host.settings + [""]).joined(separator: "\n").utf8, to: "lax.cnf")
        try load("\(folder.path)/lax.cnf")

        let count = Atomic(0)
        let listener = try LoopbackListener(tls: (folder.read("host.pem"), folder.read("host.key"))) { connection in
            // Both clients wait for this answer, and then give up.
            count.add(1, ordering: .sequentiallyConsistent)
            connection.write("554 no\r\n")
        }
        let authority = try folder.read("ca.pem")
        let client = OutgoingHTTP(reach: .anywhere, limits: .patient, authorities: .init(lists: [], and: authority))
        await #expect(throws: OutgoingFailure.self) {
            try await client.ask("GET", "https://127.0.0.1:\(listener.port)/")
        }
        var server = SMTPServer(port: listener.port)
        (server.security, server.authority) = (.implicitTLS, String(decoding: authority, as: UTF8.self))
        #expect(try await server.sendSample() != nil)
        // A client may give up before the server has accepted its connection.
        try await eventually("both clients have connected") { listener.connectionCount == 2 }
        return count.load(ordering: .sequentiallyConsistent)
    }
}
