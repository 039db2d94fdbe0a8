import Federation
import HTTPServer
import Microblog
import OutgoingHTTP
import Synchronization
import TupleSpace

enum DeliveryLimits {
    /// Requests to inboxes at the same time. A quarter is reserved for instances that responded quickly last time.
    static let requests = 512
    /// Requests to the inboxes of one instance at the same time.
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
    let keys: KeyAnnouncer

    private var federation: FederationService { microblog.federation }

    /// - Parameter receipts: those of earlier attempts.
    func run(_ task: DeliveryScheduler.DeliveryTask, _ receipts: Set<InboxReceipt>, reportingTo events: DeliveryEvents)
        async
    {
        switch task {
        case .deliver(let entry, let host):
            let outcome = await deliver(entry, to: host, receipts, events)
            events.add(outcome.map { .finished(task, $0) } ?? .interrupted)
        case .refresh(let entry, let host):
            let people = microblog.outbox.addressees(of: entry, at: host)
            let remaining = Set(attempt(for: people, receipts).remaining)
            let lacking = (people.required + people.substitutes).filter { remaining.contains($0.deliveryInbox) }
            events.add(.finished(task, await refresh(lacking)))
        }
    }

    // MARK: - Sending

    private func attempt(for people: Addressees, _ receipts: Set<InboxReceipt>) -> InboxAttempt {
        func inboxes(of people: [RemotePerson]) -> [String] {
            people.map(\.deliveryInbox).filter { inbox in
                OutgoingURL(written: inbox).map { !federation.isBlocked(host: $0.host) } ?? false
            }
        }
        // An attempt ends after several failures. In a fixed order, broken inboxes would hide the others for ever.
        let substitutes = inboxes(of: people.substitutes)
        return InboxAttempt(
            inboxes: inboxes(of: people.required).shuffled(),
            substitutes: Array(substitutes.prefix(1)) + substitutes.dropFirst().shuffled(), receipts: receipts)
    }

    /// - Returns: nil if the round ended before all inboxes had their turn.
    private func deliver(_ entry: OutboxEntry, to host: String, _ receipts: Set<InboxReceipt>, _ events: DeliveryEvents)
        async -> DeliveryOutcome?
    {
        let signed: (document: [UInt8], signer: RequestSigner)?
        // The other instance is not the cause, so its later activities need not wait.
        do { signed = try await prepare(entry) } catch { return .answered(status: 500) }
        guard let (document, signer) = signed else { return .nothing }
        let attempt = attempt(for: microblog.outbox.addressees(of: entry, at: host), receipts)
        let inboxes = InboxClient(microblog: microblog, site: site, http: http, turns: turns)
        let followers = followerDigest(for: entry, to: host)
        let outcome = await run(attempt, of: .deliver(entry, to: host), events) { inbox in
            await keys.deliver(by: signer, to: inbox, of: host, at: site) {
                await inboxes.send(document, to: inbox, $0, followers)
            }
        }
        guard let outcome else { return nil }
        if outcome.isRefusal { refusals.note(host, .rejected) }
        if outcome.isRefusal || outcome.lacksInbox {
            await microblog.outbox.noteUndelivered(entry, to: host)
        } else if outcome.isAcceptance {
            await microblog.outbox.noteDelivered(entry, to: host)
        }
        return outcome
    }

    private func run(
        _ attempt: InboxAttempt, of task: DeliveryScheduler.DeliveryTask, _ events: DeliveryEvents,
        send: @escaping @Sendable (OutgoingURL) async -> DeliveryOutcome
    ) async -> DeliveryOutcome? {
        await withTaskGroup(of: (String, DeliveryOutcome).self) { group in
            var (attempt, isInterrupted) = (attempt, false)
            while true {
                while !isInterrupted, let inbox = attempt.next() {
                    isInterrupted = events.isEnding.load(ordering: .relaxed) || Task.isCancelled
                    if isInterrupted { break }
                    group.addTask {
                        guard let url = OutgoingURL(written: inbox) else { return (inbox, .nothing) }
                        return (inbox, await send(url))
                    }
                }
                guard let (inbox, response) = await group.next() else { return isInterrupted ? nil : attempt.outcome }
                if let receipt = attempt.finish(inbox, response) { events.add(.reached(task, receipt)) }
            }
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
                // The signer comes first, so that a new key never signs a profile that contains the old one.
                let signer = try await RequestSigner(microblog, entry.sender(at: site))
                guard let document = try await documents.document(of: entry) else { return nil }
                if let signer { return (document, signer) }
            } catch  where tries == DeliveryLimits.documentTries { throw error } catch {}
            guard tries < DeliveryLimits.documentTries else { throw APIError.busy("this site has no key yet") }
            tries += 1
            // A new leader or the key is there within seconds, and no event tells when.
            try await Task.sleep(for: .seconds(1))
        }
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
