import Raft
import TupleSpace

/// Delivers events to the clients of this server that wait for them: reads that found nothing, and subscribers.
extension Replica {
    /// An event that a client of this server waits for.
    private struct Wanted {
        var event: Event
        var watchers: [RequestToken]
        var subscribers: [RequestToken]
    }

    /// Delivers the events of an applied entry to the clients that wait for them.
    mutating func notify() {
        let last = machine.lastPosition
        let news = machine.takeNews()
        guard last > subscriptions.dispatched else { return }
        guard reads.watches.areConcerned(by: news) || subscriptions.areConcerned(by: news) else {
            return subscriptions.dispatched = last
        }
        guard let wanted = wantedEvents() else { return subscriptions.restart(at: last) }
        subscriptions.dispatched = last
        for item in wanted where !item.watchers.isEmpty { wake(item.watchers, by: item.event) }
        deliver(wanted)
    }

    /// The new events that somebody waits for; nil if the ring no longer has them all. Nearly always there are none. Other events are not decoded.
    private func wantedEvents() -> [Wanted]? {
        var wanted: [Wanted] = []
        let isPresent = machine.forEachEvent(after: subscriptions.dispatched) { view in
            let watchers = reads.watches.matches(view)
            // Leave out subscribers that have seen the event at another server. After a restart, this may apply to very many events.
            let subscribers = subscriptions.matches(view).filter { subscriptions.isNews(view.position, for: $0) }
            if !watchers.isEmpty || !subscribers.isEmpty, let event = view.event {
                wanted.append(Wanted(event: event, watchers: watchers, subscribers: subscribers))
            }
            return true
        }
        return isPresent ? wanted : nil
    }

    private mutating func wake(_ watchers: [RequestToken], by event: Event) {
        var (allowed, refused): ([RequestToken], [(token: RequestToken, failure: Failure)]) = ([], [])
        for token in watchers {
            guard let watch = reads.watches[token] else { continue }
            if let failure = machine.refusal(toRead: watch.space, as: watch.credential) {
                refused.append((token, failure))
            } else if machine.mayRead(event.tuple.tuple, in: watch.space, as: watch.credential) {
                allowed.append(token)
            }
        }
        let reply = Reply.found(event.tuple, position: event.position)
        for token in reads.watches.take(allowed) {
            if hasRoomForReplies {
                effects.reply(reply, to: token)
            } else {
                reads.deferred.append(.reply(token, reply))
            }
        }
        for (token, failure) in refused where reads.watches.forget(token) { effects.reply(.failed(failure), to: token) }
    }

    // MARK: - Subscriptions

    /// Subscribes to the events of a space after `position` (nil: from now on), until `forget` or `endedSubscriptions`.
    public mutating func subscribe(
        _ token: RequestToken, space: String, template: Template?, after position: Position?,
        as credential: Credential = .anonymous
    ) {
        let limit = settings.maximumSubscriptions
        guard subscriptions.count + floor.subscriptions.count < limit else {
            effects.endedSubscriptions.append(
                (token, Failure(.busy, "\(limit) subscriptions are open at this server, which is its limit")))
            return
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
                filter: EventFilter(space: space, template: template), space: space, credential: credential,
                position: start, isCatchingUp: position != nil,
                toldAt: now))
        note(unreached: start, token)
        // The first batch tells the client the position at which the subscription begins.
        if position == nil { tell(token, []) }
    }

    /// Sends one batch to each subscriber, ascending by token.
    private mutating func deliver(_ wanted: [Wanted]) {
        var batches: [RequestToken: [Event]] = [:]
        for item in wanted {
            for token in item.subscribers { batches[token, default: []].append(item.event) }
        }
        for (token, events) in batches.sorted(by: { $0.key < $1.key }) where !endIfRefused(token) {
            tell(token, visible(events, to: token))
        }
    }

    /// Sends the next page to subscribers that read older events from the ring, and the present position to idle ones.
    mutating func continueSubscriptions() {
        guard !subscriptions.isEmpty, snapshots.installing == nil else { return }
        beatSubscriptions()
        guard subscriptions.areCatchingUp else { return }
        for token in subscriptions.tokensCatchingUp {
            guard !endIfRefused(token), var subscription = subscriptions[token] else { continue }
            let start = subscription.position
            guard let events = readPage(&subscription) else {
                end(token, positionGone(start))
                continue
            }
            subscriptions[token] = subscription
            if subscription.position > start { tell(token, events) }
        }
    }

    /// Reads a page of the ring. Returns nil if the ring no longer reaches back that far.
    private func readPage(_ subscription: inout Subscriptions.Subscription) -> [Event]? {
        var (seen, last) = (0, subscription.position)
        var events: [Event] = []
        let isPresent = machine.forEachEvent(after: subscription.position) { view in
            seen += 1
            last = view.position
            if subscription.filter.matches(view), let event = view.event,
                machine.mayRead(event.tuple.tuple, in: event.space, as: subscription.credential)
            {
                events.append(event)
            }
            return seen < settings.eventsPerDelivery
        }
        subscription.position = last
        subscription.isCatchingUp = seen == settings.eventsPerDelivery
        return isPresent ? events : nil
    }

    private mutating func beatSubscriptions() {
        let heartbeat = settings.subscriptionHeartbeatMilliseconds * 1_000_000
        guard now.since(subscriptions.lookedAt) >= heartbeat / 16 else { return }
        subscriptions.lookedAt = now
        let isCutOff = isCutOff
        for token in subscriptions.tokens {
            guard let subscription = subscriptions[token], !subscription.isCatchingUp else { continue }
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
    private mutating func endIfRefused(_ token: RequestToken) -> Bool {
        guard let subscription = subscriptions[token], isReached(subscription.position),
            let failure = machine.refusal(toRead: subscription.space, as: subscription.credential)
        else { return false }
        end(token, failure)
        return true
    }

    /// Whether this server has applied a position. Before that, it may have older policies than the server that accepted the subscriber.
    private func isReached(_ position: Position) -> Bool { position.index <= machine.appliedIndex }

    private func visible(_ events: [Event], to token: RequestToken) -> [Event] {
        guard let subscription = subscriptions[token] else { return [] }
        let credential = subscription.credential
        if machine.mayReadAll(of: subscription.space, as: credential) { return events }
        return events.filter { machine.mayRead($0.tuple.tuple, in: $0.space, as: credential) }
    }

    private mutating func tell(_ token: RequestToken, _ events: [Event]) {
        guard let subscription = subscriptions[token] else { return }
        subscriptions[token]?.toldAt = now
        let position = subscriptions.seen(subscription)
        effects.events.append(.init(token: token, batch: EventBatch(events: events, position: position)))
    }
}
