import Foundation
import Glibc
import InputFiles
import StarlingCrypto
import Testing
import ZeroMQ

@testable import Certificates

@Suite("Certificate files")
final class CertificateFilesTests {
    let directory: String
    let files: CertificateFiles
    let key: CurvePublicKey
    let authority: CertificateAuthority

    init() throws {
        directory = FileManager.default.temporaryDirectory.appendingPathComponent("starling-\(UUID())").path
        try FileManager.default.createDirectory(atPath: directory, withIntermediateDirectories: true)
        files = CertificateFiles(inDirectory: directory, ofServer: "a")
        key = try CurveKeyPair.generate().publicKey
        authority = try CertificateAuthority(named: "ours", days: 100)
        try authority.issue(for: key, named: "a", hosts: [], days: 30).write(to: files, authority: authority)
    }

    deinit { try? FileManager.default.removeItem(atPath: directory) }

    private func mode(_ path: String) throws -> Int {
        let attributes = try FileManager.default.attributesOfItem(atPath: path)
        return try #require(attributes[.posixPermissions] as? Int)
    }

    private func put(_ text: String, _ path: String) throws {
        try Data(text.utf8).write(to: URL(fileURLWithPath: path))
    }

    private var problem: String {
        do throws(InputError) {
            _ = try files.load(for: key)
            return "none"
        } catch {
            return error.description
        }
    }

    @Test("are read byte for byte if they are DER, even short ones, and as text otherwise")
    func keys() throws {
        func read(_ bytes: [UInt8]) throws -> [UInt8] {
            try Data(bytes).write(to: URL(fileURLWithPath: "\(directory)/key"))
            return try InputFile.certificate("\(directory)/key")
        }
        let short: [UInt8] = [0x30, 4, 2, 2, 0x0D, 0x0A]
        let long: [UInt8] = [0x30, 0x81, 0x80] + [UInt8](repeating: 0x0D, count: 0x80)
        for bytes in [short, long] { #expect(try read(bytes) == bytes) }
        #expect(try read([0xEF, 0xBB, 0xBF] + Array("0-day\r\n".utf8)) == Array("0-day\n".utf8))
    }

    @Test("are read back as they were written, and only the owner can read the key")
    func roundTrip() throws {
        let loaded = try files.load(for: key)
        #expect(loaded.authorities == [authority.certificate])
        #expect(loaded.own.leaf.memberKey == key)
        #expect(try mode(files.key) == 0o600)
        #expect(try mode(files.certificate) == 0o644)
    }

    @Test("An authority's files are never overwritten, and can be read back")
    func authorityFiles() throws {
        let other = directory + "/authority"
        try FileManager.default.createDirectory(atPath: other, withIntermediateDirectories: true)
        let written = try authority.write(to: other)
        #expect(try mode(CertificateFiles.authorityKeyFile(in: other)) == 0o600)
        #expect(throws: InputError(written[0], "exists already, and is not overwritten")) {
            try authority.write(to: other)
        }
        let read = try CertificateAuthority(readFrom: other)
        #expect(read.certificate == authority.certificate)
        // The key of another authority beside it.
        unlink(CertificateFiles.authorityKeyFile(in: other))
        try put(try CertificateAuthority(named: "x", days: 1).keyText(), CertificateFiles.authorityKeyFile(in: other))
        #expect(throws: InputError.self) { try CertificateAuthority(readFrom: other) }
    }

    @Test("keep the trusted authorities when a certificate of another authority is written")
    func anotherAuthority() throws {
        let new = try CertificateAuthority(named: "new", days: 100)
        chmod(files.key, 0o640)
        try new.issue(for: key, named: "a", hosts: [], days: 30).write(to: files, authority: new)
        let loaded = try files.load(for: key)
        #expect(loaded.authorities == [authority.certificate, new.certificate])
        #expect(loaded.own.leaf.issuerName == "new")
        #expect(try mode(files.key) == 0o640, "whoever could read the old one can read the new one")
        try new.issue(for: key, named: "a", hosts: [], days: 30).write(to: files, authority: new)
        #expect(try files.load(for: key).authorities.count == 2, "not twice")
    }

    @Test("with a server's certificates are read in the order in which browsers want them")
    func order() throws {
        let (own, issuer) = (
            try String(contentsOfFile: files.certificate, encoding: .utf8), try authority.certificateText()
        )
        func chain(_ text: String) throws -> [[UInt8]] {
            try put(text, files.certificate)
            return try PageCertificate(certificate: files.certificate, key: files.key).encodedChain
        }
        let encoded = (try files.load(for: key).own.leaf.der, authority.certificate.der)
        for text in [own + issuer, issuer + own, "a word above\n" + issuer + own] {
            #expect(try chain(text) == [encoded.0, encoded.1])
        }
        // The key tells which one is the server's own, even if others are in the file.
        let other = try CertificateAuthority(named: "another", days: 1)
        #expect(try chain(other.certificateText() + own) == [encoded.0, other.certificate.der])
        // As they come out of mail programs and forms.
        let body = own.split(separator: "\n").dropFirst().dropLast()
        for lines in [body.joined(), body.joined(separator: "  \n"), body.joined(separator: "\n\n ")] {
            #expect(
                try chain("-----BEGIN CERTIFICATE----- \n\(lines)\n-----END CERTIFICATE-----") == [encoded.0])
        }
        try Data(encoded.1).write(to: URL(fileURLWithPath: files.certificate))
        #expect(try CertificateFiles.summaries(of: files.certificate).map(\.name) == ["ours"])
    }

    @Test("for browsers tell why TLS cannot use them")
    func defects() throws {
        func defect(_ text: String) throws -> PageCertificate.Defect? { try PageCertificate(text, place: "x").defect }
        let (own, empty) = (try files.load(for: key).own, DERValue(sequence: []).encoded)
        let (certificate, key) = (try own.certificateText(), try own.keyText())
        #expect(try defect(certificate + key) == nil)
        #expect(try PageCertificate(certificate + key, place: "x").encodedKey == own.encodedKey())
        #expect(try defect(certificate + authority.keyText()) == .keyOfAnotherCertificate)
        #expect(try defect(certificate + key + PEMText.block("CERTIFICATE", empty)) == .unreadableCertificate)
        #expect(
            try defect(certificate + PEMText.block("PRIVATE KEY", empty))
                == .unusableKey(reason: "the key is malformed"))
        let placeholder = try PageCertificate.placeholder(for: "a.example")
        #expect(placeholder.defect == nil && placeholder.isSelfSigned && placeholder.hosts == ["a.example"])
    }

    @Test("A wildcard certificate covers only names with exactly one more label")
    func certificateNames() {
        #expect(HostPattern.covers("starling.example", "starling.example"))
        #expect(HostPattern.covers("*.example.org", "a.example.org"))
        for name in ["example.org", "a.b.example.org", "a.example.com"] {
            #expect(!HostPattern.covers("*.example.org", name))
        }
    }

    @Test("that are invalid are named in the error, with the problem")
    func wrong() throws {
        let good = try String(contentsOfFile: files.certificate, encoding: .utf8)
        let text = try authority.certificateText()
        for (path, content, expected) in [
            (files.certificate, "", "holds no certificate"), (files.certificate, "hello", "certificate"),
            (files.certificate, good.replacing("\n", with: "\nAAAA", maxReplacements: 3), "be read"),
            (files.certificate, text, "is not the key of \(files.certificate)"),
            (files.key, "hello", "holds no private key that can be read"), (files.key, good, "no private key"),
            (files.key, try authority.keyText(), "is not the key of \(files.certificate)"),
            (files.authority, good, "a is not an authority's certificate"),
            (files.authority, "", "holds no certificate"),
            (files.authority, String(repeating: "x", count: 1_100_000), "is too large: 1100000 bytes"),
        ] {
            let before = try Data(contentsOf: URL(fileURLWithPath: path))
            try put(content, path)
            #expect(problem.contains(expected), "\(problem)")
            #expect(problem.hasPrefix(expected.hasPrefix("is not the key") ? files.key : path), "\(problem)")
            try before.write(to: URL(fileURLWithPath: path))
            #expect(problem == "none")
        }
        for path in [files.certificate, files.key, files.authority] {
            rename(path, path + ".away")
            #expect(problem.hasPrefix("\(path): cannot be read"), "\(problem)")
            rename(path + ".away", path)
        }
    }

    @Test("are refused if they are for another member or have expired")
    func notOurs() throws {
        let other = try CurveKeyPair.generate().publicKey
        #expect(throws: InputError.self) { try files.load(for: other) }
        do throws(InputError) {
            _ = try files.load(for: other)
        } catch {
            #expect(error.problem.hasPrefix("is for a server with the key \(key), and this one has \(other)"))
        }
        do throws(InputError) {
            _ = try files.load(for: key, now: Date() + 31 * 86_400)
            Issue.record("an expired certificate was taken")
        } catch {
            #expect(error.problem.hasPrefix("expired on "))
            #expect(error.problem.hasSuffix("`starling cert node` makes a new one"))
        }
    }

    @Test("get a new stamp whenever one of them is replaced, written to or deleted")
    func stamps() throws {
        var seen = [files.stamp]
        #expect(files.stamp == seen[0])
        try authority.issue(for: key, named: "a", hosts: [], days: 30).write(to: files, authority: authority)
        seen.append(files.stamp)
        try put("x", files.authority)
        seen.append(files.stamp)
        unlink(files.key)
        seen.append(files.stamp)
        for (i, stamp) in seen.enumerated() { #expect(!seen[..<i].contains(stamp)) }
    }
}
