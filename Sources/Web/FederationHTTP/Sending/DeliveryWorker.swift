import Federation
import HTTPServer
import Microblog
import OutgoingHTTP
import TupleSpace
import WebBasics

enum DeliveryLimits {
    /// Requests to inboxes at the same time. A quarter is reserved for instances that responded quickly last time.
    static let requests = 512
    /// Requests to the inboxes of one instance at the same time. Only follow activities are sent concurrently.
    static let connections = 8
    /// The tasks that may be in flight at the same time. There are more than requests, because slow tasks let others
    /// begin.
    static let tasks = 2_000
    /// How often a document is tried that this server cannot make now, for example because the cluster has no leader.
    static let documentTries = 5
    /// How long a request may still take when this server stops.
    static let grace = Duration.seconds(3)
    /// The maximum number of unknown actors that are resolved for one post. Other mentions stay plain names.
    static let mentions = 20
}

/// Does the tasks of a `DeliveryScheduler`: delivers activities, and fetches actors again.
struct DeliveryWorker: Sendable {
    let microblog: Microblog
    let site: SiteAddress
    let http: OutgoingHTTP
    let client: FederationClient
    let turns: HostTurns
    let documents: OutboxDocuments
    let refusals: Refusals

    private var federation: FederationService { microblog.federation }

    func run(_ task: DeliveryScheduler.DeliveryTask) async -> DeliveryScheduler.Outcome {
        switch task {
        case .deliver(let entry, let host): await deliver(entry, to: host)
        case .refresh(let entry, let host): await refresh(microblog.outbox.addressees(of: entry, at: host))
        }
    }

    // MARK: - Sending

    private func deliver(_ entry: OutboxEntry, to host: String) async -> DeliveryScheduler.Outcome {
        let signed: (document: [UInt8], signer: RequestSigner)?
        // The other instance is not the cause, so its later activities need not wait.
        do { signed = try await prepare(entry) } catch { return .answered(status: 500) }
        let people = microblog.outbox.addressees(of: entry, at: host)
        let inboxes = Set(people.map { $0.sharedInbox ?? $0.inbox }).compactMap { OutgoingURL(written: $0) }
            .filter { !federation.isBlocked(host: $0.host) }
        guard let (document, signer) = signed, !inboxes.isEmpty else { return .nothing }
        let followers = followerDigest(for: entry, to: host)
        return await withTaskGroup(of: DeliveryScheduler.Outcome.self) { group in
            for inbox in inboxes { group.addTask { await send(document, to: inbox, signer, followers) } }
            let outcome = await group.reduce(.nothing) { $0.severity > $1.severity ? $0 : $1 }
            if outcome.isRefusal { refusals.note(host, .rejected) }
            if outcome.isRefusal || outcome.lacksInbox {
                await microblog.outbox.noteUndelivered(entry, to: host)
            } else if case .answered(200..<300, _) = outcome {
                await microblog.outbox.noteDelivered(entry, to: host)
            }
            return outcome
        }
    }

    /// The other instance decides by its own list who reads a followers-only post. So such a post says what that list must be.
    private func followerDigest(for entry: OutboxEntry, to host: String) -> FollowerDigest? {
        guard [.post, .edit].contains(entry.action), microblog.outbox.reachesRemoteFollowers(entry.object)
        else {
            return nil
        }
        return FollowerDigest(
            of: entry.person, followers: federation.followers(of: AccountName(entry.person), at: host), at: site)
    }

    /// Tries again for some seconds if this server cannot read its data, or has no key yet.
    /// - Returns: nil if there is nothing to send.
    private func prepare(_ entry: OutboxEntry) async throws -> (document: [UInt8], signer: RequestSigner)? {
        var tries = 1
        while true {
            do {
                guard let document = try await documents.document(of: entry) else { return nil }
                if let signer = try await RequestSigner(microblog, entry.sender(at: site)) {
                    return (document, signer)
                }
            } catch  where tries == DeliveryLimits.documentTries { throw error } catch {}
            guard tries < DeliveryLimits.documentTries else { throw APIError.busy("this site has no key yet") }
            tries += 1
            // A new leader or the key is there within seconds, and no event tells when.
            try await Task.sleep(for: .seconds(1))
        }
    }

    private func send(_ document: [UInt8], to inbox: OutgoingURL, _ signer: RequestSigner, _ followers: FollowerDigest?)
        async
        -> DeliveryScheduler.Outcome
    {
        await turns.run(inbox.host) { () -> (result: DeliveryScheduler.Outcome, hasAnswered: Bool?) in
            let headers = [
                (name: "Content-Type", value: Documents.mediaType), ("Accept", Documents.mediaType),
                ("User-Agent", site.agent),
            ]
            let request = OutgoingRequest(
                "POST", inbox, headers: headers + signer.headers("POST", inbox, body: document, followers: followers),
                body: document)
            let reply: OutgoingReply
            do throws(OutgoingFailure) {
                reply = try await http.send(request)
            } catch {
                // The admins' page lists instances that are down. A broken proxy would look like all of them.
                if OutgoingProxy.ofProcess != nil { microblog.log.record(error, failingTo: "deliver an activity") }
                return (.silence, false)
            }
            let pause = Timestamp.pause(retryAfter: reply.header("Retry-After"), now: microblog.clock.now.seconds)
            return (.answered(status: reply.status, pause: UInt64(pause / .milliseconds(1))), true)
        } ?? .silence
    }

    // MARK: - People

    /// Fetches actors again, because an inbox has moved or an actor is gone.
    private func refresh(_ people: [RemotePerson]) async -> DeliveryScheduler.Outcome {
        var outcome = DeliveryScheduler.Outcome.refreshed
        for person in people {
            let found = await client.find(
                ActorResolver(refreshing: person, now: microblog.clock.now.milliseconds), at: site)
            if found.isSilent { outcome = .silence }
            do {
                // Some instances respond with 404 for a while. That does not mean that the actor is gone.
                if let person = found.person {
                    try await federation.remember(person)
                } else if found.isGone {
                    try await federation.forget(person.id)
                }
            } catch let failure as Failure where [.busy, .noLeader, .outcomeUnknown].contains(failure.code) {
                // Try again later. Otherwise the activity would go to the old inbox once more, and then be dropped.
                outcome = .silence
            } catch {}
        }
        return outcome
    }
}

extension DeliveryScheduler.Outcome {
    /// Whether the instance refuses the activity. Other errors say that it is busy, or that an inbox has moved.
    fileprivate var isRefusal: Bool {
        switch self {
        case .answered(404, _), .answered(408, _), .answered(410, _), .answered(429, _): false
        case .answered(400..<500, _): true
        default: false
        }
    }

    /// Whether the inbox has moved or is gone.
    fileprivate var lacksInbox: Bool {
        switch self {
        case .answered(300..<400, _), .answered(404, _), .answered(410, _): true
        default: false
        }
    }

    /// If an instance has several inboxes, the worst response counts.
    fileprivate var severity: Int {
        switch self {
        case .nothing, .refreshed: 0
        case .answered(200..<300, _): 1
        case .answered where lacksInbox: 3
        case .answered(401, _), .answered(408, _), .answered(429, _), .answered(500..., _): 4
        case .answered: 2
        case .silence: 5
        }
    }
}
