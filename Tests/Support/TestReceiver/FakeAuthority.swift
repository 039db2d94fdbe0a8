import Foundation
import Sodium
import StarlingCrypto
import Synchronization

/// A certificate authority that speaks ACME (RFC 8555) in this process's memory. It checks signatures, nonces and answers, as a real one does.
public final class FakeAuthority: Sendable {
    /// Asks a name for the answer to a challenge, as the authority would at port 80.
    public typealias Fetch = @Sendable (_ name: String, _ token: String) async throws -> String?

    private struct State {
        var nonces: Set<String> = []
        var account: P256PublicKey?
        var thumbprint = ""
        /// The names of each order.
        var orders: [[String]] = []
        var proven: Set<String> = []
        var refused: Set<String> = []
        var issued: [Int: String] = [:]
        /// The next requests that are refused for their nonce.
        var badNonces = 1
    }

    private struct Message: Decodable {
        var protected: String
        var payload: String
        var signature: String
    }

    private struct Header: Decodable {
        struct Key: Decodable {
            var x: String
            var y: String
        }
        var jwk: Key?
        var nonce: String
        var url: String
    }

    private struct NewOrder: Decodable {
        struct Identifier: Decodable { var value: String }
        var identifiers: [Identifier]
    }

    private struct SigningRequest: Decodable { var csr: String }

    private static let place = "https://authority.example"
    public static let directory = "\(place)/directory"

    private let now: @Sendable () -> Date
    private let fetch: Fetch
    private let state = Mutex(State())

    /// - Parameter now: the time at which certificates begin. They are valid for 90 days.
    public init(now: @escaping @Sendable () -> Date = { Date() }, fetch: @escaping Fetch) {
        (self.now, self.fetch) = (now, fetch)
    }

    /// The names of each order, the first one first.
    public var orders: [[String]] { state.withLock { $0.orders } }
    public var issued: Int { state.withLock { $0.issued.count } }

    /// Lets the results of all challenges expire, as real authorities do within a month.
    public func forgetChallenges() { state.withLock { ($0.proven, $0.refused) = ([], []) } }

    public typealias Reply = (status: Int, headers: [(name: String, value: String)], body: [UInt8])

    @Sendable public func send(_ method: String, _ url: String, _ body: [UInt8]) async throws -> Reply {
        let path = String(url.dropFirst(Self.place.count))
        if method == "GET" {
            return reply(
                200,
                #"{"newNonce":"\#(Self.place)/nonce","newAccount":"\#(Self.place)/account","newOrder":"\#(Self.place)/orders"}"#
            )
        }
        guard method == "POST" else { return reply(200) }
        let message = try JSONDecoder().decode(Message.self, from: Data(body))
        let header = try JSONDecoder().decode(Header.self, from: Self.data(message.protected))
        if let refusal = check(message, header, url) { return refusal }
        let words = path.split(separator: "/").map(String.init)
        let number = words.count > 1 ? Int(words[1]) ?? 0 : 0
        switch words[0] {
        case "account": return reply(201, "{}", ["Location": "\(Self.place)/account/1"])
        case "orders":
            let names = try JSONDecoder().decode(NewOrder.self, from: Self.data(message.payload)).identifiers.map(
                \.value)
            let order = state.withLock { state in
                state.orders.append(names)
                return state.orders.count - 1
            }
            return reply(201, self.order(order), ["Location": "\(Self.place)/order/\(order)"])
        case "order": return reply(200, order(number))
        case "name": return reply(200, authorization(words[2]))
        case "challenge":
            let (name, expected) = (words[2], state.withLock { "\(Self.token(words[2])).\($0.thumbprint)" })
            let isRight = try await fetch(name, Self.token(name)) == expected
            state.withLock { _ = isRight ? $0.proven.insert(name) : $0.refused.insert(name) }
            return reply(200, "{}")
        case "finalize":
            let request = try JSONDecoder().decode(SigningRequest.self, from: Self.data(message.payload))
            try issue(number, Array(Self.data(request.csr)))
            return reply(200, order(number))
        default: return reply(200, state.withLock { $0.issued[number] ?? "" })
        }
    }

    // MARK: - Messages

    private func reply(_ status: Int, _ body: String = "", _ headers: [String: String] = [:]) -> Reply {
        let nonce = UUID().uuidString
        state.withLock { _ = $0.nonces.insert(nonce) }
        var all: [(name: String, value: String)] = [("replay-nonce", nonce)]
        for (name, value) in headers { all.append((name, value)) }
        return (status, all, Array(body.utf8))
    }

    /// - Returns: the refusal of a message that is not signed as it has to be.
    private func check(_ message: Message, _ header: Header, _ url: String) -> Reply? {
        let isFresh = state.withLock { state in
            state.badNonces -= 1
            return state.nonces.remove(header.nonce) != nil && state.badNonces != 0
        }
        guard isFresh else { return reply(400, #"{"type":"urn:ietf:params:acme:error:badNonce","detail":"old"}"#) }
        if let jwk = header.jwk {
            let point = Data([4]) + Self.data(jwk.x) + Self.data(jwk.y)
            let text = #"{"crv":"P-256","kty":"EC","x":"\#(jwk.x)","y":"\#(jwk.y)"}"#
            state.withLock { state in
                state.account = try? P256PublicKey(point: Array(point))
                state.thumbprint = Self.text(Data(SHA256.hash(text)))
            }
        }
        let signed = Array("\(message.protected).\(message.payload)".utf8)
        guard header.url == url, let account = state.withLock({ $0.account }),
            account.isValid(webSignature: Array(Self.data(message.signature)), of: signed)
        else { return reply(401, #"{"type":"urn:ietf:params:acme:error:malformed","detail":"not signed"}"#) }
        return nil
    }

    private func order(_ number: Int) -> String {
        state.withLock { state in
            let names = state.orders[number]
            let status =
                state.issued[number] != nil
                ? "valid" : names.allSatisfy(state.proven.contains) ? "ready" : "pending"
            let links = names.map { "\"\(Self.place)/name/\(number)/\($0)\"" }.joined(separator: ",")
            return
                #"{"status":"\#(status)","authorizations":[\#(links)],"finalize":"\#(Self.place)/finalize/\#(number)","certificate":"\#(Self.place)/certificate/\#(number)"}"#
        }
    }

    private func authorization(_ name: String) -> String {
        let (isProven, isRefused) = state.withLock { ($0.proven.contains(name), $0.refused.contains(name)) }
        let status = isProven ? "valid" : isRefused ? "invalid" : "pending"
        let error = isRefused ? #","error":{"type":"x","detail":"\#(name) says something else"}"# : ""
        return
            #"{"status":"\#(status)","identifier":{"type":"dns","value":"\#(name)"},"challenges":[{"type":"dns-01","url":"x","token":"x"},{"type":"http-01","url":"\#(Self.place)/challenge/0/\#(name)","token":"\#(Self.token(name))"\#(error)}]}"#
    }

    private static func token(_ name: String) -> String { "token-\(name.replacing(".", with: "_"))" }

    // MARK: - Certificates

    private struct BadSigningRequest: Error {}

    private func issue(_ number: Int, _ request: [UInt8]) throws {
        let (key, names) = try Self.read(request)
        let (ownKey, now) = (try P256PrivateKey(), now())
        let end = now + 90 * 86_400
        let issuer = try CertificateDraft(.authority, named: "a fake authority", from: now, to: end).selfSigned(
            with: ownKey)
        let certificate = try CertificateDraft(.server, named: "a site", for: names, from: now, to: end)
            .issued(for: key, by: issuer, with: CertificateKey(ownKey))
        state.withLock { $0.issued[number] = certificate.pem }
    }

    /// The key and the hosts of a signing request (RFC 2986), which that key must have signed.
    private static func read(_ request: [UInt8]) throws -> (P256PublicKey, [AlternativeName]) {
        /// The value at a path of positions.
        func part(_ path: Int...) throws -> DERValue {
            let found = path.reduce(DERValue(request)) { $0?.parts.dropFirst($1).first }
            guard let found else { throw BadSigningRequest() }
            return found
        }
        let key = try P256PublicKey(der: part(0, 2).encoded)
        guard try key.isValid(Array(part(2).content.dropFirst()), of: part(0).encoded) else {
            throw BadSigningRequest()
        }
        // The names are in the first extension of the first attribute.
        let names = try part(0, 3, 0, 1, 0, 0, 1, 0).parts
        return (key, names.map { .host(String(decoding: $0.content, as: UTF8.self)) })
    }

    private static func data(_ text: String) -> Data {
        let padding = String(repeating: "=", count: (4 - text.utf8.count % 4) % 4)
        return Data(base64Encoded: text.replacing("-", with: "+").replacing("_", with: "/") + padding) ?? Data()
    }

    private static func text(_ bytes: Data) -> String {
        bytes.base64EncodedString().replacing("+", with: "-").replacing("/", with: "_").replacing("=", with: "")
    }
}
