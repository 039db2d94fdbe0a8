extension OutgoingHTTP {
    /// Sends a GET request, and follows redirects. Each address is checked like the first one.
    /// - Parameters:
    ///   - redirects: the maximum number of redirects.
    ///   - timeout: the time for all requests together.
    ///   - replyBytes: as in `Limits`, for each reply.
    ///   - headers: makes the headers for an address. So a signature can fit each address, and another host gets no secret.
    ///   - isAllowed: whether an address may be asked, besides the rules that hold for all requests.
    /// - Returns: the first reply that is no redirect, and the address that sent it.
    public func get(
        _ url: OutgoingURL, redirects: Int = 3, within timeout: Duration? = nil, replyBytes: Int? = nil,
        headers: @Sendable (OutgoingURL) -> [(name: String, value: String)] = { _ in [] },
        if isAllowed: @Sendable (OutgoingURL) -> Bool = { _ in true }
    ) async throws(OutgoingFailure) -> (reply: OutgoingReply, url: OutgoingURL) {
        let end = ContinuousClock.now + (timeout ?? limits.inAll)
        var url = url
        for _ in 0...redirects {
            guard isAllowed(url) else { throw OutgoingFailure(.refused, "requests to \(url.host) are not allowed") }
            let request = OutgoingRequest("GET", url, headers: headers(url))
            let reply = try await send(request, within: max(.zero, end - .now), replyBytes: replyBytes)
            guard [301, 302, 303, 307, 308].contains(reply.status), let location = reply.header("Location") else {
                return (reply, url)
            }
            guard let next = url.address(of: location) else {
                throw OutgoingFailure(.refused, "\(url.host) redirects to an invalid address")
            }
            url = next
        }
        throw OutgoingFailure(.refused, "\(url.host) redirects too many times")
    }
}
