internal import CStarlingOpenSSL
import Foundation

/// The contents of a certificate that is not signed yet.
public struct CertificateDraft: Sendable {
    public enum Role: Sendable {
        /// It issues certificates for servers, but none for other authorities.
        case authority
        /// It serves both ends of TLS connections.
        case server
    }

    /// The seconds since 1970 of the years 1 to 9999, which certificates can express.
    private static let times = -62_135_596_800.0...253_402_300_799.0
    /// A serial number is positive, and has at most 20 bytes (RFC 5280, 4.1.2.2).
    private static let serialBits: Int32 = 159

    private let role: Role
    private let commonName: String
    private let names: [AlternativeName]
    private let start: Date
    private let end: Date

    public init(
        _ role: Role, named commonName: String, for names: [AlternativeName] = [], from start: Date, to end: Date
    ) {
        self.role = role
        self.commonName = commonName
        self.names = names
        self.start = start
        self.end = end
    }

    public func selfSigned(with key: P256PrivateKey) throws(CryptoError) -> Certificate {
        try sign(for: key.publicKey, by: nil, with: key.key)
    }

    /// - Parameter issuerKey: the key to which `issuer` belongs.
    public func issued(
        for key: P256PublicKey, by issuer: Certificate, with issuerKey: CertificateKey
    ) throws(CryptoError) -> Certificate {
        guard issuer.belongs(to: issuerKey) else { throw CryptoError("the key is not the issuer's") }
        return try sign(for: key, by: issuer, with: issuerKey.key)
    }

    private func sign(for key: P256PublicKey, by issuer: Certificate?, with signer: Key) throws(CryptoError)
        -> Certificate
    {
        try OpenSSL.run { () throws(CryptoError) in
            let made = try OpenSSL.require(X509_new())
            defer { X509_free(made) }
            try setFields(of: made)
            try OpenSSL.require(X509_set_pubkey(made, key.key.pointer))
            try OpenSSL.require(X509_set_issuer_name(made, X509_get_subject_name(issuer?.pointer ?? made)))
            try addExtensions(to: made, issuer: issuer)
            // This function returns the signature's length.
            guard X509_sign(made, signer.pointer, signer.digest) > 0 else { throw OpenSSL.failure }
            return try Certificate(der: OpenSSL.encode { i2d_X509(made, $0) })
        }
    }

    private func setFields(of made: OpaquePointer) throws(CryptoError) {
        try OpenSSL.require(X509_set_version(made, Int(X509_VERSION_3)))
        let serial = try OpenSSL.require(BN_new())
        defer { BN_free(serial) }
        try OpenSSL.require(BN_rand(serial, Self.serialBits, BN_RAND_TOP_ONE, BN_RAND_BOTTOM_ANY))
        _ = try OpenSSL.require(BN_to_ASN1_INTEGER(serial, X509_get_serialNumber(made)))
        for (field, date) in [(X509_getm_notBefore(made), start), (X509_getm_notAfter(made), end)] {
            let seconds = date.timeIntervalSince1970.rounded(.down)
            guard Self.times.contains(seconds) else { throw CryptoError("its dates must be in the years 1 to 9999") }
            _ = try OpenSSL.require(ASN1_TIME_set(field, Int(seconds)))
        }
        // With `MBSTRING_UTF8`, OpenSSL would refuse names of more than 64 characters.
        let name = Array(commonName.utf8)
        try OpenSSL.require(
            X509_NAME_add_entry_by_NID(
                X509_get_subject_name(made), NID_commonName, V_ASN1_UTF8STRING, name, Int32(clamping: name.count), -1, 0
            ))
    }

    private func addExtensions(to made: OpaquePointer, issuer: Certificate?) throws(CryptoError) {
        var context = X509V3_CTX()
        X509V3_set_ctx(&context, issuer?.pointer ?? made, made, nil, nil, 0)
        /// The text is static, because a comma in somebody's input would add values.
        func add(_ kind: Int32, _ text: StaticString) throws(CryptoError) {
            try Self.add(X509V3_EXT_nconf_nid(nil, &context, kind, text.description), to: made)
        }
        switch role {
        case .authority:
            try add(NID_basic_constraints, "critical,CA:TRUE,pathlen:0")
            try add(NID_key_usage, "critical,keyCertSign,cRLSign")
        case .server:
            try add(NID_basic_constraints, "critical,CA:FALSE")
            try add(NID_key_usage, "critical,digitalSignature")
            try add(NID_ext_key_usage, "serverAuth,clientAuth")
        }
        if !names.isEmpty {
            let bytes = try AlternativeName.extensionValue(of: names)
            let value = try OpenSSL.require(ASN1_OCTET_STRING_new())
            defer { ASN1_OCTET_STRING_free(value) }
            try OpenSSL.require(ASN1_OCTET_STRING_set(value, bytes, Int32(clamping: bytes.count)))
            try Self.add(X509_EXTENSION_create_by_NID(nil, NID_subject_alt_name, 0, value), to: made)
        }
        try add(NID_subject_key_identifier, "hash")
        if let issuer, X509_get0_subject_key_id(issuer.pointer) != nil {
            try add(NID_authority_key_identifier, "keyid")
        }
    }

    /// Adds a new extension, and frees it.
    private static func add(_ new: OpaquePointer?, to made: OpaquePointer) throws(CryptoError) {
        defer { X509_EXTENSION_free(new) }
        try OpenSSL.require(X509_add_ext(made, OpenSSL.require(new), -1))
    }
}
