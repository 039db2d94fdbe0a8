import Foundation
import InputFiles
import StarlingCrypto

/// The certificate that browsers get, with its intermediate ones and its private key. It contains a secret.
public struct PageCertificate: Equatable, Sendable, CustomStringConvertible {
    /// The server's own certificate, and after each one that of its issuer.
    private let chain: [PEMBlock]
    private let key: PEMBlock
    /// The server's own certificate; nil if one of the certificates cannot be read.
    private let leaf: Certificate?
    /// Why TLS cannot use the certificates with the key; nil if it can.
    public let defect: Defect?

    public enum Defect: Equatable, Sendable {
        case unreadableCertificate
        /// The key is malformed, too short, or of an unsupported kind.
        case unusableKey(reason: String)
        case keyOfAnotherCertificate
        /// Browsers would refuse the key or the signature of one of the certificates.
        case weakCertificate(reason: String)
    }

    /// Reads two files, which may be the same.
    /// - Throws: an error with the file's name that says what is wrong, and what to do about it.
    public init(certificate: String, key: String) throws(InputError) {
        try self.init(
            try PEMBlock.all(at: certificate), certificate, try PEMBlock.all(at: key), key)
    }

    /// - Parameters:
    ///   - text: the certificates and the key as PEM.
    ///   - place: the source of the text, for errors.
    public init(_ text: String, place: String) throws(InputError) {
        let blocks = PEMBlock.all(in: PEMLines.plain(Array(text.utf8)))
        try self.init(blocks, place, blocks, place)
    }

    private init(
        _ certificates: [PEMBlock], _ place: String, _ keys: [PEMBlock], _ keyPath: String
    ) throws(InputError) {
        let found = certificates.filter(\.isCertificate)
        guard !found.isEmpty else {
            throw InputError(
                place,
                "holds no certificate that can be read\(Self.suffix(PEMBlock.hint(for: certificates, at: place)))"
            )
        }
        if let damaged = found.firstIndex(where: { $0.bytes == nil }) {
            throw InputError(place, "certificate \(damaged + 1) of \(found.count) is damaged: copy the file again")
        }
        key = try PEM.key(in: keys, at: keyPath)
        let privateKey = Result { [key] () throws(CryptoError) in try CertificateKey(der: key.bytes ?? []) }
        let (blocks, read) = Self.sorted(found, key: try? privateKey.get())
        (chain, leaf) = (blocks, read.first)
        defect = Self.defect(of: read, with: privateKey)
    }

    private static func defect(of chain: [Certificate], with key: Result<CertificateKey, CryptoError>) -> Defect? {
        guard let leaf = chain.first else { return .unreadableCertificate }
        return switch key {
        case .failure(let error): .unusableKey(reason: error.description)
        case .success(let key) where !leaf.belongs(to: key): .keyOfAnotherCertificate
        case .success: chain.weakness.map { .weakCertificate(reason: $0) }
        }
    }

    private static func suffix(_ hint: String?) -> String { hint.map { ": \($0)" } ?? "" }

    /// Finds the server's own certificate, and sorts the others behind it. Authorities deliver them in any order.
    /// - Returns: the blocks, and their certificates. There are no certificates if one of them cannot be read.
    private static func sorted(_ blocks: [PEMBlock], key: CertificateKey?) -> ([PEMBlock], [Certificate]) {
        var rest: [(certificate: Certificate, block: PEMBlock)] = []
        for block in blocks {
            guard let certificate = try? Certificate(der: block.bytes ?? []) else { return (blocks, []) }
            rest.append((certificate, block))
        }
        // Without a key that fits, it is the certificate that has issued none of the others.
        let own =
            rest.firstIndex { key.map($0.certificate.belongs) == true }
            ?? rest.firstIndex { own in
                !rest.contains { $0.certificate != own.certificate && $0.certificate.namesAsIssuer(own.certificate) }
            }
        var sorted: [(certificate: Certificate, block: PEMBlock)] = []
        var next = own ?? rest.startIndex
        while !rest.isEmpty {
            let found = rest.remove(at: next)
            sorted.append(found)
            next = rest.firstIndex { found.certificate.namesAsIssuer($0.certificate) } ?? rest.startIndex
        }
        return (sorted.map(\.block), sorted.map(\.certificate))
    }

    // MARK: - Contents

    /// The certificates in DER, the server's own first.
    public var encodedChain: [[UInt8]] { chain.compactMap(\.bytes) }
    /// The private key in DER, as PKCS #8, PKCS #1 or SEC 1.
    public var encodedKey: [UInt8] { key.bytes ?? [] }
    /// The key and all certificates as PEM, for one file that is replaced as a whole.
    public var text: String { key.text + chain.map(\.text).joined() }

    /// The names for which the certificate is valid. `*` stands for one label.
    public var hosts: [String] { leaf?.hosts ?? [] }
    public var notValidBefore: Date { leaf?.notValidBefore ?? .distantPast }
    public var notValidAfter: Date { leaf?.notValidAfter ?? .distantFuture }
    /// The curve or algorithm of the key, such as `P-256`.
    public var keyKind: String { leaf?.keyKind ?? "" }
    /// Whether no authority has issued the certificate.
    public var isSelfSigned: Bool { leaf.map { $0.namesAsIssuer($0) } ?? false }

    /// A description without the secret.
    public var description: String { "certificate of \(hosts.joined(separator: ", "))" }

    public func covers(_ name: String) -> Bool { hosts.contains { HostPattern.covers($0, name) } }

    // MARK: - Making one

    /// Makes a certificate that no browser trusts, and that has expired already. A server shows it until it has a real one, because it must serve to
    /// get that.
    public static func placeholder(for name: String, now: Date = Date()) throws(InputError) -> PageCertificate {
        let draft = CertificateDraft(
            .server, named: "a placeholder until the real certificate is there", for: [.host(name)],
            from: now - 86_400, to: now)
        do {
            let key = try P256PrivateKey()
            return try PageCertificate(
                CertificateKey(key).pem() + draft.selfSigned(with: key).pem, place: "placeholder")
        } catch {
            throw InputError("certificate of \(name)", "cannot be made: \(error)")
        }
    }
}
