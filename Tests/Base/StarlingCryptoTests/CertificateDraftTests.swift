import Foundation
import Repository
import StarlingCrypto
import Testing

@Suite("New certificates and signing requests")
struct CertificateDraftTests {
    private let key: P256PrivateKey
    private let authority: Certificate

    init() throws {
        key = try P256PrivateKey()
        authority = try Samples.draft(.authority, "ours").selfSigned(with: key)
    }

    private func issue(_ draft: CertificateDraft) throws -> Certificate {
        try draft.issued(for: P256PrivateKey().publicKey, by: authority, with: CertificateKey(key))
    }

    @Test("pass the strict checks of openssl, for both ends of a connection")
    func strict() throws {
        let names: [AlternativeName] = [.uri("urn:a"), .host("a.example"), .address([10, 0, 0, 1])]
        let leaf = try issue(Samples.draft(.server, for: names))
        #expect(leaf.alternativeNames == names && authority.alternativeNames.isEmpty)
        #expect(leaf.notValidBefore == Samples.now - 60 && leaf.notValidAfter == Samples.now + 60)
        let folder = try OpenSSLFolder()
        try folder.write(authority.pem.utf8, to: "authority")
        try folder.write(leaf.pem.utf8, to: "leaf")
        for purpose in ["sslserver", "sslclient"] {
            try folder.run(
                "verify -trusted authority -attime 1800000000 -x509_strict -check_ss_sig -auth_level 3 -purpose \(purpose) "
                    + "-verify_hostname a.example -verify_ip 10.0.0.1 leaf")
        }
        #expect(try folder.run("x509 -in authority -noout -ext basicConstraints").contains("CA:TRUE, pathlen:0"))
    }

    @Test("keep a name with a comma as one name, and refuse hosts that are not ASCII")
    func commas() throws {
        let names: [AlternativeName] = [.host("a.example,DNS:b.example,URI:urn:other")]
        #expect(try issue(Samples.draft(.server, for: names)).alternativeNames == names)
        for host in ["bücher.example", "a.example\0.b.example"] {
            #expect(throws: CryptoError.self) { try issue(Samples.draft(.server, for: [.host(host)])) }
        }
    }

    @Test("take any common name", arguments: ["", "Müller, Söhne/CN=x", String(repeating: "x", count: 200), "ours"])
    func commonNames(name: String) throws {
        let leaf = try issue(Samples.draft(.server, name))
        #expect(leaf.subjectName == name && leaf.issuerName == "ours")
        #expect(leaf.isIssued(byOneOf: [authority], through: [], at: Samples.now))
    }

    @Test("show no control characters, with which a stranger could forge lines of the log")
    func controls() throws { #expect(try issue(Samples.draft(.server, "a\nb\u{1B}\0c")).subjectName == "a?b??c") }

    @Test("have random, positive serial numbers of 20 bytes")
    func serials() throws {
        let numbers = try (0..<24).map { _ in
            try #require(DERValue(issue(Samples.draft(.server)).der)).parts[0].parts[1].content
        }
        #expect(Set(numbers).count == 24 && numbers.allSatisfy { $0.count == 20 && $0[$0.startIndex] < 0x80 })
    }

    @Test("may end after 2049, but not after 9999")
    func dates() throws {
        let late = Date(timeIntervalSince1970: 253_402_300_799)
        #expect(try issue(CertificateDraft(.server, named: "a", from: Samples.now, to: late)).notValidAfter == late)
        for end in [late + 1, late + 1e30, late + .nan] {
            #expect(throws: CryptoError.self) {
                try issue(CertificateDraft(.server, named: "a", from: Samples.now, to: end))
            }
        }
    }

    @Test("are not issued with another key than the authority's")
    func wrongKey() throws {
        let other = try P256PrivateKey()
        #expect(throws: CryptoError.self) {
            try Samples.draft(.server).issued(for: other.publicKey, by: authority, with: CertificateKey(other))
        }
    }

    @Test("are not read with trailing bytes, or with a date that does not exist")
    func malformed() throws {
        let month13 = authority.der.replacing(Array("270115075900Z".utf8), with: Array("271315075900Z".utf8))
        try #require(month13 != authority.der)
        for der in [[], authority.der + [0], month13] {
            #expect(throws: CryptoError.self) { try Certificate(der: der) }
        }
    }

    @Test("A signing request has its hosts, and openssl verifies it")
    func request() throws {
        let folder = try OpenSSLFolder()
        try folder.write(SigningRequest.der(for: ["a.example", "b.example"], key: key), to: "request")
        let text = try folder.run("req -inform DER -in request -verify -noout -text")
        #expect(text.contains("verify OK") && text.contains("DNS:a.example, DNS:b.example\n"), "\(text)")
    }
}
