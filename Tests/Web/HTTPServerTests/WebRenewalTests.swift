import Foundation
import Repository
import ServerLogging
import Testing

@testable import HTTPServer

@Suite("The certificate for browsers")
struct WebRenewalTests {
    private let folder: OpenSSLFolder
    private let files: WebCertificateFiles
    private let now = UInt64(Date().timeIntervalSince1970) + 3_600

    init() throws {
        folder = try OpenSSLFolder()
        files = WebCertificateFiles(certificate: "\(folder.path)/certificate", key: "\(folder.path)/key")
    }

    private func make(_ key: String = "ec -pkeyopt ec_paramgen_curve:P-256", days: Int = 30) throws {
        try folder.run("req -x509 -newkey \(key) -nodes -keyout key -out certificate -days \(days) -subj /CN=a")
    }

    /// Texts of the same length leave the file's stamp unchanged, as a repair of its permissions does. Permissions do not stop root.
    private func overwriteKey(_ bytes: [UInt8]) throws {
        try folder.write(bytes, to: "key")
        try FileManager.default.setAttributes(
            [.modificationDate: Date(timeIntervalSince1970: 1)], ofItemAtPath: files.key)
    }

    @Test("is renewed when files that were refused can be read")
    func retried() throws {
        try make()
        let certificate = try WebCertificate(files, logger: Logger.silent)
        let first = certificate.expires
        try make(days: 60)
        let key = try folder.read("key")
        try overwriteKey(key.map { _ in 0 })
        _ = certificate.check(now: now)
        #expect(certificate.expires == first)
        try overwriteKey(key)
        _ = certificate.check(now: now)
        #expect(certificate.expires > first)
    }

    @Test(
        "causes a warning if Chromium refuses its key", arguments: ["ed25519", "ec -pkeyopt ec_paramgen_curve:P-521"])
    func unpopular(key: String) throws {
        try make(key)
        #expect(try files.warning(now: now)?.hasPrefix("browsers such as Chromium refuse") == true)
    }
}
