import HTTPMessages
import StarlingSockets

extension HTTPRequest {
    /// Checks the parts of a head that the parser leaves open: the target and the host.
    init(_ head: HTTPHead) throws(APIError) {
        var authority: String?
        var fields: [HTTPField] = []
        fields.reserveCapacity(head.fields.count)
        for (text, value) in head.fields {
            guard let name = HTTPField.Name(text) else { throw .malformed("the name of a header is not a token") }
            if name != .host {
                fields.append(HTTPField(name: name, value: value))
            } else if authority == nil {
                authority = value
            } else {
                // A proxy before this server might believe the other one (RFC 9112, 3.2).
                throw .malformed("a request has only one Host header")
            }
        }
        let (host, path) = try Self.split(head.target)
        self.init(
            method: Method(head.method), authority: host ?? authority, path: path, headerFields: HTTPFields(fields))
    }

    /// A target in absolute form names its host, which counts instead of the header (RFC 9112, 3.2.2).
    private static func split(_ target: String) throws(APIError) -> (host: String?, path: String) {
        guard target.utf8.allSatisfy({ (0x21...0x7e).contains($0) }) else {
            throw .malformed("the request's target has characters beyond ASCII: percent-encode them")
        }
        if target.utf8.first == UInt8(ascii: "/") || target == "*" { return (nil, target) }
        guard let scheme = ["http://", "https://"].first(where: target.lowercased().hasPrefix) else {
            throw .malformed("the request's target must begin with / or http://")
        }
        let rest = target.dropFirst(scheme.count)
        let host = rest.prefix { !"/?#".contains($0) }
        let path = rest[host.endIndex...]
        return (String(host), path.hasPrefix("/") ? String(path) : "/" + path)
    }
}

extension HTTPParser.Problem {
    /// The response to a head with this problem.
    var refusal: APIError {
        switch self {
        case .malformed: .malformed("the request is not HTTP/1.1 as RFC 9112 describes it, or its length is ambiguous")
        case .tooLarge:
            .malformed(
                "a request's head has at most \(GatewayLimits.headerListBytes) bytes and \(GatewayLimits.headerFields) headers, and each line at most \(GatewayLimits.headerFieldBytes) bytes"
            )
        }
    }
}
