import HTTPMessages

extension RequestContext {
    /// Whether a program on this machine sent the request itself. A proxy on this machine also connects from loopback, so any sign of one counts.
    package var isLocal: Bool {
        guard origin.isFromThisMachine, !HTTPField.Name.ofProxies.contains(where: request.headers.contains) else {
            return false
        }
        guard let called = origin.called else { return true }
        return HostNames.isUsual(called) || Authority(called)?.isLoopback == true
    }
}

extension HTTPField.Name {
    /// The names are valid, so this cannot fail.
    fileprivate static let ofProxies: [HTTPField.Name] = [
        .forwarded, .forwardedFor, .forwardedHost, .forwardedProtocol, HTTPField.Name("X-Real-IP")!,
        HTTPField.Name("Via")!,
    ]
}
