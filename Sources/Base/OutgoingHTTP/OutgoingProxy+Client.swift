import AsyncHTTPClient

extension OutgoingProxy {
    var configuration: HTTPClient.Configuration.Proxy {
        .server(
            host: url.host, port: url.port,
            authorization: credentials.map { .basic(username: $0.user, password: $0.password) })
    }

    /// Explains why a request through this proxy got no response. The failure is temporary, so that deliveries wait until the proxy is repaired.
    func failure(_ error: any Error, reaching url: OutgoingURL) -> OutgoingFailure {
        let reason =
            switch error as? HTTPClientError {
            case .proxyAuthenticationRequired?: "it asks for a user name and password. Check the setting outgoing-proxy"
            case .invalidProxyResponse?: "it refused or failed to CONNECT to port \(url.port). Its log has the reason"
            default: "\(error)"
            }
        return OutgoingFailure(.unanswered, "\(url.host) cannot be reached through the proxy \(self): \(reason)")
    }
}
