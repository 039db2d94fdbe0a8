internal import CStarlingOpenSSL

/// Verifies RS256: signatures by PKCS #1 v1.5 with SHA-256. The key has 2,048 to 8,192 bits, and an odd exponent from 3 to 2^33.
public struct RSAPublicKey: Sendable {
    /// The identifier `rsaEncryption`.
    private static let algorithm = DERValue(.objectIdentifier, [0x2A, 0x86, 0x48, 0x86, 0xF7, 0x0D, 1, 1, 1])
    private static let noParameters = DERValue(DERValue.Tag(5), [])

    private let key: Key
    private let pkcs1: [UInt8]

    /// Reads a SubjectPublicKeyInfo, or PKCS #1.
    public init(der: [UInt8]) throws(CryptoError) {
        // Unwrapping the key here saves `d2i_PUBKEY`, which takes longer than the verification.
        let pkcs1 = Self.unwrapped(der) ?? der
        self.pkcs1 = pkcs1
        key = try OpenSSL.run { () throws(CryptoError) in
            let key = try Key(pkcs1) { d2i_PublicKey(EVP_PKEY_RSA, nil, $0, $1) }
            try key.requireSafeRSA()
            return key
        }
    }

    /// Both numbers begin with their most significant byte.
    public init(modulus: [UInt8], exponent: [UInt8]) throws(CryptoError) {
        try self.init(der: DERValue(sequence: [DERValue(integer: modulus), DERValue(integer: exponent)]).encoded)
    }

    /// The key in PKCS #1 within a SubjectPublicKeyInfo; nil for other bytes.
    private static func unwrapped(_ der: [UInt8]) -> [UInt8]? {
        guard der.count <= Key.maximumBytes, let info = DERValue(der), info.tag == .sequence else { return nil }
        let parts = info.parts
        guard parts.map(\.tag) == [.sequence, .bitString], parts[0].parts.first == algorithm,
            parts[1].content.first == 0
        else { return nil }
        return Array(parts[1].content.dropFirst())
    }

    /// The key as a SubjectPublicKeyInfo.
    public var der: [UInt8] {
        let algorithm = DERValue(sequence: [Self.algorithm, Self.noParameters])
        return DERValue(sequence: [algorithm, DERValue(.bitString, [0] + pkcs1)]).encoded
    }

    public func isValid(_ signature: [UInt8], of message: [UInt8]) -> Bool {
        OpenSSL.run { key.isValid(signature, of: message) }
    }
}
