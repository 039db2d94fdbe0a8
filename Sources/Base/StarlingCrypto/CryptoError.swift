/// A key, signature or certificate that is refused, or a failure of OpenSSL.
public struct CryptoError: Error, Equatable, Sendable, CustomStringConvertible {
    public let description: String

    init(_ description: String) { self.description = description }
}
