import HTTPMessages
import WebBasics

/// Proxies that are trusted to name the client and the scheme. Other clients are not, because anybody could claim to be somebody else.
package struct TrustedProxies: Equatable, Sendable {
    package struct Unreadable: Error, Equatable {
        /// The part of the text that is neither an address nor a network.
        package var text: String
    }

    private let ranges: [AddressRange]

    /// Trusts no proxy.
    package init() { ranges = [] }

    /// - Parameter text: addresses and networks, such as `127.0.0.1, 10.0.0.0/8`.
    package init(_ text: String) throws(Unreadable) {
        var ranges: [AddressRange] = []
        for part in text.split(whereSeparator: { $0 == "," || $0.isWhitespace }) {
            guard let range = AddressRange(part) else { throw Unreadable(text: String(part)) }
            ranges.append(range)
        }
        self.ranges = ranges
    }

    package func trust(_ address: IPAddress) -> Bool { ranges.contains { $0.contains(address) } }

    /// One step of a request's way, as described by the proxy that received it.
    package struct Step: Equatable {
        /// Nil if the proxy does not know the client's address, or hides it.
        package var client: IPAddress?
        package var scheme: String?
    }

    /// The request's client and scheme according to a trusted proxy. Without one, the client is the peer.
    package func origin(_ headers: HTTPFields, from peer: IPAddress?) -> Step {
        guard let peer, trust(peer) else { return Step(client: peer) }
        let ways = [Self.steps(headers[values: .forwardedFor]), Self.forwarded(headers[values: .forwarded])]
            .filter { !$0.isEmpty }.map { client(of: $0, before: peer) }
        // A proxy writes one of these headers, and passes on the other as the client sent it. If they differ, nobody knows which is the proxy's.
        let isClear = ways.allSatisfy { $0.client == ways[0].client }
        let scheme = headers[.forwardedProtocol]?.split(separator: ",").first.map(Self.trimmed)
        return Step(
            client: isClear ? ways.first?.client ?? peer : peer,
            scheme: scheme ?? ways.lazy.compactMap(\.scheme).first)
    }

    /// The nearest step that is not one of our proxies. The client may have made up the steps before it.
    private func client(of way: [Step], before peer: IPAddress) -> Step {
        var nearest = Step(client: peer)
        for step in way.reversed() {
            guard let client = step.client else { return nearest }
            nearest = step
            if !trust(client) { break }
        }
        return nearest
    }

    // MARK: - The fields

    private static func trimmed(_ text: Substring) -> String {
        text.filter { $0 != " " && $0 != "\"" && $0 != "\t" }.lowercased()
    }

    private static func steps(_ fields: [String]) -> [Step] {
        fields.flatMap { $0.split(separator: ",") }.map {
            Step(client: Authority(trimmed($0))?.address ?? IPAddress(trimmed($0)))
        }
    }

    /// Reads RFC 7239. It ignores quotes: otherwise a client could leave a quote open, and change the meaning of the text that our proxy appends.
    private static func forwarded(_ fields: [String]) -> [Step] {
        fields.flatMap { $0.split(separator: ",") }.map { element in
            var step = Step()
            for pair in element.split(separator: ";") {
                let halves = pair.split(separator: "=", maxSplits: 1)
                guard halves.count == 2 else { continue }
                switch trimmed(halves[0]) {
                case "for": step.client = steps([String(halves[1])]).first?.client
                case "proto": step.scheme = trimmed(halves[1])
                default: continue
                }
            }
            return step
        }
    }
}

extension HTTPField.Name {
    package static let forwarded = HTTPField.Name("Forwarded")!
    static let forwardedHost = HTTPField.Name("X-Forwarded-Host")!
    static let forwardedFor = HTTPField.Name("X-Forwarded-For")!
    static let forwardedProtocol = HTTPField.Name("X-Forwarded-Proto")!
}
