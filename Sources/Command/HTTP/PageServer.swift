import Foundation
import OutgoingHTTP

/// The HTTP server that a command talks to. Each request uses its own connection, and no proxy.
struct PageServer: Sendable {
    /// The longest that a request may take. Imports and exports of large archives need hours.
    static let longestTime = Duration.seconds(86_400)
    /// The limit for a response that is kept in memory.
    private static let responseBytes = 1 << 30

    /// The server's address, such as `http://127.0.0.1:7480`.
    let address: String
    private let url: OutgoingURL
    private let http: OutgoingHTTP

    var isSecure: Bool { url.isSecure }

    init(_ address: String) throws(CLIError) {
        guard let origin = Self.origin(of: address), let url = OutgoingURL(origin) else {
            throw CLIError(
                .wrongUsage, "\"\(address)\" is not the address of a page, such as https://starling.example")
        }
        self.address = origin
        self.url = url
        var limits = OutgoingHTTP.Limits()
        limits.inAll = Self.longestTime
        limits.silence = Self.longestTime
        limits.replyBytes = Self.responseBytes
        http = .direct(limits: limits, agent: "starling \(Version.number)")
    }

    /// The scheme, the host and the port, even if that is the usual one.
    private static func origin(of address: String) -> String? {
        guard let parts = URLComponents(string: address), let scheme = parts.scheme,
            let host = parts.encodedHost?.trimmingCharacters(in: ["[", "]", "."])
        else { return nil }
        return "\(scheme)://\(host.contains(":") ? "[\(host)]" : host):\(parts.port ?? (scheme == "https" ? 443 : 80))"
    }

    /// - Parameters:
    ///   - method: nil means POST if there is a body, and otherwise GET.
    ///   - body: a JSON text.
    ///   - token: sent as a bearer token, unless it is empty.
    func send(
        _ path: String, _ method: String? = nil, body: String? = nil, token: String = "",
        within time: Duration = .seconds(30), streams: OutgoingStreams = OutgoingStreams()
    ) async throws(CLIError) -> OutgoingReply {
        var request = OutgoingRequest(
            method ?? (body == nil ? "GET" : "POST"), url.with(target: path),
            headers: [("Connection", "close"), ("Content-Type", "application/json")],
            body: Array((body ?? "").utf8))
        if !token.isEmpty { request.headers.append(("Authorization", "Bearer \(token)")) }
        do {
            return try await http.send(request, streams: streams, within: time)
        } catch {
            throw CLIError(.unavailable, describe(error))
        }
    }

    private func describe(_ failure: OutgoingFailure) -> String {
        guard let transfer = failure.transfer else {
            return "\(address) \(failure.kind == .refused ? "cannot be used" : "did not answer"): \(failure)"
        }
        switch transfer.stage {
        case .connection, .tunnel: return "\(address) cannot be reached: \(transfer.reason)"
        case .handshake, .certificate: return "\(address) cannot be used: \(transfer.reason)"
        case .response, .size: return "\(address) did not answer: \(transfer.reason)"
        }
    }
}
