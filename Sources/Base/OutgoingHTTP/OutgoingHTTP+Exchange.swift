internal import CCurl

extension OutgoingHTTP {
    /// Runs an exchange within the limits for its whole time and for silence.
    func send(
        _ request: OutgoingRequest, _ limits: Limits, _ streams: OutgoingStreams
    ) async throws(OutgoingFailure) -> OutgoingReply {
        let host = request.url.host
        if let problem = request.problem { throw OutgoingFailure(.refused, "the request to \(host) has \(problem)") }
        let progress = RequestProgress(silence: limits.silence, inAll: limits.inAll)
        let first = await withTaskGroup(of: Result<OutgoingReply, OutgoingFailure>.self) { group in
            group.addTask {
                do throws(OutgoingFailure) {
                    return .success(try await self.exchange(request, limits, streams, progress))
                } catch {
                    return .failure(error)
                }
            }
            group.addTask { .failure(await Self.timeout(of: host, limits, progress)) }
            defer { group.cancelAll() }
            return await group.next()
        }
        if case .success(let reply)? = first { return reply }
        // A cancelled lookup finds no address, which says nothing about the name.
        guard case .failure(let failure)? = first, !Task.isCancelled else {
            throw OutgoingFailure(.cancelled, of: host)
        }
        throw failure
    }

    /// Returns when a time limit is reached, or when the task is cancelled.
    private static func timeout(of host: String, _ limits: Limits, _ progress: RequestProgress) async -> OutgoingFailure
    {
        guard let isSilent = try? await progress.isSilentAtEnd() else { return OutgoingFailure(.cancelled, of: host) }
        let seconds = Int(((isSilent ? limits.silence : limits.inAll) / .seconds(1)).rounded())
        return OutgoingFailure(
            .unanswered,
            isSilent
                ? "\(host) sent nothing for \(seconds) seconds" : "\(host) did not answer within \(seconds) seconds"
        )
    }

    private func exchange(
        _ request: OutgoingRequest, _ limits: Limits, _ streams: OutgoingStreams, _ progress: RequestProgress
    ) async throws(OutgoingFailure) -> OutgoingReply {
        let url = request.url
        let route = try await route(to: url)
        let trust = route.isSecure ? authorities.current : nil
        guard trust != nil || !route.isSecure else {
            throw OutgoingFailure(TransferFailure(startCode: starling_curl_no_memory), of: url.host)
        }
        let transfer = Transfer(request, by: route, trust: trust, limits: limits, streams: streams, progress: progress)
        // libcurl's own limit counts connections by address, so a slow host would block the other hosts at its address.
        let outcome = await turns.run(url.origin) { (await pool.run(transfer), nil) }
        switch outcome ?? .failure(.cancelled) {
        case .success(let reply): return reply
        case .failure(let failure) where failure.stage == .size:
            throw OutgoingFailure(.refused, "the response from \(url.host) has more than \(limits.replyBytes) bytes")
        case .failure(let failure):
            guard !transfer.head.isComplete else { throw OutgoingFailure(failure, of: url.host) }
            noteFailure(of: route, to: url)
            throw route.proxy?.server.failure(failure, reaching: url) ?? OutgoingFailure(failure, of: url.host)
        }
    }
}
