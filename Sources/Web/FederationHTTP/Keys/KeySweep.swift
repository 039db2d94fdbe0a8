import Federation
import Microblog
import OutgoingHTTP
import TupleSpace

/// Announces the new key of every local actor to every known instance, so that the old key stops working even for
/// actors who send nothing. One server does this at a time, and the next one continues from the `KeyHandover` records.
struct KeySweep: Sendable {
    /// The instances that get a batch at the same time. Deliveries keep most of `DeliveryLimits.requests`.
    private static let hostsAtOnce = 64
    private static let lease = Duration.milliseconds(FederationLimits.senderMilliseconds)

    let microblog: Microblog
    let announcer: KeyAnnouncer
    let times: FederationHTTP.Times

    private var handovers: KeyHandoverService { microblog.keyHandovers }

    /// Runs until the task is cancelled. Looking for work costs no message to another server.
    func run() async {
        var listedKey: TupleID?
        // No event tells that an instance's pause has ended.
        while (try? await Task.sleep(for: times.look)) != nil {
            await microblog.log.attempt(to: "announce the new key") {
                guard let site = await site(), let ring = try await microblog.federationKeys.refreshedRing(),
                    !ring.former.isEmpty
                else { return }
                let unlisted = listedKey == ring.id ? [] : try await handovers.unlistedHosts(key: ring.id)
                if unlisted.isEmpty {
                    listedKey = ring.id
                    guard try await !due(ring).isEmpty else { return }
                }
                let claim = handovers.claim
                guard try await claim.state() == .free, try await claim.take(for: Self.lease) else { return }
                await claim.extended(by: Self.lease) { await round(ring, isListed: unlisted.isEmpty, at: site) }
                // A server that stops must release the claim, too.
                try await Task { try await claim.release() }.value
            }
        }
    }

    /// - Returns: nil while this server must not announce anything.
    private func site() async -> SiteAddress? {
        guard case .on(let site) = await microblog.federation.state(), microblog.view.isServing else { return nil }
        return site
    }

    private func due(_ ring: KeyRing) async throws -> [KeyHandover] {
        let now = microblog.clock.now.milliseconds
        return try await handovers.unfinished(key: ring.id).filter { $0.nextTry <= now }
    }

    /// Gives one batch to each instance whose pause has ended.
    private func round(_ ring: KeyRing, isListed: Bool, at site: SiteAddress) async {
        let records = await microblog.log.attempt(to: "list the instances that need the new key") {
            () -> [KeyHandover] in
            try await microblog.view.catchUp(.linearizable)
            if !isListed { try await handovers.list(handovers.unlistedHosts(key: ring.id), key: ring.id) }
            return try await due(ring)
        }
        let actors = handovers.actors
        await withTaskGroup(of: Void.self) { group in
            for (number, record) in (records ?? []).enumerated() {
                if number >= Self.hostsAtOnce { await group.next() }
                guard !Task.isCancelled, microblog.federationKeys.currentID == ring.id, await self.site() != nil else {
                    return
                }
                group.addTask {
                    await microblog.log.attempt(to: "announce the new key") {
                        let result = try await send(record.batch(of: actors), to: record.host, ring, at: site)
                        try Task.checkCancellation()
                        try await handovers.change(record) {
                            $0.finish(result, of: actors, at: microblog.clock.now.milliseconds)
                        }
                    }
                }
            }
        }
    }

    private func send(_ actors: [TupleID], to host: String, _ ring: KeyRing, at site: SiteAddress) async throws
        -> KeyHandover.Result
    {
        guard !microblog.federation.isBlocked(host: host) else { return .init(obstacle: .blocked) }
        let inboxes = handovers.inboxes(at: host).compactMap { OutgoingURL(written: $0) }
        guard !inboxes.isEmpty else { return .init(obstacle: .unreachable) }
        let subjects = actors.map { KeyAnnouncer.Subject(key: ring.id, actor: $0, host: host) }
        var result = KeyHandover.Result()
        for subject in subjects {
            guard let update = try await announcer.update(by: subject.actor, ring, at: site) else { continue }
            let response = await announcer.announce(update, subject, to: inboxes, isRetry: true)
            if case .unavailable(let outcome) = response { return result.ended(by: outcome) }
        }
        // Instances apply an activity after their response, and nothing tells when.
        try await Task.sleep(for: times.newKey.confirmation)
        for subject in subjects {
            // The document is made again, because the profile may have changed. A deleted actor needs no key.
            let response = try await announcer.update(by: subject.actor, ring, at: site)?.confirm(at: inboxes)
            if case .unavailable(let outcome)? = response { return result.ended(by: outcome) }
            // Deliveries pause after this `Update`, too. Otherwise it could overwrite a newer profile.
            if let response { announcer.note(response, to: subject) }
            result.actors.append((subject.actor, response != .refused))
        }
        return result
    }
}

extension KeyHandover.Result {
    fileprivate func ended(by outcome: DeliveryOutcome) -> Self {
        var result = self
        result.obstacle = (.unreachable, 0)
        if case .answered(let status, let pause) = outcome {
            result.obstacle = (status == 429 ? .waiting : .unreachable, pause)
        }
        return result
    }
}
