import OutgoingHTTP
import Synchronization
import TupleJSON
import WebBasics

/// Sends requests to the provider, and follows no redirects. Tests replace it.
package struct OpenIDTransport: Sendable {
    package struct Request: Sendable {
        package let method: String
        package let address: String
        package let headers: [String: String]
        package let body: String
        /// The provider's private certificate authority in PEM, or empty.
        package let authority: String
        package let timeout: Duration
    }

    package typealias Reply = (status: Int, body: [UInt8])
    package typealias Send = @Sendable (Request) async throws(OpenIDFailure) -> Reply

    static let timeout = Duration.seconds(10)
    static let replyBytes = 256 << 10
    static let addressBytes = 500

    private let send: Send

    package init(send: @escaping Send) { self.send = send }

    /// Reaches any host, because only operators name a provider. It uses `OutgoingProxy.ofProcess`, which must be set before the first request.
    package init() {
        let latest = Mutex<(authority: String, http: OutgoingHTTP)?>(nil)
        send = { request throws(OpenIDFailure) in
            // Sign-ins share one client, so that its limit on connections applies to all of them.
            let http = latest.withLock { latest in
                if let latest, latest.authority == request.authority { return latest.http }
                let http = OutgoingHTTP.trusting(request.authority)
                latest = (request.authority, http)
                return http
            }
            return try await Self.send(request, by: http)
        }
    }

    private static func send(_ request: Request, by http: OutgoingHTTP) async throws(OpenIDFailure) -> Reply {
        let outgoing = OutgoingRequest(
            request.method, try url(request.address, of: "the request"), headers: request.headers.map { ($0, $1) },
            body: Array(request.body.utf8))
        do {
            let reply = try await http.send(outgoing, within: request.timeout, replyBytes: replyBytes)
            return (reply.status, reply.body)
        } catch {
            let problem = "the request for \(request.address) failed: \(error)"
            switch error.kind {
            case .untrusted:
                throw OpenIDFailure(
                    .certificate, "\(problem). If the provider has a private authority, supply that one's certificate")
            case .refused: throw OpenIDFailure(.invalidResponse, problem)
            case .unknownName, .unanswered:
                throw OpenIDFailure(.unreachable, "\(problem). Check that this server can reach the provider")
            }
        }
    }

    /// Refuses an address at which secrets would travel without encryption.
    /// - Parameter place: names the address in a failure.
    @discardableResult
    static func url(_ address: String, of place: String, limit: Int = OutgoingURL.byteLimit) throws(OpenIDFailure)
        -> OutgoingURL
    {
        guard address.utf8.count <= limit, address.utf8.allSatisfy({ (0x21...0x7e).contains($0) }),
            let url = OutgoingURL(address),
            url.isSecure || url.host == "localhost" || IPAddress(url.host)?.isLoopback == true
        else {
            throw OpenIDFailure(
                .invalidResponse,
                "\(place) has the address \(OpenIDFailure.quote(address)). It must begin with https:// (or http:// "
                    + "for a loopback host), and have at most \(limit) printable ASCII characters")
        }
        return url
    }

    /// Sends a GET, or a POST if there is a form.
    func reply(
        from address: String, authority: String, authorization: String? = nil, form: String? = nil,
        within timeout: Duration = timeout
    ) async throws(OpenIDFailure) -> Reply {
        try Self.url(address, of: "the provider")
        var headers = ["Accept": "application/json"]
        headers["Authorization"] = authorization
        if form != nil { headers["Content-Type"] = "application/x-www-form-urlencoded" }
        return try await send(
            Request(
                method: form == nil ? "GET" : "POST", address: address, headers: headers, body: form ?? "",
                authority: authority, timeout: timeout))
    }

    /// The JSON object of a successful reply.
    /// - Parameter place: names the endpoint in a failure.
    static func object(in reply: Reply, from place: String) throws(OpenIDFailure) -> JSON {
        let answer = "\(place) answers with status \(reply.status)"
        switch reply.status {
        case 200:
            if let object = JSON(object: reply.body) { return object }
            throw OpenIDFailure(
                .invalidResponse,
                "\(place) does not answer with a JSON object. Check the address, and turn off signed responses")
        case 300..<400:
            throw OpenIDFailure(.invalidResponse, "\(answer). Redirects are not followed: use the final address")
        case 408, 429, 500...: throw OpenIDFailure(.unreachable, "\(answer). Try later, or read the provider's log")
        default: throw OpenIDFailure(.invalidResponse, "\(answer). Check the address, and read the provider's log")
        }
    }
}
