import Foundation
import InputFiles
import Repository
import StarlingCrypto
import Testing
import ZeroMQ

@testable import Certificates

@Suite("Certificates that release 0.2.0 made")
struct OldCertificateTests {
    /// The files of `starling cert authority` and `starling cert node`. The server's serial number has 21 bytes, one more than RFC 5280 allows.
    private static let texts = [
        "authority.cert.pem": """
        -----BEGIN CERTIFICATE-----
        MIIBfDCCASKgAwIBAgIVALKoAiYVHHoFfVNqfd/op0tnryy+MAoGCCqGSM49BAMC
        MBoxGDAWBgNVBAMMD03DvGxsZXIsIFPDtmhuZTAeFw0yNjEyMjgxMDU5MThaFw0z
        NjEyMjYxMDU5MThaMBoxGDAWBgNVBAMMD03DvGxsZXIsIFPDtmhuZTBZMBMGByqG
        SM49AgEGCCqGSM49AwEHA0IABA6Hmf4ZuY7R/ghvmlQpXezUb6VoTkttMkT32AQB
        TmuZX5XYUiOEtHJ+dBN0YNW/gWGGeN/dkYsZFbdXKTd6QUujRTBDMBIGA1UdEwEB
        /wQIMAYBAf8CAQAwDgYDVR0PAQH/BAQDAgEGMB0GA1UdDgQWBBQZKaIrPaNZrQxY
        KrGFHOe/fgn4XTAKBggqhkjOPQQDAgNIADBFAiBAd/Kt470b7y4PHp5WJHD90E5T
        yK8O8EGLux992+X+IgIhAOMUWP4oeA7IRHx/qVZhUcHGppAmEYxb5Co5FgJVOg0I
        -----END CERTIFICATE-----
        """,
        "authority.key.pem": """
        -----BEGIN PRIVATE KEY-----
        MIGHAgEAMBMGByqGSM49AgEGCCqGSM49AwEHBG0wawIBAQQg3xrghsflqb08xs/w
        w1tNP3dAKOHtWOupoTs0wDp4cAqhRANCAAQOh5n+GbmO0f4Ib5pUKV3s1G+laE5L
        bTJE99gEAU5rmV+V2FIjhLRyfnQTdGDVv4Fhhnjf3ZGLGRW3Vyk3ekFL
        -----END PRIVATE KEY-----
        """,
        "a.cert.pem": """
        -----BEGIN CERTIFICATE-----
        MIICGzCCAcKgAwIBAgIVAJ7DwRk9cjbW57eKKRk9bUeT/48bMAoGCCqGSM49BAMC
        MBoxGDAWBgNVBAMMD03DvGxsZXIsIFPDtmhuZTAeFw0yNjEyMjgxMDU5MThaFw0y
        NzEyMjkxMDU5MThaMAwxCjAIBgNVBAMMAWEwWTATBgcqhkjOPQIBBggqhkjOPQMB
        BwNCAASegmLUGVYGxaxz8oAT2SSb1hJa6LipZ3JKAeM7+bo0AHR1JVs/HA1ClOgl
        MXFwxfGbhPyL3xjKfEoCD/6NzRdYo4HyMIHvMAwGA1UdEwEB/wQCMAAwDgYDVR0P
        AQH/BAQDAgeAMB0GA1UdJQQWMBQGCCsGAQUFBwMBBggrBgEFBQcDAjBwBgNVHREE
        aTBnhlR1cm46c3Rhcmxpbmc6bWVtYmVyOjE5M2EwMDgyMDlhMTY0MTVkNjUwMzli
        Yzc2YWI3OWM0MmI4OTY0MWM4ODQ1ZmNiMTM1MDQzZTQ5NjlmNTVjMmaHBH8AAAGC
        CWEuZXhhbXBsZTAdBgNVHQ4EFgQU5ugX6ptYUAcOEdDFYEpd3UzyDGYwHwYDVR0j
        BBgwFoAUGSmiKz2jWa0MWCqxhRznv34J+F0wCgYIKoZIzj0EAwIDRwAwRAIgNZe2
        Vw+z9NX2yqNhgpLI5vcVz510JPYKXG/deogoQJ4CIDdD52yAHhB72QZVN1czEKA0
        a/FdUEj/ol2m34IRx8Ze
        -----END CERTIFICATE-----
        """,
        "a.key.pem": """
        -----BEGIN PRIVATE KEY-----
        MIGHAgEAMBMGByqGSM49AgEGCCqGSM49AwEHBG0wawIBAQQgvwM/1+U1N8L3Anjn
        9yBPLFazEPyrakyVV939FtSsHF+hRANCAASegmLUGVYGxaxz8oAT2SSb1hJa6Lip
        Z3JKAeM7+bo0AHR1JVs/HA1ClOglMXFwxfGbhPyL3xjKfEoCD/6NzRdY
        -----END PRIVATE KEY-----
        """,
    ]

    private let now = Date(timeIntervalSince1970: 1_800_000_000)
    private let folder: OpenSSLFolder
    private let member: CurvePublicKey
    private let loaded: LoadedCertificates

    init() throws {
        folder = try OpenSSLFolder()
        for (name, text) in Self.texts { try folder.write((text + "\n").utf8, to: name) }
        member = try #require(
            MemberKeyName.key(
                in: "urn:starling:member:193a008209a16415d65039bc76ab79c42b89641c8845fcb135043e4969f55c2f"))
        loaded = try CertificateFiles(inDirectory: folder.path, ofServer: "a").load(for: member, now: now)
    }

    @Test("are read and accepted")
    func accepted() throws {
        let own = loaded.own
        #expect(try CertificateCheck.member(of: own.encodedChain, authorities: loaded.authorities, now: now) == member)
        #expect(own.leaf.issuerName == "Müller, Söhne" && own.leaf.hosts == ["127.0.0.1", "a.example"])
        #expect(own.expires.dayAndTime == "2027-12-29 10:59 UTC")
        #expect(try Array(own.certificateText().utf8) == folder.read("a.cert.pem"))
        #expect(try own.leaf.belongs(to: CertificateKey(der: own.encodedKey())))
    }

    @Test("Their authority issues new certificates, which openssl verifies")
    func issuing() throws {
        let new = try CertificateAuthority(readFrom: folder.path).issue(
            for: member, named: "b", hosts: [], days: 9, now: now)
        #expect(try CertificateCheck.member(of: new.encodedChain, authorities: loaded.authorities, now: now) == member)
        try folder.write(new.certificateText().utf8, to: "new")
        try folder.run("verify -trusted authority.cert.pem -attime 1800000000 -x509_strict new")
    }
}
