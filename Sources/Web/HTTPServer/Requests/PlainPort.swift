import HTTPMessages

/// Answers requests without encryption if the pages are at https. It redirects browsers there, and answers the challenges of certificate authorities.
package struct PlainPort: Sendable {
    /// The address of the pages. Nil at a port that has a certificate: there, the client only has to use `https://`.
    let address: PublicAddress?
    /// The routes at the encrypted port.
    let routes: Routes
    /// The response to the challenge with this token, or nil if there is none.
    let challenge: @Sendable (_ token: String) async throws -> String?

    package init(
        leadingTo address: PublicAddress?, _ routes: Routes,
        challenge: @escaping @Sendable (String) async throws -> String?
    ) {
        self.address = address
        self.routes = routes
        self.challenge = challenge
    }

    /// The path of challenges (RFC 8555, section 8.3).
    package static let challengePath = "/.well-known/acme-challenge/"
    /// Servers ask each other for this challenge, to learn whether an address leads to their site. The response is the cluster's id.
    package static let probeToken = "starling-site"

    package func respond(to request: Request, on connection: Connection) async throws -> Response {
        let path = request.uri.path
        if path.hasPrefix(Self.challengePath) { return await answer(String(path.dropFirst(Self.challengePath.count))) }
        let pages = address?.description ?? Self.encryptedAddress(request.head)
        // Do not redirect programs: they have already sent their credentials in plain text, and would drop them on the way.
        guard let base = pages, [.get, .head].contains(request.method),
            !routes.match(request.method, path).options.isForPrograms
        else { return Self.refusal(pages) }
        let target = request.uri.string
        return Response(
            status: .movedPermanently,
            headers: [.location: "\(base)\(target.hasPrefix("/") ? target : "/")", .cacheControl: "no-cache"])
    }

    /// The address that the client called, but with encryption. Nil if it named none, or if a proxy sends the request: the browser may use `https://`
    /// already, and would be redirected in a circle.
    private static func encryptedAddress(_ request: HTTPRequest) -> String? {
        let isForwarded = request.headerFields.contains {
            [.forwardedFor, .forwardedProtocol, .forwarded].contains($0.name)
        }
        guard !isForwarded, let called = request.authority, Authority(called) != nil else { return nil }
        return "https://\(called)"
    }

    /// - Parameter address: nil if it is unknown.
    static func refusal(_ address: String?) -> Response {
        let place = address.map { "ask at \($0)" } ?? "ask at an address with https://"
        return APIError(.forbidden, "https-only", "\(place), which encrypts what you send").response
    }

    private func answer(_ token: String) async -> Response {
        do {
            guard let answer = try await challenge(token) else {
                return .text("there is no such challenge\n", status: .notFound)
            }
            return .text(answer)
        } catch {
            return APIError.busy("the cluster does not answer now: \(error)").response
        }
    }
}
