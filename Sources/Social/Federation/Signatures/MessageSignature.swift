import Foundation

/// An HTTP message signature (RFC 9421) with RSA, as Mastodon and Fedify send it.
struct MessageSignature: HTTPSignature {
    let keyID: String
    let signature: [UInt8]
    /// The covered headers and derived components, in their order.
    private let components: [String]
    private let parameters: [Substring: Substring]
    /// The components and parameters as they were sent. The signature covers them, too.
    private let input: Substring

    /// Reads the first signature of a request.
    /// - Parameters:
    ///   - field: the header `Signature`, such as `sig1=:…:`.
    ///   - inputs: the header `Signature-Input`, such as `sig1=("@method" "@target-uri");created=1;keyid="…"`.
    init?(_ field: String, input inputs: String) {
        guard let (label, input) = Self.members(of: inputs[...], separator: ",").first, input.first == "(",
            let end = input.firstIndex(of: ")"),
            let value = Self.members(of: field[...], separator: ",").first(where: { $0.name == label })?.value,
            let signature = Self.text(of: value, between: ":").flatMap({ Data(base64Encoded: $0) })
        else { return nil }
        let names = input[..<end].dropFirst().split(separator: " ")
        components = names.compactMap { Self.text(of: $0, between: "\"") }
        parameters = Dictionary(Self.members(of: input[end...].dropFirst(), separator: ";").map { ($0.name, $0.value) })
        { _, last in last }
        guard names.count <= RequestSignature.maximumHeaders, Set(components).count == names.count,
            let keyID = parameters["keyid"].flatMap({ Self.text(of: $0, between: "\"") })
        else { return nil }
        self.keyID = keyID
        self.signature = Array(signature)
        self.input = input
    }

    /// Splits `a=1, b="x,y"` at the separators that are not between quotation marks.
    private static func members(of text: Substring, separator: Character) -> [(name: Substring, value: Substring)] {
        var isQuoted = false
        let parts = text.split { character in
            if character == "\"" { isQuoted.toggle() }
            return character == separator && !isQuoted
        }
        return parts.map { part in (part.drop { $0 == " " }.prefix { $0 != "=" }, part.drop { $0 != "=" }.dropFirst()) }
    }

    private static func text(of value: Substring, between mark: Character) -> String? {
        value.count > 2 && value.first == mark && value.last == mark ? String(value.dropFirst().dropLast()) : nil
    }

    func problem(with request: SignedRequest, date: UInt64?, now: UInt64) -> String? {
        if let algorithm = parameters["alg"], algorithm != "\"rsa-v1_5-sha256\"" {
            return "the algorithm \(algorithm) is not supported"
        }
        let targets = [["@target-uri"], ["@authority", "@request-target"], ["@authority", "@path"]]
        guard components.contains("@method"), targets.contains(where: { $0.allSatisfy(components.contains) }) else {
            return "the signature does not cover the method and the target"
        }
        let skew = FederationLimits.clockSkew / 1_000
        guard let time = parameters["created"].flatMap({ UInt64($0) }), max(time, now) - min(time, now) <= skew else {
            return "the request is too old, or a clock is wrong by more than an hour"
        }
        if let expires = parameters["expires"].flatMap({ UInt64($0) }), expires < now, now - expires > skew {
            return "the signature has expired"
        }
        if request.method != "GET" || !request.body.isEmpty {
            guard components.contains("content-digest") else { return "the signature does not cover the digest" }
            let digests = Self.members(of: (request.header("Content-Digest") ?? "")[...], separator: ",")
            let right = ":\(RequestSignature.digest(of: request.body)):"
            guard digests.contains(where: { $0.name == "sha-256" && $0.value == right }) else {
                return "the digest is not that of the body"
            }
        }
        return base(of: request, host: "") == nil ? "a signed header is missing" : nil
    }

    func isValid(for request: SignedRequest, by key: String, host: String) -> Bool {
        base(of: request, host: host).map { SigningKey.isValid(signature, of: $0, by: key) } ?? false
    }

    /// The signature base (section 2.5); nil if the request lacks a component.
    private func base(of request: SignedRequest, host: String) -> String? {
        let lines = components.compactMap { name in
            Self.value(of: name, in: request, host: host).map { "\"\(name)\": \($0)\n" }
        }
        return lines.count == components.count ? lines.joined() + "\"@signature-params\": \(input)" : nil
    }

    private static func value(of component: String, in request: SignedRequest, host: String) -> String? {
        switch component {
        case "@method": return request.method
        case "@target-uri": return "https://\(host)\(request.target)"
        case "@authority", "host": return host
        case "@scheme": return "https"
        case "@request-target": return request.target
        case "@path": return String(request.target.prefix { $0 != "?" })
        case "@query": return "?\(request.target.drop { $0 != "?" }.dropFirst())"
        default:
            let values = request.headers.filter { $0.name.lowercased() == component }.map(\.value)
            return values.isEmpty ? nil : values.joined(separator: ", ")
        }
    }
}
