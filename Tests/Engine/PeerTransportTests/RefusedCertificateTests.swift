import Certificates
import Foundation
import Testing
import ZeroMQ

@testable import PeerTransport

@Suite("Refused files of a member's certificate")
struct RefusedCertificateTests {
    /// Texts of the same length leave the file's stamp unchanged, as a repair of its permissions does. Permissions do not stop root.
    private func overwrite(_ path: String, _ bytes: Data) throws {
        try bytes.write(to: URL(filePath: path))
        try FileManager.default.setAttributes([.modificationDate: Date(timeIntervalSince1970: 1)], ofItemAtPath: path)
    }

    @Test("are read again later, and cause one warning")
    func retried() throws {
        let (world, lines, identity) = (try HTTPWorld(isSecure: true), LogLines(), try Identity(1))
        let files = try world.files(for: identity.keys)
        let certificates = try PeerCertificates(files, member: identity.keys.publicKey, log: { lines($0, $1) })
        let (key, now, pause) = (try Data(contentsOf: URL(filePath: files.key)), Date(), PeerCertificates.retrySeconds)
        try overwrite(files.key, Data(count: key.count))
        for time in [now, now + pause + 1] { certificates.renew(now: time) }
        try overwrite(files.key, key)
        certificates.renew(now: now + pause + 2)
        #expect(lines.all.count { $0.text.contains("stay in use") } == 1 && !lines.contains("was reloaded"))
        certificates.renew(now: now + 2 * pause + 2)
        #expect(lines.contains("was reloaded"))
        withExtendedLifetime(world) {}
    }
}
