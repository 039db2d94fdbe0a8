import InputFiles
import Repository
import StarlingCrypto
import Testing
import ZeroMQ

@testable import Certificates

/// Tests/TLS tries many more kinds of keys, with real servers.
@Suite("Certificates that the other side would refuse")
struct UnusableCertificateTests {
    private static let curve = "ec -pkeyopt ec_paramgen_curve:P-256"
    private static let explicit = curve + " -pkeyopt ec_param_enc:explicit"
    private static let server = "-addext basicConstraints=CA:FALSE"

    private let folder: OpenSSLFolder
    private let files: CertificateFiles
    private let member: CurvePublicKey

    init() throws {
        folder = try OpenSSLFolder()
        files = CertificateFiles(inDirectory: folder.path, ofServer: "a")
        member = try CurveKeyPair.generate().publicKey
    }

    /// - Parameters: the options of `openssl req` from the kind of key on.
    private func make(authority: String = curve, own: String = "\(curve) \(server)") throws {
        let request = "req -x509 -config /dev/null -nodes"
        try folder.run(
            "\(request) -newkey \(authority) -subj /CN=ours -addext basicConstraints=critical,CA:TRUE "
                + "-keyout authority.key.pem -out authority.cert.pem")
        try folder.run(
            "\(request) -newkey \(own) -subj /CN=a -addext subjectAltName=URI:\(MemberKeyName.uri(for: member)) "
                + "-CA authority.cert.pem -CAkey authority.key.pem -keyout a.key.pem -out a.cert.pem")
    }

    @Test(
        "are not loaded as a member's",
        arguments: [
            (curve, "\(explicit) \(server)", "explicit parameters"), (curve, "\(curve) \(server) -sha1", "SHA-1"),
            (curve, "\(curve) -addext basicConstraints=CA:TRUE", "is an authority's"),
            ("rsa:1024", "\(curve) \(server)", "with its authority \"ours\": CA certificate key too weak"),
        ])
    func ofMember(authority: String, own: String, reason: String) throws {
        try make(authority: authority, own: own)
        let error = try #require(throws: InputError.self) { try files.load(for: member) }
        #expect(error.place == files.certificate && error.problem.contains(reason), "\(error)")
    }

    @Test("do not include a member's certificate from an authority that only the other servers trust")
    func ofOtherAuthority() throws {
        try make()
        try folder.write(CertificateAuthority(named: "ours", days: 1).certificateText().utf8, to: "authority.cert.pem")
        #expect(try files.load(for: member).own.leaf.memberKey == member)
    }

    @Test("are not issued", arguments: [explicit, "\(curve) -addext keyUsage=digitalSignature"])
    func issued(authority: String) throws {
        try make(authority: authority)
        let read = try CertificateAuthority(readFrom: folder.path)
        let error = try #require(throws: InputError.self) {
            try read.issue(for: member, named: "a", hosts: [], days: 1)
        }
        #expect(error.place == files.authority && error.problem.contains("would refuse"), "\(error)")
    }

    @Test("are not shown to browsers")
    func ofPages() throws {
        try make(own: "\(Self.curve) -sha1")
        #expect(
            try PageCertificate(certificate: files.certificate, key: files.key).defect
                == .weakCertificate(reason: "certificate of \"a\": its signature is too weak: it uses SHA-1"))
    }
}
