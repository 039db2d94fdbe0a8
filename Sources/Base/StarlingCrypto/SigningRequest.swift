internal import CStarlingOpenSSL

/// Asks an authority for a certificate (PKCS #10).
public enum SigningRequest {
    /// The identifier `subjectAltName`.
    private static let alternativeNames = DERValue(.objectIdentifier, [0x55, 0x1D, 0x11])

    /// A request without a subject, as ACME allows it.
    public static func der(for hosts: [String], key: P256PrivateKey) throws(CryptoError) -> [UInt8] {
        let names = DERValue(.octetString, try AlternativeName.extensionValue(of: hosts.map { .host($0) }))
        let extensions = DERValue(sequence: [DERValue(sequence: [alternativeNames, names])]).encoded
        return try OpenSSL.run { () throws(CryptoError) in
            let request = try OpenSSL.require(X509_REQ_new())
            defer { X509_REQ_free(request) }
            try OpenSSL.require(X509_REQ_set_version(request, Int(X509_REQ_VERSION_1)))
            try OpenSSL.require(X509_REQ_set_pubkey(request, key.key.pointer))
            try OpenSSL.require(
                X509_REQ_add1_attr_by_NID(
                    request, NID_ext_req, V_ASN1_SEQUENCE, extensions, Int32(clamping: extensions.count)))
            // This function returns the signature's length.
            guard X509_REQ_sign(request, key.key.pointer, key.key.digest) > 0 else { throw OpenSSL.failure }
            return try OpenSSL.encode { i2d_X509_REQ(request, $0) }
        }
    }
}
