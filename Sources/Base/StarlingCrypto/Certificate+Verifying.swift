internal import CStarlingOpenSSL
import Foundation

extension Certificate {
    /// The most certificates between a certificate and its authority.
    public static let maximumIntermediates = 8
    /// OpenSSL's level 2 demands 112 bits of security. It refuses SHA-1, and RSA keys of fewer than 2,048 bits.
    private static let securityLevel: Int32 = 2

    /// Verifies the chain from this certificate to an authority (RFC 5280, section 6): signatures, dates, constraints and critical extensions.
    ///
    /// Only these authorities count, not the machine's, and they need not be roots. The certificate's hosts and purposes are not checked.
    /// - Parameter intermediates: certificates that are not trusted, in any order.
    public func isIssued(byOneOf authorities: [Certificate], through intermediates: [Certificate], at now: Date) -> Bool
    {
        guard let seconds = Int(exactly: now.timeIntervalSince1970.rounded(.down)) else { return false }
        // Among authorities of the same name, OpenSSL would try only one, unless key identifiers tell them apart.
        return authorities.contains { authority in
            OpenSSL.run { (try? isIssued(by: authority, through: intermediates, at: seconds)) ?? false }
        }
    }

    private func isIssued(
        by authority: Certificate, through intermediates: [Certificate], at seconds: Int
    ) throws(CryptoError) -> Bool {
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
        return withExtendedLifetime(intermediates) { X509_verify_cert(context) == 1 }
    }
}
