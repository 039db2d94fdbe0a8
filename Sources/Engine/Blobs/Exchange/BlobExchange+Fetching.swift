import Raft

/// Fetches missing blobs from one server after another.
extension BlobExchange {
    struct Fetch: Sendable {
        /// The local requests that wait for the blob.
        var requests: [UInt64] = []
        /// The servers that offered the blob, with the numbers of their offers. They are told when it is stored.
        var offers: [NodeID: UInt64] = [:]
        /// The server that is asked now.
        var source: NodeID?
        /// The servers that do not have the blob, or did not answer.
        var asked: Set<NodeID> = []
        /// The servers among them that said that they do not have it.
        var lacking: Set<NodeID> = []
        var transfer = BlobTransfer()
        /// The bytes that were here when the last round through all servers ended.
        var receivedBefore: UInt64 = 0

        var isUrgent: Bool { !requests.isEmpty || !offers.isEmpty }

        /// Leaves a server, so that the next one is asked.
        mutating func leave(_ server: NodeID) {
            asked.insert(server)
            if source == server { leaveSource(unlessIn: []) }
        }

        mutating func leaveSource(unlessIn servers: [NodeID]) {
            guard let source, !servers.contains(source) else { return }
            self.source = nil
            transfer.interrupt()
        }
    }

    /// The maximum number of active fetches. The others wait for their turn.
    private static let fetchesAtOnce = 32
    /// The maximum number of active fetches for which nobody waits.
    private static let quietFetches = 2
    /// The number of fetches from which on requests for other blobs are refused.
    private static let waitingFetches = 10_000

    /// Gets a blob that is not here from another server. `conclude` tells whether it is here then.
    public mutating func find(_ id: BlobID, for request: UInt64) {
        guard members.isOpen else { return effects.append(.conclude(request: request, .success(false))) }
        guard fetches[id] != nil || fetchOrder.count < Self.waitingFetches else {
            return effects.append(.conclude(request: request, .failure(.tooManyFetches)))
        }
        beginFetch(id) { $0.requests.append(request) }
    }

    mutating func fetch(_ id: BlobID, offeredBy server: NodeID, _ number: UInt64) {
        guard fetches[id] != nil || fetchOrder.count < Self.waitingFetches else { return }
        beginFetch(id) { fetch in
            fetch.offers[server] = number
            // The server has the blob now, whatever it said before.
            fetch.asked.remove(server)
            fetch.lacking.remove(server)
        }
    }

    private mutating func beginFetch(_ id: BlobID, _ change: (inout Fetch) -> Void) {
        var fetch = fetches[id] ?? Fetch()
        let wasUrgent = fetch.isUrgent
        change(&fetch)
        if fetches.updateValue(fetch, forKey: id) != nil {
            guard fetch.isUrgent, !wasUrgent else { return }
            fetchOrder.removeAll { $0 == id }
        }
        let index = fetch.isUrgent ? fetchOrder.firstIndex { !(fetches[$0]?.isUrgent ?? false) } : nil
        fetchOrder.insert(id, at: index ?? fetchOrder.endIndex)
    }

    @discardableResult
    mutating func endFetch(_ id: BlobID) -> Fetch? {
        guard let fetch = fetches.removeValue(forKey: id) else { return nil }
        fetchOrder.removeAll { $0 == id }
        return fetch
    }

    // MARK: - Asking

    /// Requests as many bytes as may be on their way. Call this when all effects have been performed; it may add new ones.
    public mutating func flush() {
        guard members.isOpen, !fetches.isEmpty || missing.count > 0 else { return }
        beginQuietFetches()
        let active = fetchOrder.prefix(Self.fetchesAtOnce)
        var inFlight: [NodeID: UInt64] = [:]
        for id in active {
            if let fetch = fetches[id], let source = fetch.source {
                inFlight[source, default: 0] += fetch.transfer.inFlight
            }
        }
        for id in active {
            guard let fetch = fetches[id], fetch.isUrgent || now >= restUntil else { continue }
            guard let source = fetch.source ?? nextSource(of: id, fetch) ?? nextRound(of: id) else {
                giveUp(id, fetch)
                continue
            }
            fetches[id]?.source = source
            let line = lines[source] ?? BlobLine()
            while inFlight[source, default: 0] + line.pieceBytes <= line.window,
                let piece = fetches[id]?.transfer.takeNext(upTo: line.pieceBytes, at: now)
            {
                inFlight[source, default: 0] += piece.count
                effects.append(.send(BlobMessage(id, .want(offset: piece.offset, count: piece.count)), to: source))
            }
        }
    }

    private mutating func beginQuietFetches() {
        guard now >= restUntil else { return }
        var count = fetchOrder.reversed().prefix { !(fetches[$0]?.isUrgent ?? false) }.count
        while count < Self.quietFetches, let id = missing.takeNext(at: now) {
            guard fetches[id] == nil else { continue }
            beginFetch(id) { _ in }
            count += 1
        }
    }

    /// The next server to ask: one that offered the blob, or else any, in an order that differs for each blob. Servers that did not answer lately
    /// come last.
    private func nextSource(of id: BlobID, _ fetch: Fetch) -> NodeID? {
        let left = members.others.filter { !fetch.asked.contains($0) }
        if let offerer = left.first(where: { fetch.offers[$0] != nil }) { return offerer }
        let answering = left.filter { !silent.contains($0) }
        let choice = answering.isEmpty ? left : answering
        return choice.isEmpty ? nil : choice[id.spread % choice.count]
    }

    /// Begins another round if the last one brought new bytes. A server that did not answer in time may still send the rest.
    private mutating func nextRound(of id: BlobID) -> NodeID? {
        guard var fetch = fetches[id], fetch.transfer.received > fetch.receivedBefore else { return nil }
        fetch.receivedBefore = fetch.transfer.received
        fetch.asked = []
        fetches[id] = fetch
        return nextSource(of: id, fetch)
    }

    /// Ends a fetch, because no server that answers has the blob.
    private mutating func giveUp(_ id: BlobID, _ fetch: Fetch) {
        endFetch(id)
        effects.append(.discard(id))
        let unanswered = members.others.filter { !fetch.lacking.contains($0) }
        missing.postpone(
            id, until: now.advanced(byMilliseconds: settings.missingMilliseconds),
            because: unanswered.isEmpty ? .nowhere : unanswered.allSatisfy(isDown) ? .outOfReach : .timeout)
        for request in fetch.requests { effects.append(.conclude(request: request, .success(false))) }
    }

    mutating func reviewFetches() {
        for id in fetchOrder.prefix(Self.fetchesAtOnce) {
            guard let source = fetches[id]?.source else { continue }
            let milliseconds = (lines[source] ?? BlobLine()).timeout(atLeast: settings.answerMilliseconds)
            switch fetches[id]?.transfer.verdict(at: now, milliseconds: milliseconds) {
            case .waits, nil: continue
            case .asksAgain: lines[source, default: BlobLine()].fellSilent()
            case .isOver:
                // Keep the small window: the pieces may only be slow, and a new start would add to them.
                lines[source, default: BlobLine()].fellSilent()
                silent.insert(source)
                fetches[id]?.leave(source)
            }
        }
    }

    // MARK: - Receiving

    mutating func take(
        _ id: BlobID, _ offset: UInt64, _ total: UInt64, _ bytes: [UInt8], from sender: NodeID
    ) {
        guard var transfer = fetches[id]?.transfer else { return }
        let isFirst = !transfer.hasBegun
        let piece = BlobTransfer.Piece(offset: offset, count: UInt64(bytes.count))
        let receipt = transfer.receive(piece, of: total, from: sender, at: now)
        fetches[id]?.transfer = transfer
        switch receipt {
        case .known: return
        case .other: beginAnew(id, transfer.senders.union([sender]))
        case .new(let milliseconds):
            lines[sender, default: BlobLine()].heard(after: milliseconds)
            effects.append(.write(id, offset: offset, bytes, isFirst: isFirst))
            if transfer.isComplete { effects.append(.finish(id)) }
        }
    }

    /// Begins a blob anew, because wrong bytes have arrived. If several servers sent them, nobody knows whose part is wrong, so all check their
    /// files.
    mutating func beginAnew(_ id: BlobID, _ senders: Set<NodeID>) {
        for sender in senders.sorted() { effects.append(.send(BlobMessage(id, .mismatch), to: sender)) }
        if senders.count == 1 { senders.forEach { fetches[id]?.leave($0) } }
        fetches[id]?.source = nil
        fetches[id]?.transfer = BlobTransfer()
        fetches[id]?.receivedBefore = 0
    }

    /// Notes that a blob that is arriving cannot be written here.
    public mutating func failed(_ id: BlobID, _ failure: BlobFailure) {
        guard let fetch = endFetch(id) else { return }
        effects.append(.discard(id))
        let later = now.advanced(byMilliseconds: settings.missingMilliseconds)
        missing.postpone(id, until: later, because: .ownDisk)
        // There is no room for the other blobs either. Each would come over the network to be thrown away.
        if failure.kind == .diskFull { missing.pause(until: later) }
        for offerer in fetch.offers.keys.sorted() {
            effects.append(.send(BlobMessage(id, .absent), to: offerer))
        }
        for request in fetch.requests { effects.append(.conclude(request: request, .failure(failure))) }
    }

    /// Postpones fetches for which nobody waits.
    public mutating func rest(until time: MonotonicTime) { restUntil = time }
}

extension BlobFailure {
    static let noRoomHere = BlobFailure(.diskFull, "The disk of this server is full.")
    static let tooManyFetches = BlobFailure(
        .unavailable, "This server is already fetching too many files. Try again later.")
}
