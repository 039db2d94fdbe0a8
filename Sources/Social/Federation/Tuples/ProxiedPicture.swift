import Base64Coding
import Foundation
import Sodium
import TupleSpace

/// The address at which our servers show a remote picture, so that its instance does not learn who sees it:
/// `/proxy/<subject and URL in base64url>/<signature>`. The signature keeps strangers from using our servers as a proxy.
package struct ProxiedPicture: Equatable, Sendable {
    /// The id of the post, account or reported copy that shows the picture. The address works only as long as it does.
    package var subject: TupleID
    package var url: String

    package init(_ url: String, of subject: TupleID) {
        self.url = url
        self.subject = subject
    }

    /// - Parameter secret: the cluster's secret.
    package func path(secret: [UInt8]) -> String {
        let content = "\(subject) \(url)"
        return "/proxy/\(Base64URL.encode(content.utf8))/\(Self.signature(of: content, secret))"
    }

    /// Returns nil if the signature is wrong.
    package init?(_ encoded: String, signature: String, secret: [UInt8]) {
        guard
            let parts = Self.content(encoded, signature: signature, secret: secret)?.split(
                separator: " ", maxSplits: 1),
            parts.count == 2, let subject = UInt64(parts[0]).map(TupleID.init)
        else { return nil }
        self.init(String(parts[1]), of: subject)
    }

    /// The URL in an address of release 0.1c, which had no subject. Nil if the signature is wrong, or the address has today's form.
    package static func formerURL(_ encoded: String, signature: String, secret: [UInt8]) -> String? {
        content(encoded, signature: signature, secret: secret).flatMap { $0.hasPrefix("https://") ? $0 : nil }
    }

    private static func content(_ encoded: String, signature: String, secret: [UInt8]) -> String? {
        guard let bytes = Base64URL.decode(encoded), let content = String(bytes: bytes, encoding: .utf8)
        else {
            return nil
        }
        return ConstantTime.areEqual(signature.utf8, self.signature(of: content, secret).utf8) ? content : nil
    }

    private static func signature(of content: String, _ secret: [UInt8]) -> String {
        Base64URL.encode(SHA256.authenticationCode(of: Array("proxy:\(content)".utf8), key: secret).prefix(12))
    }
}
