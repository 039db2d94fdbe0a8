import Federation
import HTTPServer
import HTTPMessages
import Microblog
import Timeouts
import TupleJSON
import TupleSpace
import WebBasics

/// Receives activities from other instances.
extension FederationHTTP {
    /// Both inboxes accept the same activities: an activity says by itself whom it concerns.
    func addInboxes(to routes: inout Routes) {
        for path in ["/inbox", "/users/:user/inbox"] {
            routes.on(.post, path, by: .readers) { [self] in try await receive($0) }
        }
    }

    private func receive(_ context: RequestContext) async throws -> Response {
        let site: SiteAddress
        switch await state() {
        case .on(let address): site = address
        case .off, .ending: return try await receiveWhileOff(context)
        case .paused: throw Self.later
        }
        let (network, host) = (context.origin.network, context.signingHost)
        do {
            try limits.check(.refusedActivity, of: network)
            return try await receive(context, from: host, at: site)
        } catch let error as APIError {
            if let reason = RefusalReason(error) { refusals.note(host, reason) }
            // An instance that is told to retry later has done nothing wrong. But strangers who name unreachable hosts
            // would cause fetches for ever.
            let isRefused = (400..<500).contains(error.status.code) && error.status != .tooManyRequests
            if isRefused || error == Self.silence && !microblog.federation.isLinked(host: host) {
                try limits.count(.refusedActivity, of: network)
            }
            throw error
        }
    }

    /// Applies only what ends something, so that it has not returned when federation is turned on again.
    private func receiveWhileOff(_ context: RequestContext) async throws -> Response {
        let notFound = APIError(.notFound, "not-found", "this site does not federate")
        guard let site = microblog.federation.ownAddress, let key = SignedRequest(context).signature?.keyID,
            microblog.federation.person(keyID: key) != nil
        else { throw notFound }
        try limits.check(.refusedActivity, of: context.origin.network)
        var request = InboxRequest(
            SignedRequest(context, body: try await context.body(upTo: FederationLimits.documentBytes)), at: site,
            date: context.request.headers[.date].flatMap(Timestamp.seconds(http:)),
            now: microblog.clock.now.milliseconds)
        guard case .apply(let activity) = request.beginWhileOff(microblog.federation) else {
            try limits.count(.refusedActivity, of: context.origin.network)
            throw notFound
        }
        try limits.count(.activity, of: activity.person.host)
        guard case .done = await received.apply(activity) else { throw Self.later }
        return try Self.reply(202)
    }

    /// - Parameter host: the instance that signed the request, as the request says.
    private func receive(_ context: RequestContext, from host: String, at site: SiteAddress) async throws -> Response {
        let request = SignedRequest(
            context, body: try await context.body(upTo: FederationLimits.documentBytes))
        // Fetch nothing for an instance that has sent too much.
        try checkLimits(of: host, request)
        let date = context.request.headers[.date].flatMap(Timestamp.seconds(http:))
        var inboxRequest = InboxRequest(request, at: site, date: date, now: microblog.clock.now.milliseconds)
        var step = inboxRequest.begin(microblog.federation)
        if inboxRequest.isUncertain {
            // The follow or post that the activity refers to may have been written at another server a moment ago.
            let reached = await microblog.log.attempt(to: "apply an incoming activity") {
                try await microblog.view.catchUp(.linearizable)
            }
            guard reached != nil, microblog.view.isServing else { throw Self.later }
            step = inboxRequest.begin(microblog.federation)
        }
        if let (digest, person) = inboxRequest.unappliedDigest {
            try limits.count(.activity, of: person.host)
            await finder.synchronize(digest, of: person, at: site)
        }
        guard case .fetch = step else { return try await Self.reply(finish(step, at: site).get()) }
        guard checked.enter(host, bytes: request.body.count) else { throw Self.later }
        // The check continues after the response. So if a thousand actors of a slow instance follow a user at once, all
        // of them get through at their first or second attempt.
        let work = Task { [inboxRequest, step] in
            defer { self.checked.leave(host, bytes: request.body.count) }
            let (checked, next) = await check(inboxRequest, step, at: site, asksThirdInstances: false)
            guard case .fetch(let fetch) = next else { return await finish(next, at: site) }
            return await finish(checked, asking: fetch, from: host, bytes: request.body.count, at: site)
        }
        // The sender repeats an activity that cannot be checked in time.
        guard let result = await work.value(within: .milliseconds(FederationLimits.timeout)) else {
            throw Self.silence
        }
        return try Self.reply(result.get())
    }

    /// - Throws: 429 if the sending instance has sent too much.
    private func checkLimits(of host: String, _ request: SignedRequest) throws(APIError) {
        guard !host.isEmpty else { return }
        if !microblog.federation.isLinked(host: host) {
            do throws(APIError) { try limits.check(.strangeActivity, of: host) } catch {
                // These types may be exempt: see `limit(of:)`.
                let type = Documents.parse(request.body)?["type"]?.string
                guard ["Follow", "Delete", "Undo", "Flag", "Update", "Accept", "Reject"].contains(type) else {
                    throw error
                }
            }
        }
        try limits.check(.activity, of: host)
    }

    /// How long a check may take in all.
    private static let longestCheck = Duration.seconds(60)

    /// Fetches what the check of an activity needs.
    /// - Parameter step: the first fetch.
    func check(
        _ inboxRequest: InboxRequest, _ step: InboxRequest.Step, at site: SiteAddress, asksThirdInstances: Bool
    ) async -> (request: InboxRequest, step: InboxRequest.Step) {
        await withTimeout(Self.longestCheck) { [self] in
            var (inboxRequest, step) = (inboxRequest, step)
            while case .fetch(let fetch) = step, asksThirdInstances || !inboxRequest.isOfThirdInstance(fetch) {
                let isFresh = inboxRequest.needsFreshCopy
                step = inboxRequest.resume(await client.get(fetch, at: site, isFresh: isFresh), microblog.federation)
            }
            // Otherwise, each forged request in this person's name would cause another fetch.
            if let signer = inboxRequest.refreshed {
                await microblog.log.attempt(to: "store a remote user") {
                    try await microblog.federation.remember(signer)
                }
            }
            return (inboxRequest, step)
        } ?? (inboxRequest, .answer(503))
    }

    /// - Returns: the status of the response.
    func finish(_ step: InboxRequest.Step, at site: SiteAddress) async -> Result<Int, APIError> {
        switch step {
        case .answer(let status): return .success(status)
        case .fetch: return .failure(Self.later)
        case .apply(let activity):
            let host = activity.person.host
            do throws(APIError) { try limits.count(limit(of: activity), of: host) } catch { return .failure(error) }
            await microblog.outbox.hear(from: host)
            if let digest = activity.followers { await finder.synchronize(digest, of: activity.person, at: site) }
            guard case .done = await received.apply(activity) else { return .failure(Self.later) }
            // A relay repeats an activity for which the queue has no room.
            return await finder.complete(activity, at: site) ? .success(202) : .failure(Self.later)
        }
    }

    /// Instances without a follow to or from a local user could otherwise fill the cluster with their posts. Follows
    /// are exempt, because many actors of one instance may follow at once. So is the clean-up after a spam wave.
    private func limit(of activity: VerifiedActivity) -> RequestLimits.Kind {
        switch activity.kind {
        case .follow, .delete, .deleteAccount, .undo, .undoByID, .report, .changeProfile, .response, .relay: .activity
        case .refusedFollow, .post, .edit, .like, .vote, .request, .pin, .boost, .boostNote, .accept, .reject, .move,
            .block:
            microblog.federation.isLinked(host: activity.person.host) ? .activity : .strangeActivity
        }
    }

    static let later = APIError(
        .serviceUnavailable, "busy", "this server cannot take the activity now", headers: [.retryAfter: "60"])
    static let silence = APIError(
        .serviceUnavailable, "silence", "this server could not fetch your key in time", headers: [.retryAfter: "60"])

    /// - Throws: the error that tells the other instance of a refusal.
    static func reply(_ status: Int) throws -> Response {
        switch status {
        case 200..<300: return Response(status: HTTPStatus(rawValue: status) ?? .accepted)
        case 401: throw APIError(.unauthorized, "signature", "the signature is missing, unknown, wrong or too old")
        case 403: throw APIError(.forbidden, "not-allowed", "this site does not accept that from you")
        case 503: throw silence
        default:
            throw APIError(
                HTTPStatus(rawValue: status) ?? .badRequest, "malformed", "this site does not support this activity")
        }
    }
}

extension RefusalReason {
    /// - Returns: nil if the error is no refusal. For example, there is no leader.
    init?(_ error: APIError) {
        switch error.status {
        case .unauthorized: self = .signature
        case .forbidden: self = .blocked
        case .tooManyRequests: self = .flood
        case .badRequest, .contentTooLarge: self = .malformed
        default:
            guard error == FederationHTTP.silence else { return nil }
            self = .silence
        }
    }
}

extension RequestContext {
    /// The instance that signed the request, as the request says; empty if it does not say.
    var signingHost: String {
        SignedRequest(self).signature.map { RemotePerson.host(of: $0.keyID) } ?? ""
    }
}

extension SignedRequest {
    /// The request with all headers as they were received.
    init(_ context: RequestContext, body: [UInt8] = []) {
        let head = context.request.head
        // `Host` is not among the other fields here.
        let headers = (head.authority.map { [(name: "Host", value: $0)] } ?? [])
        self.init(
            head.method.rawValue, head.path,
            headers: headers + head.headerFields.map { ($0.name.rawName, $0.value) }, body: body)
    }
}
