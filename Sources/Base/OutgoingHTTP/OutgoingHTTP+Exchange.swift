internal import CCurl
import Synchronization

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

    /// The end of a transfer by one route.
    private struct Attempt {
        var outcome: Transfer.Outcome
        /// Whether the head of a response has arrived.
        var hasAnswered: Bool

        var hasConnected: Bool {
            if case .failure(let failure) = outcome { failure.stage != .connection } else { true }
        }
    }

    private func exchange(
        _ request: OutgoingRequest, _ limits: Limits, _ streams: OutgoingStreams, _ progress: RequestProgress
    ) async throws(OutgoingFailure) -> OutgoingReply {
        let url = request.url
        let routes = try await routes(to: url)
        // The routes differ only in their addresses.
        let route = routes[0]
        let trust = route.isSecure ? authorities.current : nil
        guard trust != nil || !route.isSecure else {
            throw OutgoingFailure(TransferFailure(startCode: starling_curl_no_memory), of: url.host)
        }
        // libcurl's own limit counts connections by address, so a slow host would block the other hosts at its address.
        let attempt = await turns.run(url.origin) { [pool] in
            let attempt = await race(routes, to: url) { route, entry in
                let transfer = Transfer(
                    request, by: route, entry: entry, trust: trust, limits: limits, streams: streams, progress: progress
                )
                return Attempt(outcome: await pool.run(transfer), hasAnswered: transfer.head.isComplete)
            }
            return (attempt, nil)
        }
        guard let attempt else { throw OutgoingFailure(.cancelled, of: url.host) }
        switch attempt.outcome {
        case .success(let reply): return reply
        case .failure(let failure) where failure.stage == .size:
            throw OutgoingFailure(.refused, "the response from \(url.host) has more than \(limits.replyBytes) bytes")
        case .failure(let failure):
            guard !attempt.hasAnswered else { throw OutgoingFailure(failure, of: url.host) }
            throw route.proxy?.server.failure(failure, reaching: url) ?? OutgoingFailure(failure, of: url.host)
        }
    }

    private func race(
        _ routes: [Route], to url: OutgoingURL,
        by transfer: @escaping @Sendable (Route, AddressRace.Entry) async -> Attempt
    ) async -> Attempt {
        // While this request waited for its turn, another may have found a dead address.
        let routes = routes.count == 1 ? routes : hosts.withLock { $0.use(url.origin)?.routes } ?? routes
        let (attempt, winner) = await AddressRace.run(
            routes, headStart: limits.headStart, preferring: \.hasConnected, attempt: transfer)
        if winner != routes[0] || !attempt.hasAnswered { note(winner, to: url, hasAnswered: attempt.hasAnswered) }
        return attempt
    }
}
