import ByteCoding
import Raft
import TupleSpace

/// Delivers events to the clients of this server that wait for them: reads that found nothing, and subscribers.
extension Replica {
    /// Delivers the events of an applied entry to the clients that wait for them.
    mutating func notify() {
        let last = machine.lastPosition
        let news = machine.takeNews()
        guard last > subscriptions.dispatched else { return }
        guard reads.watches.areConcerned(by: news) || subscriptions.areConcerned(by: news) else {
            return subscriptions.dispatched = last
        }
        var dispatch = EventDispatch(
            position: subscriptions.dispatched, work: settings.listenerWorkPerPass, budgets: [:])
        swap(&dispatch.budgets, &reads.listenerBudgets)
        let isPresent = dispatch.run(&reads.watches, &subscriptions, in: machine)
        swap(&dispatch.budgets, &reads.listenerBudgets)
        guard isPresent else { return restartListeners() }
        subscriptions.dispatched = last
        for (token, reader) in dispatch.fallenBehind {
            reads.backlog.waiting.append(token, of: reader)
            noteCostly(reader)
        }
        for answer in dispatch.replies {
            // Its query may still be in a lane.
            reads.forget(answer.token)
            // The reader's budget has limited these replies, so none needs to be refused.
            if sendOrDefer(answer) != nil { send(answer) }
        }
        for (token, batch) in dispatch.batches.sorted(by: { $0.key < $1.key }) where !endIfRefused(token) {
            tell(token, batch.events.bytes)
        }
    }

    /// Handles that the state was replaced by a later one. Subscribers read its ring, and waiting reads search it.
    mutating func restartListeners() {
        for (token, reader) in subscriptions.restart(at: machine.lastPosition) {
            reads.backlog.waiting.append(token, of: reader)
        }
        reads.backlog.removeAll { [subscriptions] in subscriptions[$0] == nil }
        for watch in reads.watches.all {
            var read = watch.read
            if watch.deadline < Watches.never { read.timeout = .milliseconds(watch.deadline.since(now) / 1_000_000) }
            reads.forget(read.token)
            serve(read)
        }
    }

    // MARK: - Subscriptions

    /// Subscribes to the events of a space after `position` (nil: from now on), until `forget` or `endedSubscriptions`.
    public mutating func subscribe(
        _ token: RequestToken, space: String, template: Template?, after position: Position?,
        as credential: Credential = .anonymous
    ) {
        let (filter, reader) = (EventFilter(space: space, template: template), machine.reader(credential))
        let refusal = subscriptions.held.refusal(
            ofBytes: filter.byteCount, for: reader,
            limit: (settings.maximumSubscriptions - floor.subscriptions.count, settings.maximumListenerBytes),
            "subscriptions")
        if let refusal {
            noteCostly(reader)
            return effects.endedSubscriptions.append((token, refusal))
        }
        guard !lacksState else { return effects.endedSubscriptions.append((token, .lacksState)) }
        guard hasReachedFloor else {
            return floor.subscriptions.append(
                .init(
                    token: token, space: space, template: template, position: position, credential: credential,
                    deadline: now.advanced(byMilliseconds: settings.answerTimeoutMilliseconds)))
        }
        if position.map(isReached) ?? true, let failure = machine.refusal(toRead: space, as: credential) {
            return effects.endedSubscriptions.append((token, failure))
        }
        let start = position ?? machine.lastPosition
        subscriptions.insert(
            token,
            .init(
                filter: filter, space: space, credential: credential, reader: reader,
                position: start, isCatchingUp: position != nil,
                toldAt: now))
        note(unreached: start, token)
        // The first batch tells the client the position at which the subscription begins.
        if position == nil { tell(token, []) } else { reads.backlog.waiting.append(token, of: reader) }
    }

    /// Sends the present position to idle subscribers.
    mutating func beatSubscriptions() {
        guard !subscriptions.isEmpty, snapshots.installing == nil else { return }
        let heartbeat = settings.subscriptionHeartbeatMilliseconds * 1_000_000
        guard now.since(subscriptions.lookedAt) >= heartbeat / 16 else { return }
        subscriptions.lookedAt = now
        let isCutOff = isCutOff
        for token in subscriptions.tokens {
            guard let subscription = subscriptions[token] else { continue }
            guard now.since(subscription.toldAt) >= heartbeat, !endIfRefused(token) else { continue }
            if isCutOff, !token.isLocal { end(token, .cutOff) } else { tell(token, []) }
        }
    }

    mutating func end(_ token: RequestToken, _ failure: Failure) {
        subscriptions.end(token)
        unreached.forget(token)
        effects.endedSubscriptions.append((token, failure))
    }

    /// Ends a subscription if its client may no longer read the space.
    mutating func endIfRefused(_ token: RequestToken) -> Bool {
        guard let subscription = subscriptions[token], isReached(subscription.position),
            let failure = machine.refusal(toRead: subscription.space, as: subscription.credential)
        else { return false }
        end(token, failure)
        return true
    }

    /// Whether this server has applied a position. Before that, it may have older policies than the server that accepted the subscriber.
    private func isReached(_ position: Position) -> Bool { position.index <= machine.appliedIndex }

    /// - Parameter events: encoded, one after another.
    mutating func tell(_ token: RequestToken, _ events: [UInt8]) {
        guard let subscription = subscriptions[token] else { return }
        subscriptions.told(token, at: now)
        effects.events.append(
            .init(token: token, reader: subscription.reader, events: events, position: subscriptions.seen(subscription))
        )
    }
}
