import Foundation
import StarlingCrypto

@testable import Certificates

extension FuzzTarget {
    /// OpenSSL builds its tables on the first call, so these targets may allocate much for an empty input.
    static let certificates = [
        FuzzTarget(
            "certificate",
            decoders: [
                "StarlingCrypto.Certificate.init(der:)", "StarlingCrypto.AlternativeName.init(_:)",
                "Certificates.MemberKeyName.key(in:)",
            ], factor: 256, base: 4 << 20,
            seeds: { (try? KeySamples.shared.get()).map { [$0.server.der, $0.authority.der] } ?? [] },
            check: checkCertificate),
        FuzzTarget(
            "pem-file",
            decoders: [
                "Certificates.PEMLines.plain(_:)", "Certificates.PEMBlock.all(in:)",
                "Certificates.PageCertificate.init(_:place:)",
            ], factor: 512, base: 4 << 20, seeds: { (try? fileSeeds()) ?? [] }, check: checkFile),
        FuzzTarget(
            "signing-request", decoders: ["StarlingCrypto.SigningRequest.der(for:key:)"], factor: 512, base: 4 << 20,
            seeds: { ["a.example", "a.example\n*.b.example,DNS:c.example\nä"].map { Array($0.utf8) } },
            check: checkSigningRequest),
    ]

    /// A certificate's names are safe in logs, it survives PEM, and no changed certificate passes for one of the authority's.
    private static func checkCertificate(_ input: UnsafeRawBufferPointer, _ tamper: Tamper) throws -> Verdict {
        guard let certificate = try? Certificate(der: Array(input)) else { return .refused }
        func contents(_ certificate: Certificate) -> [String] {
            let summary = CertificateSummary(certificate)
            let dates = [summary.notValidBefore, summary.notValidAfter].map { "\($0.timeIntervalSince1970)" }
            return [summary.name, summary.issuer, "\(summary.isAuthority)", summary.memberKey ?? ""] + dates
                + summary.hosts
        }
        let found = contents(certificate)
        let hasControl = found.joined().unicodeScalars.contains { $0.properties.generalCategory == .control }
        try require(!hasControl, "a name has a control character: \(found)")
        let blocks = PEMBlock.all(in: tamper(Array(certificate.pem.utf8)))
        try require(blocks.map(\.bytes) == [certificate.der], "the certificate changes in PEM")
        let samples = try KeySamples.shared.get()
        guard certificate.isIssued(byOneOf: [samples.authority], through: [certificate], at: KeySamples.now) else {
            return .accepted
        }
        let isServer = found == contents(samples.server) && certificate.belongs(to: CertificateKey(samples.key))
        try require(isServer || found == contents(samples.authority), "a forged certificate passes: \(found)")
        return .accepted
    }

    private static func fileSeeds() throws -> [[UInt8]] {
        let samples = try KeySamples.shared.get()
        let key = try CertificateKey(samples.key).pem()
        let request = try SigningRequest.der(for: ["a.example"], key: samples.key)
        let texts = [
            key + samples.authority.pem + samples.server.pem,
            "\u{FEFF}subject=a\r\n" + (samples.server.pem.dropLast() + key).replacing("\n", with: " \r\n"),
            PEMText.block("CERTIFICATE REQUEST", request), PEMText.block("TRUSTED CERTIFICATE", [0x30, 0, 0x30, 0]),
            PEMText.block("EC PRIVATE KEY", [0x30, 0]).replacing("\n", with: "\nProc-Type: 4,ENCRYPTED\n"),
        ]
        return texts.map { Array($0.utf8) } + [samples.server.der, request] + KeySamples.privateKeys.prefix(2)
    }

    /// The certificates and keys of a file in PEM or DER stay the same when they are written and read again.
    private static func checkFile(_ input: UnsafeRawBufferPointer, _ tamper: Tamper) throws -> Verdict {
        let blocks = PEMBlock.all(in: PEMLines.plain(Array(input)))
        _ = PEMBlock.hint(for: blocks, at: "file")
        let objects = blocks.filter { $0.bytes != nil && ($0.isCertificate || $0.label == "PRIVATE KEY") }
        let again = PEMBlock.all(in: PEMLines.plain(tamper(Array(objects.map(\.text).joined().utf8))))
        try require(again.map(\.text) == objects.map(\.text), "the objects change when they are written")
        guard let page = try? PageCertificate(String(decoding: input, as: UTF8.self), place: "file") else {
            return objects.isEmpty ? .refused : .accepted
        }
        try require(page.encodedChain.count == blocks.count(where: \.isCertificate), "the chain loses a certificate")
        guard page.defect == nil else { return .accepted }
        let stored = try? PageCertificate(page.text, place: "file")
        try require(
            stored?.encodedChain == page.encodedChain && stored?.encodedKey == page.encodedKey,
            "a certificate changes when it is stored")
        return .accepted
    }

    /// Starling writes signing requests, and reads none. Each line of the input is a host. The request names exactly these, and is signed.
    private static func checkSigningRequest(_ input: UnsafeRawBufferPointer, _ tamper: Tamper) throws -> Verdict {
        let lines = input.split(separator: 10).map { Array($0) }
        let key = try KeySamples.shared.get().key
        guard let der = try? SigningRequest.der(for: lines.map { String(decoding: $0, as: UTF8.self) }, key: key) else {
            try require(lines.joined().contains { !(32...126).contains($0) }, "printable names are refused")
            return .refused
        }
        guard let parts = DERValue(tamper(der))?.parts, parts.count == 3 else {
            throw Finding("the request is malformed")
        }
        let signature = Array(parts[2].content.dropFirst())
        try require(key.publicKey.isValid(signature, of: parts[0].encoded), "the signature is wrong")
        // The attributes, the request for extensions, its values, the extensions, the only extension, its value, and the names.
        let names = (0..<7).reduce(Optional(parts[0])) { value, _ in value?.parts.last }
        try require(names?.parts == lines.map { DERValue(DERValue.Tag(0x82), $0) }, "the request has other names")
        return .accepted
    }
}
