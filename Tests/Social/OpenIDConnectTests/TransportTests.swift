import Foundation
import OpenIDConnect
import StarlingCrypto
import TestReceiver
import Testing
import TupleJSON

@Suite("The real transport")
struct TransportTests {
    private func probe(_ receiver: Receiver, within time: Duration = .seconds(30)) async -> OpenIDFailure? {
        var provider = FakeProvider.stored
        provider.issuer = "http://127.0.0.1:\(receiver.port)"
        defer { withExtendedLifetime(receiver) {} }
        return await provider.probe(within: time, through: OpenIDTransport())
    }

    @Test("signs in at a provider with a private authority, but only if it is given that authority")
    func authority() async throws {
        let (start, end) = (Date() - 3_600, Date() + 3_600)
        let (authorityKey, key) = (try P256PrivateKey(), try P256PrivateKey())
        let authority = try CertificateDraft(.authority, named: "team", from: start, to: end).selfSigned(
            with: authorityKey)
        let certificate = try CertificateDraft(
            .server, named: "id", for: [.address([127, 0, 0, 1])], from: start, to: end
        )
        .issued(for: key.publicKey, by: authority, with: CertificateKey(authorityKey))
        let receiver = try await Receiver.start(
            certificate: Array(certificate.pem.utf8), key: Array(CertificateKey(key).pem().utf8)
        ) { request, _ in
            let issuer = "https://\(request.header("Host") ?? "")"
            var fake = FakeProvider()
            fake.payload = fake.payload.with("iss", .string(issuer))
            let (status, body) = fake.reply(at: request.target)
            return Receiver.Reply(status, body: body.replacing("https://id.example".utf8, with: issuer.utf8))
        }
        let (address, transport) = ("https://127.0.0.1:\(receiver.port)", OpenIDTransport())
        var fake = FakeProvider()
        fake.provider = try await OpenIDProvider.discover(address, authority: authority.pem, through: transport)
        #expect(try await fake.signIn(by: fake.client(through: transport)).subject == "ann")
        await expectFailure(.certificate, "private authority") {
            try await OpenIDProvider.discover(address, authority: "", through: transport)
        }
        let exchange = receiver.requests.first { $0.target == "/token" }
        #expect(exchange?.header("Content-Type") == "application/x-www-form-urlencoded")
    }

    @Test("follows no redirect")
    func redirect() async throws {
        let receiver = try await Receiver.start { _, _ in Receiver.Reply(302, headers: [("Location", "/next")]) }
        #expect(await probe(receiver)?.detail.contains("Redirects are not followed") == true)
        #expect(receiver.requests.count == 1)
    }

    @Test("limits the size and the time of a reply")
    func limits() async throws {
        let large = try await Receiver.start { _, _ in Receiver.Reply(200, body: Array(repeating: 32, count: 262_145)) }
        #expect(await probe(large)?.detail.contains("more than 262144 bytes") == true)
        let slow = try await Receiver.start { _, _ in Receiver.Reply(200, after: .seconds(5)) }
        #expect(await probe(slow, within: .milliseconds(100))?.cause == .unreachable)
    }
}
