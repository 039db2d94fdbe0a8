import ByteCoding
import TupleSpace

/// The listeners that read older events from the ring: subscribers that resume, and those that `EventDispatch` has left behind. Each is in one of the
/// queues, or with the lane `events`. The queues may also have listeners that have gone.
struct Backlog: Sendable {
    /// The price of finding a listener's place in the ring, and of returning it to its index.
    fileprivate static let pagePrice = 5_000

    var waiting = Turns<RequestToken>()
    /// Listeners whose next event is too costly for the replica's thread.
    fileprivate var costly = Turns<RequestToken>()
    fileprivate var isLaneBusy = false
    /// Whether the last pass has ended before all had their turn.
    fileprivate(set) var isCutShort = false

    mutating func removeAll(where isRemoved: (RequestToken) -> Bool) {
        waiting.removeAll(where: isRemoved)
        costly.removeAll(where: isRemoved)
    }
}

extension Replica {
    /// Gives listeners that are behind their next page, as far as the work of one pass allows.
    mutating func continueBacklog() {
        reads.backlog.isCutShort = false
        let count = reads.backlog.waiting.count + reads.backlog.costly.count
        guard count > 0, snapshots.installing == nil else { return }
        if count > 2 * (subscriptions.count + reads.watches.count) {
            reads.backlog.removeAll { [subscriptions, watches = reads.watches] in
                subscriptions[$0] == nil && watches[$0] == nil
            }
        }
        var pass = ReadBudget(settings.readWorkPerPass)
        var unfinished: [(RequestToken, Requester)] = []
        while pass.left > 0, let token = reads.backlog.waiting.next() {
            guard let (scan, reader, bytes) = nextScan(token) else { continue }
            var budget = ReadBudget(settings.workPerAnswer)
            let page = scan.page(of: machine, within: &budget)
            pass.charge(budget.used + Backlog.pagePrice + bytes)
            if let page, !page.isLast, page.position == scan.start {
                reads.backlog.costly.append(token, of: reader)
            } else if deliver(page, after: scan.start, to: token) {
                unfinished.append((token, reader))
            }
        }
        reads.backlog.isCutShort = !reads.backlog.waiting.isEmpty
        for (token, reader) in unfinished { reads.backlog.waiting.append(token, of: reader) }
        beginCostlyScan()
    }

    private mutating func beginCostlyScan() {
        while !reads.backlog.isLaneBusy, let token = reads.backlog.costly.next() {
            guard let (scan, reader, _) = nextScan(token) else { continue }
            noteCostly(reader)
            reads.backlog.isLaneBusy = true
            effects.longReads.append(
                LongReadsToAnswer(.scan(scan, token), in: .events, from: machine.pictureWithEvents(), settings))
        }
    }

    /// Handles a page from the lane `events`.
    mutating func scanned(_ page: EventScan.Page?, after start: Position, for token: RequestToken) {
        reads.backlog.isLaneBusy = false
        guard let (scan, reader, _) = nextScan(token), scan.start == start else { return }
        var page = page
        // There may be newer events than the picture has.
        page?.isLast = false
        if deliver(page, after: start, to: token) { reads.backlog.waiting.append(token, of: reader) }
    }

    /// - Returns: nil if the listener has gone. It is ended here if it may no longer read the space.
    private mutating func nextScan(_ token: RequestToken) -> (EventScan, Requester, templateBytes: Int)? {
        if let watch = reads.watches[token], let start = watch.behindAt {
            let credential = watch.read.credential
            if let failure = machine.refusal(toRead: watch.filter.spaceName, as: credential) {
                reads.forget(token)
                effects.reply(.failed(failure), to: token)
                return nil
            }
            let scan = EventScan(watch.filter, as: credential, after: start, for: .firstTuple)
            return (scan, watch.read.reader, watch.filter.byteCount)
        }
        guard !endIfRefused(token), let one = subscriptions[token] else { return nil }
        let scan = EventScan(
            one.filter, as: one.credential, after: one.position, for: .events(atMost: settings.eventsPerDelivery))
        return (scan, one.reader, one.filter.byteCount)
    }

    /// - Returns: whether the listener is still behind.
    private mutating func deliver(_ page: EventScan.Page?, after start: Position, to token: RequestToken) -> Bool {
        if let read = reads.watches[token]?.read { return deliver(page, toWatch: token, of: read.reader) }
        guard let page else {
            end(token, positionGone(start))
            return false
        }
        subscriptions.advance(token, to: page.position, isCatchingUp: !page.isLast)
        if page.position > start { tell(token, page.bytes.bytes) }
        return !page.isLast
    }

    private mutating func deliver(_ page: EventScan.Page?, toWatch token: RequestToken, of reader: Requester) -> Bool {
        if let page, page.bytes.bytes.isEmpty {
            reads.watches.setBehind(token, at: page.isLast ? nil : page.position)
            return !page.isLast
        }
        reads.forget(token)
        if let page {
            send(.init(token: token, reader: reader, reply: page.bytes.bytes))
        } else {
            effects.reply(.failed(.watchIsBehind), to: token)
        }
        return false
    }
}

extension Failure {
    static let watchIsBehind = Failure(
        .busy,
        "this server could not compare your waiting reads with all new tuples in time; try again, with fewer reads or simpler templates"
    )
}
