import Federation
import ServerLogging
import Microblog
import TupleSpace

/// Delivers activities to other instances. All servers watch the outbox, and one of them delivers for the whole
/// cluster.
extension FederationHTTP {
    /// How long a server watches another one that delivers, before it waits for the next activity.
    private static let timeout = Duration.seconds(60)
    /// The pause of a server that cannot reach any other instance.
    private static let cutOffPause = Duration.seconds(300)

    /// Delivers activities to other instances whenever it is this server's turn, until the task is cancelled.
    package func run() async {
        let mentions = MentionSearch(microblog: microblog, client: client, limits: limits)
        await withDiscardingTaskGroup { group in
            group.addTask { await mentions.run() }
            group.addTask { [media] in await media.run() }
            group.addTask { [self] in await PicturePrefetcher(microblog: microblog, loader: loader).run() }
            group.addTask { [refusals] in await refusals.run() }
            group.addTask { await self.retryDeferredActivities() }
            group.addTask { await self.watchAccountDomain() }
            group.addTask { await self.refreshBlocklists() }
            group.addTask { [self] in await KeySweep(microblog: microblog, announcer: keys, times: times).run() }
            var problem: FederationProblem?
            while !Task.isCancelled {
                // The state also depends on this server's address and on its index. No event tells when these change, so look again after a while.
                switch await microblog.federation.state() {
                case .on(let site), .ending(let site):
                    problem = nil
                    await microblog.outbox.waitForWork(lookingEvery: times.idle)
                    if !Task.isCancelled { await send(at: site, mentions) }
                case .paused(let reason):
                    if reason != problem, reason != .starting { report(reason) }
                    problem = reason
                    try? await Task.sleep(for: times.look)
                case .off: try? await Task.sleep(for: times.look)
                }
            }
            group.cancelAll()
        }
    }

    private func report(_ problem: FederationProblem) {
        logger.warning("this server does not federate: \(FederationAdmin.sentence(for: problem))")
    }

    /// Returns when a server has done the work.
    private func send(at site: SiteAddress, _ mentions: MentionSearch) async {
        let (outbox, claim) = (microblog.outbox, microblog.outbox.claimToSend)
        var isCutOff = false
        // The servers share out the work by the hour. So a server whose requests fail is not always the first.
        let servers = await turn(microblog.clock.now.since(.epoch).wholeHours)
        await claim.whenFree(after: servers, every: times.turn, within: Self.timeout) {
            do {
                guard try await outbox.hasWork(at: microblog.clock.now) else { return true }
                let now = ContinuousClock.now
                guard try await claim.take(for: DeliveryRound.lease) else { return false }
                isCutOff = await send(at: site, claim, since: now, mentions) == .unreachable
                return true
            } catch {
                microblog.log.record(error, failingTo: "start deliveries")
                return false
            }
        }
        guard isCutOff else { return }
        logger.warning(
            "this server cannot reach any remote instance, so another server delivers activities for the next minutes")
        try? await Task.sleep(for: Self.cutOffPause)
    }

    private func send(
        at site: SiteAddress, _ claim: Claim, since claimed: ContinuousClock.Instant, _ mentions: MentionSearch
    ) async -> DeliveryRound.End {
        let documents = OutboxDocuments(SiteDocuments(microblog: microblog, site: site))
        let runner = DeliveryWorker(
            microblog: microblog, site: site, http: inboxes, client: client, turns: deliveryTurns, documents: documents,
            refusals: refusals, keys: keys)
        var (claimed, pauses) = (claimed, BackOff())
        while true {
            let round = DeliveryRound(microblog, claim, since: claimed, runner, times: times) {
                mentions.look(for: $0, at: site)
            }
            let end = await round.run()
            guard end == .behind else { return end }
            // Each round reads the whole outbox, and a busy server may fall behind again at once.
            guard (try? await Task.sleep(for: pauses.next())) != nil else {
                await microblog.log.attempt(to: "release a claim") { try await claim.release() }
                return .stopped
            }
            claimed = .now
            guard
                await microblog.log.attempt(to: "renew a claim", { try await claim.renew(for: DeliveryRound.lease) })
                    == true
            else { return .lost }
        }
    }
}
