import Foundation
import Sodium

/// A request that is signed, or whose signature is checked. Headers are exactly as they are sent, because the signature covers them.
package struct SignedRequest: Sendable {
    package var method: String
    /// The path and the query, as in the request line.
    package var target: String
    package var headers: [(name: String, value: String)]
    package var body: [UInt8]

    package init(_ method: String, _ target: String, headers: [(name: String, value: String)], body: [UInt8] = []) {
        self.method = method
        self.target = target
        self.headers = headers
        self.body = body
    }

    /// The first header with this name, in upper or lower case.
    package func header(_ name: String) -> String? {
        headers.first { $0.name.lowercased() == name.lowercased() }?.value
    }
}

/// The header `Signature` of a request (draft-cavage-http-signatures-12).
package struct RequestSignature: HTTPSignature, Hashable {
    package var keyID: String
    /// The names of the signed headers in their order, in lower case. Some are no headers, such as `(request-target)`.
    package var headers: [String]
    package var signature: [UInt8]
    package var algorithm: String?
    /// Seconds since 1970.
    package var created: UInt64?
    package var expires: UInt64?

    private static let target = "(request-target)"
    private static let created = "(created)"
    /// More headers than any instance signs. Without a limit, a short field could name a long header again and again.
    static let maximumHeaders = 32

    /// Returns nil for a field that cannot be read. Respond with 401 then, so that other instances try their next
    /// format.
    package init?(_ field: String) {
        guard let parameters = Self.parameters(of: Array(field.utf8)), let keyID = parameters["keyId"], !keyID.isEmpty,
            let signature = parameters["signature"].flatMap({ Data(base64Encoded: $0) }), !signature.isEmpty
        else { return nil }
        headers = (parameters["headers"] ?? "date").lowercased().split(separator: " ").map(String.init)
        guard headers.count <= Self.maximumHeaders, Set(headers).count == headers.count else { return nil }
        self.keyID = keyID
        self.signature = Array(signature)
        algorithm = parameters["algorithm"]?.lowercased()
        created = parameters["created"].flatMap { UInt64($0) }
        expires = parameters["expires"].flatMap { UInt64($0) }
    }

    /// Reads `name="value",name=123`.
    /// - Returns: nil if the text has another form, or a name twice.
    static func parameters(of field: [UInt8]) -> [String: String]? {
        let (quote, comma) = (UInt8(ascii: "\""), UInt8(ascii: ","))
        let spaces = [UInt8(ascii: " "), UInt8(ascii: "\t")]
        var parameters: [String: String] = [:]
        var rest = field[...]
        while true {
            rest = rest.drop { $0 == comma || spaces.contains($0) }
            guard !rest.isEmpty else { return parameters }
            guard let sign = rest.firstIndex(of: UInt8(ascii: "=")) else { return nil }
            let name = String(decoding: rest[..<sign], as: UTF8.self)
            rest = rest[(sign + 1)...]
            var value = rest.prefix { $0 != comma }
            if rest.first == quote {
                rest = rest.dropFirst()
                guard let end = rest.firstIndex(of: quote) else { return nil }
                value = rest[..<end]
                rest = rest[(end + 1)...]
            } else {
                guard !value.contains(quote) else { return nil }
                rest = rest[value.endIndex...]
                while let last = value.last, spaces.contains(last) { value.removeLast() }
            }
            guard parameters.updateValue(String(decoding: value, as: UTF8.self), forKey: name) == nil else {
                return nil
            }
        }
    }

    // MARK: - Checking

    package func problem(with request: SignedRequest, date: UInt64?, now: UInt64) -> String? {
        if let algorithm, !["rsa-sha256", "hs2019"].contains(algorithm) {
            return "the algorithm \(algorithm) is not supported"
        }
        guard headers.contains(Self.target) else { return "the signature does not cover \(Self.target)" }
        let skew = FederationLimits.clockSkew / 1_000
        let time: UInt64?
        if headers.contains(Self.created) {
            time = created
        } else if headers.contains("date") {
            time = date
        } else {
            return "the signature covers no time"
        }
        guard let time, max(time, now) - min(time, now) <= skew else {
            return "the request is too old, or a clock is wrong by more than an hour"
        }
        if let expires, expires < now, now - expires > skew { return "the signature has expired" }
        if request.method != "GET" || !request.body.isEmpty {
            guard headers.contains("digest") else { return "the signature does not cover the digest" }
            guard Self.isDigest(request.header("Digest") ?? "", of: request.body) else {
                return "the digest is not that of the body"
            }
        }
        return text(of: request, target: request.target, host: "") == nil ? "a signed header is missing" : nil
    }

    package func isValid(for request: SignedRequest, by key: String, host: String) -> Bool {
        // Some instances sign the path without the query.
        let path = String(request.target.prefix { $0 != "?" })
        let targets = path == request.target ? [path] : [request.target, path]
        // A request for another site is not valid here. Only the spelling of the name may differ.
        var hosts = [host]
        if let received = request.header("Host"), received != host,
            [host, "\(host):443"].contains(received.lowercased())
        {
            hosts.append(received)
        }
        return targets.contains { target in
            hosts.contains { host in
                text(of: request, target: target, host: host).map {
                    SigningKey.isValid(signature, of: $0, by: key)
                } ?? false
            }
        }
    }

    /// The signed text: a line for each header.
    /// - Returns: nil if the request lacks one of the headers.
    private func text(of request: SignedRequest, target: String, host: String) -> String? {
        var lines: [String] = []
        for name in headers {
            let value: String?
            switch name {
            case Self.target: value = "\(request.method.lowercased()) \(target)"
            case Self.created: value = created.map { String($0) }
            case "(expires)": value = expires.map { String($0) }
            case "host": value = host
            default:
                let values = request.headers.filter { $0.name.lowercased() == name }.map(\.value)
                value = values.isEmpty ? nil : values.joined(separator: ", ")
            }
            guard let value else { return nil }
            lines.append("\(name): \(value)")
        }
        return lines.joined(separator: "\n")
    }

    // MARK: - Signing

    /// The headers `Digest` and `Signature` for a request that has `Host` and `Date` already. Sign again at each try, because signatures expire.
    package static func headers(
        signing request: SignedRequest, with key: SigningKey, id keyID: String
    ) -> [(name: String, value: String)] {
        var request = request
        var added: [(name: String, value: String)] = []
        var names = [target, "host", "date"]
        if request.method != "GET" {
            added.append(("Digest", "SHA-256=\(digest(of: request.body))"))
            request.headers += added
            names.append("digest")
        }
        if request.header(FollowerDigest.header) != nil { names.append(FollowerDigest.header.lowercased()) }
        let lines = names.map { name in
            let value = name == target ? "\(request.method.lowercased()) \(request.target)" : request.header(name)
            return "\(name): \(value ?? "")"
        }
        let signature = Data(key.signature(of: lines.joined(separator: "\n"))).base64EncodedString()
        let parameters = [
            ("keyId", keyID), ("algorithm", "rsa-sha256"), ("headers", names.joined(separator: " ")),
            ("signature", signature),
        ]
        added.append(("Signature", parameters.map { "\($0)=\"\($1)\"" }.joined(separator: ",")))
        return added
    }

    // MARK: - Digests

    static func digest(of body: [UInt8]) -> String {
        Data(Sodium.SHA256.hash(body)).base64EncodedString()
    }

    /// - Parameter field: the header `Digest`, which may have several digests (RFC 3230). One must be SHA-256.
    private static func isDigest(_ field: String, of body: [UInt8]) -> Bool {
        let right = digest(of: body)
        return field.split(separator: ",").contains { part in
            let part = part.drop { $0 == " " }
            return part.lowercased().hasPrefix("sha-256=") && part.dropFirst(8) == right
        }
    }
}
