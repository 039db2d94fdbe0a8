import TupleSpace
import Timeouts
import Federation
import HTTPServer
import Microblog

/// Activities about a post on another instance than the sender's. If that instance is slow or down, the sender still
/// gets 202, because senders pause all their deliveries after a few failures. Our servers retry instead.
extension FederationHTTP {
    /// How long a sender waits for a third instance.
    private static let thirdInstanceTimeout = Duration.seconds(3)
    /// The retries that this server begins each time that it looks for them.
    private static let retriesAtOnce = 50

    /// - Returns: the status of the response.
    func finish(_ request: InboxRequest, asking fetch: Fetch, from host: String, bytes: Int, at site: SiteAddress) async
        -> Result<Int, APIError>
    {
        guard let activity = request.deferred, deferred.enter(host, bytes: bytes) else { return .failure(Self.later) }
        let first = Task {
            defer { deferred.leave(host, bytes: bytes) }
            return await attempt(request, .fetch(fetch), at: site)
        }
        if let result = await first.value(within: Self.thirdInstanceTimeout), result != .success(503) { return result }
        guard await finder.postpone(activity) else { return .failure(Self.later) }
        Task { if await first.value == .success(202) { await microblog.inbox.forget(activity) } }
        return .success(202)
    }

    /// Retries the activities that any server has deferred, until the task is cancelled.
    func retryDeferredActivities() async {
        await withDiscardingTaskGroup { group in
            // No event tells when a third instance is back.
            while (try? await Task.sleep(for: times.look)) != nil {
                guard case .on(let site) = await state(), microblog.view.isServing else { continue }
                await microblog.log.attempt(to: "retry incoming activities") {
                    for activity in try await microblog.inbox.deferredActivities().filter(isDue).prefix(
                        Self.retriesAtOnce)
                    {
                        guard try await microblog.inbox.beginRetry(of: activity) else { continue }
                        group.addTask { await self.retry(activity, at: site) }
                    }
                }
            }
        }
    }

    /// The last pause repeats if a server stopped during the last retry.
    private func isDue(_ activity: DeferredActivity) -> Bool {
        let pause = times.thirdInstance.prefix(activity.retries + 1).last ?? .zero
        return .milliseconds(activity.tried) + pause <= .milliseconds(microblog.clock.now.milliseconds)
    }

    private func retry(_ activity: DeferredActivity, at site: SiteAddress) async {
        let isDone: Bool
        if activity.isRelayed {
            isDone = await finder.store(relayed: activity.object, at: site)
        } else {
            let (request, step) = InboxRequest.retry(
                activity, at: site, now: microblog.clock.now.milliseconds, microblog.federation)
            isDone = await attempt(request, step, at: site) == .success(202)
        }
        guard isDone || activity.retries + 1 >= times.thirdInstance.count, !Task.isCancelled else { return }
        if !isDone { refusals.note(RemotePerson.host(of: activity.object), .silence) }
        await microblog.inbox.forget(activity)
    }

    private func attempt(_ request: InboxRequest, _ step: InboxRequest.Step, at site: SiteAddress) async -> Result<
        Int, APIError
    > {
        let start = microblog.clock.now.milliseconds
        let last = await check(request, step, at: site, asksThirdInstances: true).step
        let result = await finish(last, at: site)
        guard result == .success(202), case .apply(let activity) = last else { return result }
        switch activity.kind {
        // The edit of a post that is still unknown here arrives as that post.
        case .edit(let note), .post(let note, _):
            if let recheck = DeferredActivity(rechecking: note, now: start) { _ = await finder.postpone(recheck) }
        default: break
        }
        return result
    }
}
