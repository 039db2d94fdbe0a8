import Foundation
import InputFiles
import StarlingCrypto
import Testing
import ZeroMQ

@testable import Certificates

@Suite("Certificates")
struct CertificateTests {
    let now = Date(timeIntervalSince1970: 1_800_000_000)
    let key: CurvePublicKey
    let authority: CertificateAuthority

    init() throws {
        key = try CurveKeyPair.generate().publicKey
        authority = try CertificateAuthority(named: "ours", days: 100, now: now)
    }

    private func check(
        _ chain: [Certificate], by authorities: [Certificate]? = nil, now: Date? = nil
    ) -> Result<CurvePublicKey, InputError> {
        do throws(InputError) {
            return .success(
                try CertificateCheck.member(
                    of: chain.map(\.der), authorities: authorities ?? [authority.certificate], now: now ?? self.now))
        } catch {
            return .failure(error)
        }
    }

    private func problem(_ result: Result<CurvePublicKey, InputError>) -> String {
        switch result {
        case .success: "none"
        case .failure(let problem): problem.description
        }
    }

    @Test("name their member's key and hosts")
    func valid() throws {
        let authority = try CertificateAuthority(named: "ours", days: 100)
        let certificate = try authority.issue(
            for: key, named: "a", hosts: ["a.example.org", "10.0.0.1", "2001:db8::7"], days: 30)
        #expect(check([certificate.leaf], by: [authority.certificate], now: Date()) == .success(key))
        #expect(certificate.leaf.hosts == ["a.example.org", "10.0.0.1", "2001:db8::7"])
        #expect(certificate.leaf.subjectName == "a")
        #expect(certificate.leaf.issuerName == "ours")
        #expect(!certificate.leaf.isAuthority && authority.certificate.isAuthority)
        #expect(!"\(certificate)\(authority)".contains("PRIVATE"))
    }

    @Test("are refused outside their validity period, and never outlive their authority")
    func times() throws {
        let certificate = try authority.issue(for: key, named: "a", hosts: [], days: 30, now: now)
        let late = now + 31 * 86_400
        #expect(
            problem(check([certificate.leaf], now: late))
                == "certificate of \"a\": expired on 2027-02-14 08:00 UTC")
        let early = now - 25 * 3600
        #expect(
            problem(check([certificate.leaf], now: early)).contains("is not valid before 2027-01-14 08:00 UTC"))
        // Never longer than the authority.
        let long = try authority.issue(for: key, named: "a", hosts: [], days: 3_000, now: now)
        #expect(long.expires == authority.expires)
        #expect(throws: InputError.self) {
            try authority.issue(for: key, named: "a", hosts: [], days: 1, now: now + 101 * 86_400)
        }
    }

    @Test("Certificates of another authority are refused, even if it has the same name")
    func foreign() throws {
        let real = Date()
        let ours = try CertificateAuthority(named: "ours", days: 100)
        for name in ["theirs", "ours"] {
            let other = try CertificateAuthority(named: name, days: 100)
            let certificate = try other.issue(for: key, named: "a", hosts: [], days: 30)
            let text = problem(check([certificate.leaf], by: [ours.certificate], now: real))
            #expect(text.contains("was issued by \"\(name)\", and not by an authority that is trusted here: \"ours\""))
            // Bringing the authority along does not help.
            let pair = [certificate.leaf, other.certificate]
            #expect(problem(check(pair, by: [ours.certificate], now: real)).contains("was issued by"))
            // Trusting both does.
            #expect(check(pair, by: [ours.certificate, other.certificate], now: real) == .success(key))
        }
        #expect(problem(check([])) == "certificate: no certificate was presented")
    }

    @Test("are refused if any signed byte was changed")
    func changed() throws {
        let ours = try CertificateAuthority(named: "ours", days: 100)
        let bytes = try ours.issue(for: key, named: "a", hosts: [], days: 30).leaf.der
        var believed = 0
        var readable = 0
        // The signed part is a sequence within the outer one; both have lengths of two bytes. The name of the
        // signature's algorithm is repeated after it, but is not signed.
        try #require(bytes[4] == 0x30 && bytes[5] == 0x82)
        let signed = 8..<8 + Int(bytes[6]) << 8 + Int(bytes[7])
        for position in signed {
            var changed = bytes
            changed[position] ^= 1
            guard let certificate = try? Certificate(der: changed) else { continue }
            readable += 1
            if case .success = check([certificate], by: [ours.certificate], now: Date()) { believed += 1 }
        }
        #expect(readable > 150)
        #expect(believed == 0)
    }

    @Test("An authority's own certificate is refused, and so is one with no member's key or with two")
    func notANode() throws {
        let ours = try CertificateAuthority(named: "ours", days: 100)
        #expect(
            problem(check([ours.certificate], by: [ours.certificate], now: Date()))
                == "certificate of \"ours\": is an authority's, not a server's")
        let other = try CurveKeyPair.generate().publicKey
        let root = try P256PrivateKey()
        let trusted = try CertificateDraft(.authority, named: "root", from: now, to: now + 60).selfSigned(with: root)
        let uris = [key, other].map(MemberKeyName.uri)
        for names: [AlternativeName] in [[], [.uri("urn:starling:member:12")], [.host(uris[0])], uris.map { .uri($0) }]
        {
            let leaf = try CertificateDraft(.server, named: "a", for: names, from: now, to: now + 60)
                .issued(for: P256PrivateKey().publicKey, by: trusted, with: CertificateKey(root))
            #expect(problem(check([leaf], by: [trusted])).contains("names no member's key"), "\(names)")
        }
    }

    @Test("are refused if one cannot be read, or if there are too many")
    func badChains() throws {
        let leaf = try authority.issue(for: key, named: "a", hosts: [], days: 30, now: now).leaf
        #expect(throws: InputError("certificate", "one of those that were presented cannot be read")) {
            try CertificateCheck.member(of: [leaf.der, [0x30, 0]], authorities: [authority.certificate], now: now)
        }
        let most = [leaf] + Array(repeating: authority.certificate, count: CertificateCheck.maximumChain - 1)
        #expect(check(most) == .success(key))
        #expect(problem(check(most + [leaf])) == "certificate: 11 were presented, and at most 10 are allowed")
    }

    @Test("A host cannot add the key of a second member")
    func hostWithComma() throws {
        let host = "a.example,URI:\(MemberKeyName.uri(for: try CurveKeyPair.generate().publicKey))"
        let leaf = try authority.issue(for: key, named: "a", hosts: [host], days: 30, now: now).leaf
        #expect(leaf.hosts == [host] && check([leaf]) == .success(key))
    }

    @Test("write a key as hexadecimal digits, and read nothing else")
    func keyNames() throws {
        let uri = MemberKeyName.uri(for: key)
        #expect(uri.utf8.count == "urn:starling:member:".utf8.count + 64)
        #expect(MemberKeyName.key(in: uri) == key)
        for wrong in [
            "", "urn:starling:member:", String(uri.dropLast()), uri + "0", uri.uppercased(),
            "urn:starling:member:" + String(repeating: "g", count: 64),
        ] { #expect(MemberKeyName.key(in: wrong) == nil, "\(wrong)") }
    }
}
