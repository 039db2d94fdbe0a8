@testable import OutgoingHTTP
import Certificates
@testable import SMTP
import Testing
import WebBasics
import ZeroMQ

extension OutgoingHTTP.Limits {
    /// Limits that even a busy machine does not reach.
    static var patient: Self {
        var limits = Self()
        (limits.connecting, limits.silence, limits.inAll) = (.seconds(60), .seconds(60), .seconds(60))
        return limits
    }
}

extension OutgoingHTTP {
    /// A client whose requests for `a.example` and `b.example` go to a port on loopback. With an authority, it uses TLS.
    static func pinned(to port: Int, trusting authority: TestAuthority? = nil, limits: Limits = .patient) throws -> Self
    {
        let hosts = try ["a.example", "b.example"].map {
            try #require(OutgoingHost("\($0)=\(authority == nil ? "http" : "https")://127.0.0.1:\(port)"))
        }
        return Self(reach: .publicHosts(and: hosts), limits: limits, authorities: .init(authority))
    }

    /// A client for the operator's hosts, whose names have the given addresses.
    static func own(
        _ names: [String: [String]], trusting authority: TestAuthority? = nil, proxy: String? = nil
    ) -> Self {
        Self(
            reach: .anywhere, limits: .patient, authorities: .init(authority),
            proxy: proxy.flatMap { OutgoingProxy($0) },
            lookup: NameLookup { names[$0, default: []].compactMap { IPAddress($0) } })
    }

    @discardableResult
    func ask(
        _ method: String = "GET", _ address: String = "https://a.example/",
        headers: [(name: String, value: String)] = [], body: String = ""
    ) async throws -> OutgoingReply {
        try await send(
            OutgoingRequest(method, #require(OutgoingURL(address)), headers: headers, body: Array(body.utf8)))
    }

    /// - Parameter continueTimeout: the time to wait for `100 Continue`.
    func upload(
        _ byteCount: Int, to address: String = "https://a.example/", continueTimeout: Duration = .zero,
        read: @escaping @Sendable (Range<Int>) -> [UInt8] = { Array(repeating: 1, count: $0.count) }
    ) async throws -> OutgoingReply {
        var upload = OutgoingStreams.Upload(byteCount: byteCount, read: read)
        upload.continueTimeout = continueTimeout
        return try await send(
            OutgoingRequest("POST", #require(OutgoingURL(address))), streams: OutgoingStreams(upload: upload))
    }
}

extension SMTPServer {
    /// A server on loopback, without encryption.
    init(port: Int) {
        self.init()
        (host, self.port, security) = ("127.0.0.1", port, .unencrypted)
    }

    /// - Parameter addresses: stands in for the name server.
    func sendSample(finding addresses: @escaping @Sendable (String) -> [String] = { _ in [] }) async throws
        -> SMTPFailure?
    {
        let connection = SMTPConnection(to: self, lookup: NameLookup { addresses($0).compactMap { IPAddress($0) } })
        let failure = try await connection.sendSample()
        await connection.close()
        return failure
    }
}

extension SMTPConnection {
    func sendSample() async throws -> SMTPFailure? {
        let address = try #require(MailAddress("ada@a.example"))
        let message = MailMessage(from: address, to: address, subject: "Tea", body: "At five.", id: 1, seconds: 0)
        return await send(message, within: .seconds(60))
    }
}

extension TrustedAuthorities {
    /// Only this authority, without those of the machine.
    convenience init(_ authority: TestAuthority?) { self.init(lists: [], and: authority?.certificate ?? []) }
}

struct TestAuthority {
    /// The authority's own certificate as PEM.
    let certificate: [UInt8]
    private let authority: CertificateAuthority

    init() throws {
        authority = try CertificateAuthority(named: "a test", days: 2)
        certificate = Array(try authority.certificateText().utf8)
    }

    func issue(for hosts: String...) throws -> (certificate: [UInt8], key: [UInt8]) {
        let own = try authority.issue(for: try CurveKeyPair.generate().publicKey, named: "host", hosts: hosts, days: 2)
        return (Array(try own.certificateText().utf8), Array(try own.keyText().utf8))
    }
}
