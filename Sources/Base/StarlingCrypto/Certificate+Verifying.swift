internal import CStarlingOpenSSL
import Foundation

extension Certificate {
    /// The most certificates between a certificate and its authority.
    public static let maximumIntermediates = 8

    /// Verifies the chain from this certificate to an authority (RFC 5280, section 6): signatures, dates, constraints and critical extensions.
    ///
    /// Only these authorities count, not the machine's, and they need not be roots. The certificate's hosts and purposes are not checked.
    /// - Parameter intermediates: certificates that are not trusted, in any order.
    public func isIssued(byOneOf authorities: [Certificate], through intermediates: [Certificate], at now: Date) -> Bool
    {
        // Among authorities of the same name, OpenSSL would try only one, unless key identifiers tell them apart.
        authorities.contains { objection(under: $0, through: intermediates, at: now) == nil }
    }

    /// OpenSSL's reason for refusing the chain to one authority; nil if the chain is valid.
    public func objection(under authority: Certificate, through intermediates: [Certificate], at now: Date) -> String? {
        guard let seconds = Int(exactly: now.timeIntervalSince1970.rounded(.down)) else { return "the time is unknown" }
        do {
            try OpenSSL.run { () throws(CryptoError) in
                try verify(under: authority, through: intermediates, at: seconds)
            }
            return nil
        } catch {
            return error.description
        }
    }

    /// Whether the other certificate's key has signed this one. That alone is no reason to trust it.
    public func isSigned(by other: Certificate) -> Bool {
        namesAsIssuer(other) && OpenSSL.run { X509_verify(pointer, X509_get0_pubkey(other.pointer)) == 1 }
    }

    private func verify(
        under authority: Certificate, through intermediates: [Certificate], at seconds: Int
    ) throws(CryptoError) {
        let store = try OpenSSL.require(X509_STORE_new())
        defer { X509_STORE_free(store) }
        try OpenSSL.require(X509_STORE_add_cert(store, authority.pointer))
        let untrusted = try OpenSSL.require(starling_new_certificate_list())
        defer { starling_free_certificate_list(untrusted) }
        for certificate in intermediates {
            try OpenSSL.require(starling_append_certificate(untrusted, certificate.pointer))
        }
        let context = try OpenSSL.require(X509_STORE_CTX_new())
        defer { X509_STORE_CTX_free(context) }
        try OpenSSL.require(X509_STORE_CTX_init(context, store, pointer, untrusted))
        let parameters = X509_STORE_CTX_get0_param(context)
        try OpenSSL.require(X509_VERIFY_PARAM_set_flags(parameters, UInt(X509_V_FLAG_PARTIAL_CHAIN)))
        X509_VERIFY_PARAM_set_time(parameters, seconds)
        X509_VERIFY_PARAM_set_depth(parameters, Int32(Self.maximumIntermediates))
        X509_VERIFY_PARAM_set_auth_level(parameters, Self.securityLevel)
        guard withExtendedLifetime(intermediates, { X509_verify_cert(context) }) == 1 else {
            throw CryptoError(String(cString: X509_verify_cert_error_string(Int(X509_STORE_CTX_get_error(context)))))
        }
    }
}
