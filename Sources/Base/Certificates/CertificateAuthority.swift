import StarlingCrypto
import Foundation
import InputFiles
import SwiftASN1
import WebBasics
import X509
import ZeroMQ

/// The private authority of one cluster. It certifies which TLS key belongs to which member. It contains a secret.
public struct CertificateAuthority: Sendable, CustomStringConvertible {
    public let certificate: Certificate
    private let key: Certificate.PrivateKey

    /// Tolerates clocks that differ, for example because one was set to local time.
    private static let leeway: TimeInterval = 86_400

    /// Makes a new authority with a new key (P-256).
    /// - Parameters:
    ///   - name: a common name for people. It has no other effect.
    ///   - days: the number of days from now for which the authority is valid.
    public init(named name: String, days: Int, now: Date = Date()) throws(InputError) {
        let key = Certificate.PrivateKey(P256.Signing.PrivateKey())
        self.key = key
        do {
            let subject = try DistinguishedName { CommonName(name) }
            certificate = try Certificate(
                version: .v3, serialNumber: Certificate.SerialNumber(), publicKey: key.publicKey,
                notValidBefore: now - Self.leeway, notValidAfter: now + Double(days) * 86_400, issuer: subject,
                subject: subject, signatureAlgorithm: .ecdsaWithSHA256,
                extensions: try Certificate.Extensions {
                    Critical(BasicConstraints.isCertificateAuthority(maxPathLength: 0))
                    Critical(KeyUsage(keyCertSign: true, cRLSign: true))
                    SubjectKeyIdentifier(hash: key.publicKey)
                }, issuerPrivateKey: key)
        } catch {
            throw InputError("authority \(name)", "cannot be made: \(error)")
        }
    }

    /// - Throws: if the certificate is not an authority's, or the key is not its own. `place` names the source of both in errors.
    init(certificate: Certificate, key: Certificate.PrivateKey, place: String) throws(InputError) {
        guard certificate.isAuthority else {
            throw InputError(place, "is a node's certificate, not an authority's")
        }
        guard certificate.publicKey == key.publicKey else {
            throw InputError(place, "the key beside it belongs to another certificate")
        }
        self.certificate = certificate
        self.key = key
    }

    /// Certifies a new TLS key (P-256) of a member.
    /// - Parameters:
    ///   - member: the member's public key, by which the others know it.
    ///   - hosts: names or addresses of its machine, for tools that check them. Starling's servers do not, because a member may move.
    ///   - days: the number of days from now for which the certificate is valid. It never outlives the authority.
    public func issue(
        for member: CurvePublicKey, named name: String, hosts: [String], days: Int, now: Date = Date()
    ) throws(InputError) -> NodeCertificate {
        let key = Certificate.PrivateKey(P256.Signing.PrivateKey())
        let end = min(now + Double(days) * 86_400, certificate.notValidAfter)
        guard end > now else {
            throw InputError(
                "authority \(certificate.subjectName)",
                "expired on \(certificate.notValidAfter.dayAndTime): make a new one")
        }
        do {
            var names: [GeneralName] = [.uniformResourceIdentifier(MemberKeyName.uri(for: member))]
            for host in hosts { names.append(Self.name(of: host)) }
            let leaf = try Certificate(
                version: .v3, serialNumber: Certificate.SerialNumber(), publicKey: key.publicKey,
                notValidBefore: max(now - Self.leeway, certificate.notValidBefore), notValidAfter: end,
                issuer: certificate.subject, subject: try DistinguishedName { CommonName(name) },
                signatureAlgorithm: .ecdsaWithSHA256,
                extensions: try Certificate.Extensions {
                    Critical(BasicConstraints.notCertificateAuthority)
                    Critical(KeyUsage(digitalSignature: true))
                    try ExtendedKeyUsage([.serverAuth, .clientAuth])
                    SubjectAlternativeNames(names)
                    SubjectKeyIdentifier(hash: key.publicKey)
                    try AuthorityKeyIdentifier(
                        keyIdentifier: certificate.extensions.subjectKeyIdentifier?.keyIdentifier)
                }, issuerPrivateKey: self.key)
            return NodeCertificate(chain: [leaf], key: key)
        } catch {
            throw InputError("certificate of \(name)", "cannot be made: \(error)")
        }
    }

    private static func name(of host: String) -> GeneralName {
        guard let address = IPAddress(host) else { return .dnsName(host) }
        return .ipAddress(ASN1OctetString(contentBytes: address.bytes[...]))
    }

    public var expires: Date { certificate.notValidAfter }

    /// A description without the secret.
    public var description: String { "certificate authority \(certificate.subjectName)" }

    public func certificateText() throws(InputError) -> String { try PEM.text(of: [certificate]) }
    public func keyText() throws(InputError) -> String { try PEM.text(of: key) }
}

/// A member's certificate, perhaps with intermediate ones, and its TLS key. It contains a secret.
public struct NodeCertificate: Sendable, CustomStringConvertible {
    /// The certificates. The member's own comes first.
    public let chain: [Certificate]
    private let key: Certificate.PrivateKey

    init(chain: [Certificate], key: Certificate.PrivateKey) {
        self.chain = chain
        self.key = key
    }

    public var leaf: Certificate { chain[0] }
    public var expires: Date { leaf.notValidAfter }

    /// A description without the secret.
    public var description: String { "certificate of \(leaf.subjectName)" }

    public func certificateText() throws(InputError) -> String { try PEM.text(of: chain) }
    public func keyText() throws(InputError) -> String { try PEM.text(of: key) }
}
