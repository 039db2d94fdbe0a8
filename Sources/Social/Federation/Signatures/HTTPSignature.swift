/// The signature of an incoming request, in one of the two formats that instances use.
package protocol HTTPSignature: Sendable {
    var keyID: String { get }
    var signature: [UInt8] { get }

    /// The reason why the signature proves nothing, even if the key fits: a header that must be signed is missing, the
    /// digest is wrong, or the request is too old. Check this before you fetch a key.
    /// - Parameters:
    ///   - date: the header `Date` in seconds since 1970; nil if it is missing or cannot be read.
    ///   - now: seconds since 1970.
    func problem(with request: SignedRequest, date: UInt64?, now: UInt64) -> String?

    /// Whether the key signed the request.
    /// - Parameters:
    ///   - key: the public key in PEM.
    ///   - host: the name by which others know this site. A proxy may have changed the header `Host`.
    func isValid(for request: SignedRequest, by key: String, host: String) -> Bool
}

extension SignedRequest {
    /// Nil if the request has no signature that can be read.
    package var signature: (any HTTPSignature)? {
        guard let field = header("Signature") else { return nil }
        if let input = header("Signature-Input"), let found = MessageSignature(field, input: input) { return found }
        return RequestSignature(field)
    }
}
