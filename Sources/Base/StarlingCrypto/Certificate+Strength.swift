internal import CStarlingOpenSSL

extension Certificate {
    /// OpenSSL's level 2 refuses SHA-1, and RSA keys of fewer than 2,048 bits.
    static let securityLevel: Int32 = 2
    /// The bits of security that this level demands.
    private static let securityBits: Int32 = 112

    /// The curve or algorithm of the certificate's key, such as `P-256`, `Ed25519` or `RSA`.
    public var keyKind: String { OpenSSL.run { KeyKind.name(of: X509_get0_pubkey(pointer)) } }

    /// Why the other end of a connection would refuse the certificate, whoever has issued it; nil if its key and signature are fine.
    public var weakness: String? { OpenSSL.run { weaknessOfKey ?? weaknessOfSignature } }

    private var weaknessOfKey: String? {
        let key: OpaquePointer = X509_get0_pubkey(pointer)
        if KeyKind.hasExplicitCurve(key) { return "its key has explicit parameters instead of the name of a curve" }
        guard EVP_PKEY_get_security_bits(key) < Self.securityBits else { return nil }
        return "its key is too weak: \(KeyKind.name(of: key)) with \(EVP_PKEY_get_bits(key)) bits"
    }

    private var weaknessOfSignature: String? {
        // Nobody verifies the signature of a root, and old roots use SHA-1.
        guard X509_get_extension_flags(pointer) & UInt32(EXFLAG_SS) == 0 else { return nil }
        var (digest, bits) = (NID_undef, Int32(0))
        guard X509_get_signature_info(pointer, &digest, nil, &bits, nil) == 1 else {
            return "its signature is of an unknown kind"
        }
        guard bits < Self.securityBits else { return nil }
        let name = digest == NID_sha1 ? "SHA-1" : OBJ_nid2sn(digest).map { String(cString: $0) }
        return "its signature is too weak: it uses \(name ?? "an unknown hash")"
    }
}
