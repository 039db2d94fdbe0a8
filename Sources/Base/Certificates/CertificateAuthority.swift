import Foundation
import InputFiles
import StarlingCrypto
import WebBasics
import ZeroMQ

/// The private authority of one cluster. It certifies which TLS key belongs to which member. It contains a secret.
public struct CertificateAuthority: Sendable, CustomStringConvertible {
    public let certificate: Certificate
    private let key: CertificateKey
    /// The file of the certificate; nil if this process has made the authority.
    private var file: String?

    /// Tolerates clocks that differ, for example because one was set to local time.
    private static let leeway: TimeInterval = 86_400

    /// Makes a new authority with a new key (P-256).
    /// - Parameters:
    ///   - name: a common name for people. It has no other effect.
    ///   - days: the number of days from now for which the authority is valid.
    public init(named name: String, days: Int, now: Date = Date()) throws(InputError) {
        let draft = CertificateDraft(.authority, named: name, from: now - Self.leeway, to: now + Double(days) * 86_400)
        do {
            let key = try P256PrivateKey()
            certificate = try draft.selfSigned(with: key)
            self.key = CertificateKey(key)
        } catch {
            throw InputError("authority \(name)", "cannot be made: \(error)")
        }
    }

    /// Reads what `write(to:)` wrote.
    /// - Throws: if the certificate is not an authority's, or the key is not its own.
    public init(readFrom directory: String) throws(InputError) {
        let (file, keyFile) = (
            CertificateFiles.authorityFile(in: directory), CertificateFiles.authorityKeyFile(in: directory)
        )
        (certificate, key) = (try PEM.certificates(at: file)[0], try PEM.key(at: keyFile))
        guard certificate.isAuthority else { throw InputError(file, "is a node's certificate, not an authority's") }
        guard certificate.belongs(to: key) else { throw InputError(keyFile, "is not the key of \(file)") }
        self.file = file
    }

    /// Certifies a new TLS key (P-256) of a member.
    /// - Parameters:
    ///   - member: the member's public key, by which the others know it.
    ///   - hosts: names or addresses of its machine, for tools that check them. Starling's servers do not, because a member may move.
    ///   - days: the number of days from now for which the certificate is valid. It never outlives the authority.
    public func issue(
        for member: CurvePublicKey, named name: String, hosts: [String], days: Int, now: Date = Date()
    ) throws(InputError) -> NodeCertificate {
        let end = min(now + Double(days) * 86_400, certificate.notValidAfter)
        guard end > now else {
            throw InputError(
                "authority \(certificate.subjectName)",
                "expired on \(certificate.notValidAfter.dayAndTime): make a new one")
        }
        let draft = CertificateDraft(
            .server, named: name, for: [.uri(MemberKeyName.uri(for: member))] + hosts.map(Self.name),
            from: max(now - Self.leeway, certificate.notValidBefore), to: end)
        let made: NodeCertificate
        do {
            let key = try P256PrivateKey()
            let leaf = try draft.issued(for: key.publicKey, by: certificate, with: self.key)
            made = NodeCertificate(chain: [leaf], key: CertificateKey(key))
        } catch {
            throw InputError("certificate of \(name)", "cannot be made: \(error)")
        }
        // Another program may have made the authority, with limits that exclude this certificate.
        if let file, let reason = made.leaf.objection(under: certificate, through: [], at: now) {
            throw InputError(file, "servers would refuse the certificate that it issues for \(name): \(reason)")
        }
        return made
    }

    private static func name(of host: String) -> AlternativeName {
        IPAddress(host).map { .address($0.bytes) } ?? .host(host)
    }

    public var expires: Date { certificate.notValidAfter }

    /// A description without the secret.
    public var description: String { "certificate authority \(certificate.subjectName)" }

    public func certificateText() throws(InputError) -> String { certificate.pem }
    public func keyText() throws(InputError) -> String { try PEM.text(of: key) }
}

/// A member's certificate, perhaps with intermediate ones, and its TLS key. It contains a secret.
public struct NodeCertificate: Sendable, CustomStringConvertible {
    /// The certificates. The member's own comes first.
    public let chain: [Certificate]
    private let key: CertificateKey

    init(chain: [Certificate], key: CertificateKey) {
        self.chain = chain
        self.key = key
    }

    public var leaf: Certificate { chain[0] }
    public var expires: Date { leaf.notValidAfter }

    /// The certificates in DER, the member's own first.
    public var encodedChain: [[UInt8]] { chain.map(\.der) }

    /// The TLS key in DER, as PKCS #8.
    public func encodedKey() throws(InputError) -> [UInt8] {
        do {
            return try key.der()
        } catch {
            throw InputError("private key", "cannot be encoded: \(error)")
        }
    }

    /// A description without the secret.
    public var description: String { "certificate of \(leaf.subjectName)" }

    public func certificateText() throws(InputError) -> String { PEM.text(of: chain) }
    public func keyText() throws(InputError) -> String { try PEM.text(of: key) }
}
