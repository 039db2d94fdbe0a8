import Foundation
import Sodium

/// The address at which our servers show a remote picture, so that its instance does not learn who sees it:
/// `/proxy/<URL in base64url>/<signature>`. The signature keeps strangers from using our servers as a proxy.
package enum ProxiedPicture {
    /// - Parameter secret: the cluster's secret.
    package static func path(of url: String, secret: [UInt8]) -> String {
        "/proxy/\(text(of: Array(url.utf8)))/\(signature(of: url, secret))"
    }

    /// - Returns: the picture's URL; nil if the signature is wrong.
    package static func url(_ encoded: String, signature: String, secret: [UInt8]) -> String? {
        let plain = encoded.replacing("-", with: "+").replacing("_", with: "/")
        let padding = String(repeating: "=", count: (4 - plain.utf8.count % 4) % 4)
        guard let bytes = Data(base64Encoded: plain + padding), let url = String(bytes: bytes, encoding: .utf8) else {
            return nil
        }
        // Compare all bytes in any case. Otherwise, the time would reveal how many are right.
        let (given, right) = (Array(signature.utf8), Array(self.signature(of: url, secret).utf8))
        let difference = zip(given, right).reduce(given.count ^ right.count) { $0 | Int($1.0 ^ $1.1) }
        return difference == 0 ? url : nil
    }

    private static func signature(of url: String, _ secret: [UInt8]) -> String {
        text(of: Array(SHA256.authenticationCode(of: Array("proxy:\(url)".utf8), key: secret).prefix(12)))
    }

    private static func text(of bytes: [UInt8]) -> String {
        Data(bytes).base64EncodedString().replacing("+", with: "-").replacing("/", with: "_").replacing("=", with: "")
    }
}
