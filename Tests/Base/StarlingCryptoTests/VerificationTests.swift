import Foundation
import Repository
import StarlingCrypto
import Testing

@Suite("Chains of certificates")
struct VerificationTests {
    private static let authority = "basicConstraints=critical,CA:TRUE"
    private static let server = "basicConstraints=CA:FALSE"

    private let folder: OpenSSLFolder

    init() throws {
        folder = try OpenSSLFolder()
        // An empty configuration adds no extensions. Without key identifiers, only names lead to the issuer.
        try folder.write([], to: "empty")
    }

    /// - Parameter file: the name of the certificate's file, and its subject unless the options have another.
    private func make(
        _ file: String, _ extensions: String..., by issuer: String? = nil,
        key: String = "ec -pkeyopt ec_paramgen_curve:P-256",
        options: String = ""
    ) throws -> Certificate {
        let all = extensions + ["subjectKeyIdentifier=none", "authorityKeyIdentifier=none"]
        try folder.write(all.joined(separator: "\n").utf8, to: "extensions")
        try folder.run(
            "req -config empty -new -newkey \(key) -nodes -keyout \(file).key -subj /CN=\(file) -out request")
        let signer = issuer.map { "-CA \($0) -CAkey \($0).key" } ?? "-key \(file).key"
        try folder.run(
            "x509 -req -in request \(signer) -extfile extensions -days 30 \(options) -outform DER -out \(file)")
        return try Certificate(der: folder.read(file))
    }

    @Test("may end at any trusted authority, and serve any purpose")
    func partial() throws {
        let (root, middle) = (try make("root", Self.authority), try make("middle", Self.authority, by: "root"))
        let leaf = try make("leaf", "extendedKeyUsage=emailProtection", by: "middle")
        #expect(leaf.isIssued(byOneOf: [root], through: [middle], at: Date()))
        #expect(leaf.isIssued(byOneOf: [middle], through: [], at: Date()))
        #expect(!leaf.isIssued(byOneOf: [root], through: [], at: Date()))
        #expect(!leaf.isIssued(byOneOf: [], through: [middle, root], at: Date()))
    }

    @Test("find their authority among several of the same name")
    func sameName() throws {
        let authorities = try ["old", "new"].map { try make($0, Self.authority, options: "-subj /CN=ours") }
        for (own, other) in [(0, 1), (1, 0)] {
            let leaf = try make("leaf", Self.server, by: ["old", "new"][own])
            #expect(leaf.isIssued(byOneOf: authorities, through: [], at: Date()))
            #expect(!leaf.isIssued(byOneOf: [authorities[other]], through: [], at: Date()))
        }
    }

    @Test("are refused when the trusted authority has expired, even if it is no root")
    func expired() throws {
        _ = try make("root", Self.authority)
        let middle = try make("middle", Self.authority, by: "root", options: "-days 1")
        let leaf = try make("leaf", Self.server, by: "middle")
        #expect(leaf.isIssued(byOneOf: [middle], through: [], at: Date()))
        #expect(!leaf.isIssued(byOneOf: [middle], through: [], at: Date() + 2 * 86_400))
    }

    @Test("are refused if a server, or an authority that the root forbids, has issued a certificate")
    func constraints() throws {
        let root = try make("root", Self.authority + ",pathlen:0")
        for kind in [Self.server, Self.authority] {
            let middle = try make("middle", kind, by: "root")
            #expect(middle.isIssued(byOneOf: [root], through: [], at: Date()))
            #expect(
                try !make("leaf", Self.server, by: "middle").isIssued(byOneOf: [root], through: [middle], at: Date()))
        }
    }

    @Test("are refused with an unknown critical extension, with SHA-1, and with a short key")
    func weak() throws {
        let root = try make("root", Self.authority)
        for leaf in [
            try make("leaf", "1.2.3.4=critical,DER:0500", by: "root"),
            try make("leaf", Self.server, by: "root", options: "-sha1"),
            try make("leaf", Self.server, by: "root", key: "rsa:1024"),
        ] { #expect(!leaf.isIssued(byOneOf: [root], through: [], at: Date())) }
    }

    @Test("tell what is weak about a key or a signature, but not about the signature of a root")
    func weaknesses() throws {
        let root = try make("root", Self.authority, options: "-sha1")
        #expect(try root.weakness == nil && make("leaf", Self.server, by: "root", key: "ed25519").weakness == nil)
        #expect(
            try make("leaf", Self.server, by: "root", options: "-sha1").weakness
                == "its signature is too weak: it uses SHA-1")
        #expect(
            try make("leaf", Self.server, by: "root", key: "rsa:1024").weakness
                == "its key is too weak: RSA with 1024 bits")
        let explicit = "ec -pkeyopt ec_paramgen_curve:P-256 -pkeyopt ec_param_enc:explicit"
        #expect(
            try make("leaf", Self.server, by: "root", key: explicit).weakness?.contains("explicit parameters") == true)
    }

    @Test("tell which authority has signed them, and why it does not help")
    func objections() throws {
        let (root, namesake) = (
            try make("root", Self.authority), try make("other", Self.authority, options: "-subj /CN=root")
        )
        let leaf = try make("leaf", "1.2.3.4=critical,DER:0500", by: "root")
        #expect(leaf.isSigned(by: root) && !leaf.isSigned(by: namesake))
        #expect(leaf.objection(under: root, through: [], at: Date()) == "unhandled critical extension")
    }
}
