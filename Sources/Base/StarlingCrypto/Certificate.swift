internal import CStarlingOpenSSL
import Foundation

/// An X.509 certificate. Reading it proves nothing: see `isIssued(byOneOf:through:at:)`.
///
/// Threads may share it, because it never changes, and OpenSSL locks what it caches in it.
public final class Certificate: Equatable, @unchecked Sendable {
    let pointer: OpaquePointer
    public let der: [UInt8]
    public let notValidBefore: Date
    public let notValidAfter: Date

    public init(der: [UInt8]) throws(CryptoError) {
        self.der = der
        (pointer, notValidBefore, notValidAfter) = try OpenSSL.run { () throws(CryptoError) in
            let read = OpenSSL.decode(der) { d2i_X509(nil, $0, $1) }
            // The decoder also accepts dates and keys that it cannot read.
            guard let read, X509_get0_pubkey(read) != nil, let start = Self.date(X509_get0_notBefore(read)),
                let end = Self.date(X509_get0_notAfter(read))
            else {
                X509_free(read)
                throw CryptoError("the certificate is malformed")
            }
            return (read, start, end)
        }
    }

    deinit { X509_free(pointer) }

    public static func == (left: Certificate, right: Certificate) -> Bool { left.der == right.der }

    private static func date(_ time: UnsafePointer<ASN1_TIME>?) -> Date? {
        var parts = tm()
        guard let time, ASN1_TIME_to_tm(time, &parts) == 1 else { return nil }
        return Date(timeIntervalSince1970: Double(timegm(&parts)))
    }

    /// The certificate as the text of a file.
    public var pem: String { PEMText.block("CERTIFICATE", der) + "\n" }

    /// Whether its basic constraints allow it to issue certificates.
    public var isAuthority: Bool { OpenSSL.run { X509_get_extension_flags(pointer) & UInt32(EXFLAG_CA) != 0 } }

    /// Whether the certificate is for the public half of this key.
    public func belongs(to key: CertificateKey) -> Bool {
        OpenSSL.run { X509_check_private_key(pointer, key.key.pointer) == 1 }
    }

    // MARK: - Names

    /// The hosts, URIs and addresses among the subject's alternative names.
    public var alternativeNames: [AlternativeName] {
        OpenSSL.run {
            let index = X509_get_ext_by_NID(pointer, NID_subject_alt_name, -1)
            guard index >= 0, let data = X509_EXTENSION_get_data(X509_get_ext(pointer, index)) else { return [] }
            let bytes = UnsafeBufferPointer(start: ASN1_STRING_get0_data(data), count: Int(ASN1_STRING_length(data)))
            return DERValue(bytes)?.parts.compactMap(AlternativeName.init) ?? []
        }
    }

    /// The subject's common name, or the whole subject if it has none. It has no control characters, so it is safe in logs.
    public var subjectName: String { OpenSSL.run { Self.text(ofName: X509_get_subject_name(pointer)) } }
    /// The issuer, in the form of `subjectName`.
    public var issuerName: String { OpenSSL.run { Self.text(ofName: X509_get_issuer_name(pointer)) } }

    /// Whether this certificate's issuer has the other's name. No signature is checked.
    public func namesAsIssuer(_ other: Certificate) -> Bool {
        OpenSSL.run { X509_NAME_cmp(X509_get_issuer_name(pointer), X509_get_subject_name(other.pointer)) == 0 }
    }

    private static func text(ofName name: OpaquePointer?) -> String {
        var parts: [String] = []
        for index in 0..<X509_NAME_entry_count(name) {
            let entry = X509_NAME_get_entry(name, index)
            let kind = OBJ_obj2nid(X509_NAME_ENTRY_get_object(entry))
            let bytes = (try? OpenSSL.encode { ASN1_STRING_to_UTF8($0, X509_NAME_ENTRY_get_data(entry)) }) ?? []
            let scalars = String(decoding: bytes, as: UTF8.self).unicodeScalars
            let value = String(
                String.UnicodeScalarView(scalars.map { $0.properties.generalCategory == .control ? "?" : $0 }))
            if kind == NID_commonName { return value }
            parts.append("\(OBJ_nid2sn(kind).map { String(cString: $0) } ?? "?")=\(value)")
        }
        // RFC 4514 writes the last part first.
        return parts.reversed().joined(separator: ",")
    }
}
