import Federation
import Microblog
import OutgoingHTTP
import StarlingCollections
import Synchronization
import Timeouts
import TupleSpace

/// Sees to it that an instance learns an actor's new key before it gets anything else from that actor.
final class KeyAnnouncer: Sendable {
    /// One actor's key at one instance.
    struct Subject: Hashable, Sendable {
        var key: TupleID
        var actor: TupleID
        var host: String
    }

    private struct State {
        /// When each announcement was accepted or refused. A forgotten one only costs another request.
        var made = ByteCache<Subject, (response: KeyUpdate.Response, time: ContinuousClock.Instant)>(limit: 2 << 20)
        var running: [Subject: Task<KeyUpdate.Response, Never>] = [:]
    }

    private let microblog: Microblog
    private let http: OutgoingHTTP
    private let turns: HostTurns
    /// The time that an instance gets to store a key.
    private let pause: Duration
    private let state = Mutex(State())

    init(microblog: Microblog, http: OutgoingHTTP, turns: HostTurns, pause: Duration) {
        self.microblog = microblog
        self.http = http
        self.turns = turns
        self.pause = pause
    }

    /// Delivers an activity with a key that the instance accepts, and announces the new key first if that is due.
    /// - Parameter host: the host in the ids of the instance's actors.
    func deliver(
        by signer: RequestSigner, to inbox: OutgoingURL, of host: String, at site: SiteAddress,
        _ send: (RequestSigner) async -> DeliveryOutcome
    ) async -> DeliveryOutcome {
        guard !signer.ring.former.isEmpty else { return await send(signer) }
        let response = await microblog.log.attempt(to: "announce the new key") {
            try await announceIfDue(by: signer, to: inbox, of: host, at: site)
        }
        if case .unavailable(let outcome)? = response { return outcome }
        return await signer.withAcceptedKey(
            of: host, at: site, status: { if case .answered(let status, _) = $0 { status } else { nil } }, send)
    }

    private func announceIfDue(by signer: RequestSigner, to inbox: OutgoingURL, of host: String, at site: SiteAddress)
        async throws -> KeyUpdate.Response
    {
        let (handovers, key) = (microblog.keyHandovers, signer.ring.id)
        // A deleted actor has no document to send, and a newer one never had another key.
        guard let actor = handovers.actor(signer.actor, at: site), actor < key else { return .accepted }
        let subject = Subject(key: key, actor: actor, host: host)
        if state.withLock({ $0.made.value(for: subject) }) == nil {
            let record = try await handovers.record(of: host, key: key)
            guard record?.isConfirmed(actor) != true, let update = try await update(by: actor, signer.ring, at: site)
            else { return .accepted }
            let response = await announce(update, subject, to: [inbox], isRetry: false)
            guard response == .accepted else { return response }
            if record?.state == .unreachable { try await handovers.tryNow(host) }
        }
        if case (.accepted, let time)? = state.withLock({ $0.made.value(for: subject) }), .now < time + pause {
            // Instances apply an activity after their response, and nothing tells when.
            try await Task.sleep(until: time + pause)
        }
        return .accepted
    }

    /// - Returns: nil if the actor's account was deleted.
    func update(by actor: TupleID, _ ring: KeyRing, at site: SiteAddress) async throws -> KeyUpdate? {
        let documents = SiteDocuments(microblog: microblog, site: site)
        let person: OutgoingPerson
        if actor == KeyHandover.instanceActor {
            person = try await documents.actor()
        } else {
            guard let account = microblog.keyHandovers.account(actor) else { return nil }
            person = try await documents.person(account)
        }
        return KeyUpdate(
            person: person, signer: RequestSigner(microblog, person.id(at: site), ring),
            client: InboxClient(microblog: microblog, site: site, http: http, turns: turns))
    }

    /// Callers at the same time share one announcement.
    /// - Parameter isRetry: whether to repeat an announcement that was refused. An accepted one is never repeated.
    func announce(_ update: KeyUpdate, _ subject: Subject, to inboxes: [OutgoingURL], isRetry: Bool) async
        -> KeyUpdate.Response
    {
        let task = state.withLock { state -> Task<KeyUpdate.Response, Never> in
            if let running = state.running[subject] { return running }
            if let made = state.made.value(for: subject), made.response == .accepted || !isRetry {
                return Task { made.response }
            }
            let task = Task {
                let response = await update.announce(to: inboxes)
                self.note(response, to: subject)
                return response
            }
            state.running[subject] = task
            return task
        }
        return await task.value(within: nil) ?? .unavailable(.silence)
    }

    /// Remembers what became of an announcement.
    func note(_ response: KeyUpdate.Response, to subject: Subject) {
        state.withLock { state in
            state.running[subject] = nil
            if case .unavailable = response { return }
            state.made.set((response, .now), for: subject, bytes: subject.host.utf8.count)
        }
    }
}
