import Blobs
import ByteCoding
import ClientProtocol
import ClusterStatus
import PeerTransport
import Raft
import Replica
import TupleSpace
import WriteAheadLog
import ZeroMQ

/// The thread that owns the replica core and all ZeroMQ sockets. Other threads talk to it through the inbox.
///
/// The core is pure, so this thread does its input and output, in passes. A pass tells the core the time, and gives it a bounded number of
/// messages from peers and from clients, and everything in the inbox. Then it flushes the core, and performs the effects. So all commands
/// that arrive in one pass can share a write and a message.
///
/// Slow work belongs to other threads: `storage` syncs the log, `snapshots` writes and reads snapshots, `longReads` searches, and `tupleFile`
/// moves tuples to disk. Their results come back through the inbox. Between passes, the thread sleeps until a socket is readable or the core's next deadline is due.
final class ReplicaThread<Files: FileSystem> {
    /// The maximum number of messages to take from one source before the others get their turn.
    private static var takenPerPass: Int { 2_048 }

    /// See `Server.toggleCut`.
    private var isCut = false

    private var replica: Replica
    private let transport: PeerTransport
    private let responder: FirstStartResponder?
    private let memberFile: [Member]
    private let endpoint: ClientListener
    private let localClient: LocalClient
    private let inbox: ReplicaInbox
    private let storage: StorageThread<Files>
    private let snapshots: SnapshotThread<Files>
    private let longReads: LongReadThreads
    private let tupleFile: TupleFileThreads
    private let blobs: ServerBlobs
    private let exportedBlobs: any BlobStore
    private let board: StatusBoard
    private let welcome: Welcome
    private let statusJSON: @Sendable () -> String
    private let onNotice: @Sendable (Notice) -> Void
    private let onEnd: @Sendable (ServerEnd) -> Void
    private let onFailure: @Sendable (String) -> Void

    private let poller = Poller()
    /// Whether the last pass left messages behind.
    private var peersMayHaveMore = false
    private var clientsMayHaveMore = false
    private var arrived: [ReplicaInbox.Message] = []
    /// Set once the server was asked to stop.
    private var stop: CleanStop?
    private var compactBefore: LogIndex?
    private var exports = SnapshotExports()
    private var hasMembers = false
    private var gatewaysServe: @Sendable () -> Bool = { true }
    private var needsMemberFile: Bool
    private var removedSince: MonotonicTime?
    private var hasToldRemoval = false
    private var keptAliveAt = MonotonicTime.zero
    private var askedAgainAt = MonotonicTime.zero
    private var publishedAt = MonotonicTime.zero
    /// The part of the status that other threads must see soon, as it was last published.
    private var published = UrgentStatus()
    /// Whether that part has changed since.
    private var boardIsBehind = false
    private var wasRepairing: Bool
    private var malformedMessages: UInt64 = 0
    private var applyLatency = Histogram()

    init(
        replica: consuming Replica, transport: PeerTransport, responder: FirstStartResponder?, endpoint: ClientListener,
        localClient: LocalClient, memberFile: [Member], inbox: ReplicaInbox,
        storage: StorageThread<Files>, snapshots: SnapshotThread<Files>, tupleFile: TupleFileThreads,
        blobs: ServerBlobs,
        exportedBlobs: any BlobStore, board: StatusBoard, welcome: Welcome,
        statusJSON: @escaping @Sendable () -> String, isRepairing: Bool, onNotice: @escaping @Sendable (Notice) -> Void,
        onEnd: @escaping @Sendable (ServerEnd) -> Void, onFailure: @escaping @Sendable (String) -> Void
    ) {
        self.replica = replica
        self.transport = transport
        self.responder = responder
        self.memberFile = memberFile
        needsMemberFile = !memberFile.isEmpty
        self.endpoint = endpoint
        self.localClient = localClient
        self.inbox = inbox
        self.storage = storage
        self.snapshots = snapshots
        self.tupleFile = tupleFile
        self.blobs = blobs
        self.exportedBlobs = exportedBlobs
        longReads = LongReadThreads(inbox: inbox)
        self.board = board
        self.welcome = welcome
        self.statusJSON = statusJSON
        self.onNotice = onNotice
        self.onEnd = onEnd
        self.onFailure = onFailure
        wasRepairing = isRepairing
    }

    /// Runs until it is told to stop, or something fails for good.
    func run() {
        let items = (
            inbox: poller.add(fileDescriptor: inbox.waker.fileDescriptor), peers: transport.addTo(poller),
            clients: endpoint.addTo(poller)
        )
        endpoint.requests.statusJSON = statusJSON
        // Publish the members first, so that the first notices can contain their names.
        publish()
        do {
            try longReads.start()
            while stop?.stage != .over {
                let mayHaveMore = peersMayHaveMore || clientsMayHaveMore
                try poller.wait(milliseconds: mayHaveMore ? 0 : planPass())
                // Read only from sources that have something, because each costs system calls.
                if poller.isReadable(items.inbox) { inbox.waker.drain() }
                try pass(
                    fromPeers: peersMayHaveMore || items.peers.contains(where: poller.isReadable),
                    fromClients: clientsMayHaveMore || poller.isReadable(items.clients))
            }
            // Send the answers to everything that was decided.
            endpoint.flush(&replica)
        } catch {
            onFailure("the server's sockets failed: \(error)")
        }
        longReads.stop()
        localClient.close()
        endpoint.close()
    }

    /// - Returns: the milliseconds to sleep if nothing happens.
    private func planPass() -> Int {
        let within = replica.planPass(at: .current)
        // These tasks continue in each pass, and look at the time themselves.
        let isOccupied = stop != nil || !exports.isIdle || removedSince != nil && !hasToldRemoval
        return min(within, isOccupied ? 5 : boardIsBehind ? 100 : within)
    }

    /// Reads a value that each pass needs. Otherwise, even a call that changes nothing copies the whole value first, as this is a class.
    private func ask<Answer>(_ question: (Replica) -> Answer) -> Answer { replica.lend(to: question) }

    private func pass(fromPeers: Bool, fromClients: Bool) throws {
        let now = MonotonicTime.current
        replica.advance(to: now, wallMilliseconds: MachineClock.wallMilliseconds)
        if !hasMembers || replica.effects.membersChanged { updateMembers() }
        let limit = Self.takenPerPass
        peersMayHaveMore = try transport.receive(now: now, limit: fromPeers ? limit : 0) { take($0) } == limit
        clientsMayHaveMore = false
        if stop?.takesRequests ?? true {
            clientsMayHaveMore =
                try endpoint.receive(
                    into: &replica, welcome: { [welcome] in Self.welcome(welcome, of: $0) }, now: now,
                    limit: fromClients ? limit : 0) == limit
        }
        inbox.takeAll(into: &arrived)
        for item in arrived { handle(item) }
        // A message may have a whole state, which must not outlive its use.
        arrived.removeAll(keepingCapacity: true)
        serveExports(now)
        exportBlobs()
        stop?.advance(&replica, isSessionOver: !localClient.isEndingSession, now: now)
        replica.flush()
        perform()
        let committed = MonotonicTime.current
        var hasApplied = false
        while replica.applyCommitted() {
            hasApplied = true
            perform()
        }
        ask { localClient.feeds.fill(from: $0.machine) }
        if hasApplied { applyLatency.record(nanoseconds: MonotonicTime.current.since(committed)) }
        housekeeping(now)
    }

    private func take(_ event: PeerEvent) {
        do throws(MalformedBytes) {
            switch event {
            case .message(let sender, let bytes): try receive(bytes, from: sender)
            case .introduction(let name, let bytes): try answer(FirstStartMessage(decoding: bytes), from: name)
            case .connectionLost(let peer): replica.connectionLost(peer)
            case .blob(let sender, let bytes): blobs.receive([UInt8](bytes), from: sender)
            }
        } catch {
            malformedMessages += 1
        }
    }

    private func receive(_ bytes: UnsafeRawBufferPointer, from sender: NodeID) throws(MalformedBytes) {
        guard !isCut else { return }
        do throws(MalformedBytes) {
            try replica.receive(bytes, from: sender)
        } catch {
            replica.noteRefused(sender, error.description)
            throw error
        }
    }

    /// Answers a server of the plan that is new, although this one has been running for a while.
    private func answer(_ message: FirstStartMessage, from name: String?) {
        guard let (answer, to) = responder?.answer(to: message, from: name) else { return }
        var writer = ByteWriter()
        answer.encode(into: &writer)
        _ = transport.introduce(writer.take(), to: to)
    }

    private static func welcome(_ start: Welcome, of replica: Replica) -> Welcome {
        var welcome = start
        welcome.leader = replica.leader?.rawValue ?? 0
        welcome.servers = replica.configuration.members.map { member in
            Welcome.Server(
                id: member.id.rawValue, name: member.name, clientAddress: member.clientAddress,
                httpAddress: member.httpAddress, publicKey: member.publicKey)
        }
        return welcome
    }

    private func updateMembers() {
        hasMembers = true
        blobs.update(BlobMembers(of: replica))
        let reachable = replica.reachableMembers
        let file = needsMemberFile ? memberFile : []
        transport.update(members: file + reachable.filter { member in !file.contains { $0.id == member.id } })
    }

    private func handle(_ item: ReplicaInbox.Message) {
        switch item {
        case .command(let token, let header, let operation):
            operation.withUnsafeBytes { replica.command(token, header: header, operation: $0) }
        case .query(let token, let query, let consistency, let timeout, let credential):
            query.withUnsafeBytes {
                replica.query(token, query: $0, consistency: consistency, timeout: timeout, as: credential)
            }
        case .openSession(let token, let session, let operation):
            // This session takes one of the places that are kept for servers, once all servers know of them.
            let caller = replica.featureLevel >= FeatureLevels.shares ? Credential.operator : .anonymous
            let header = CommandHeader(session: session, sequence: 0, caller: caller.text)
            operation.withUnsafeBytes { replica.command(token, header: header, operation: $0) }
        case .answered(let answers): replica.answered(answers)
        case .applied(let result): replica.applied(result)
        case .moved(let result): replica.moved(result)
        case .subscribe(let token, let space, let template, let position, let credential):
            replica.subscribe(token, space: space, template: template, after: position, as: credential)
        case .forget(let token): replica.forget(token)
        case .keepAlive(let session): replica.keepAlive(session)
        case .cluster(let token, let request): replica.clusterRequest(token, request)
        case .diskFull(let sentence): replica.setDiskFull(sentence)
        case .stored(let sequence): replica.stored(sequence)
        case .snapshotTaken(let metadata, let bytes, let keepFrom):
            if replica.owesPurge { storage.perform(.endSegment) }
            replica.newestSnapshotBytes = bytes
            replica.snapshotTaken(metadata, keepFrom: keepFrom)
            // Keep the entries that the replica still needs for servers to which it sends the snapshot before this one.
            compactBefore = min(keepFrom, replica.status.first)
        case .snapshotNotTaken(let keepFrom):
            replica.snapshotTaken(nil, keepFrom: keepFrom)
            exports.failed(at: .current)
        case .snapshotRead(let read, let bytes, let total): replica.snapshotRead(read, (bytes, total))
        case .snapshotUnreadable(let read): replica.snapshotRead(read, nil)
        case .snapshotChunkStored(let sender, let index, let nextOffset, let complete, let refusal):
            replica.snapshotChunkStored(
                from: sender, index: index, nextOffset: nextOffset, complete: complete, refusal: refusal)
        case .pieceRefused(let sender, let reason): replica.noteRefused(sender, reason)
        case .installed(let machine, let metadata):
            replica.installed(machine, metadata)
            // The snapshot may stand for a purge.
            storage.perform(.endSegment)
            compactBefore = metadata.index.next
        case .notLoaded(let metadata, let reason):
            if replica.isInstalling(metadata) { onFailure(reason) }
        case .pieceExported(let token, let piece): endpoint.requests.deliver(piece, to: token, at: replica.position)
        case .pieceNotExported(let token, let reason):
            endpoint.requests.refuse(token, Failure(.positionGone, reason), at: replica.position)
        case .sendBlob(let bytes, let server, let lane): _ = transport.sendBlob(bytes, to: server, over: lane)
        case .blobExported(let token, let result): endpoint.requests.deliver(result, to: token, at: replica.position)
        case .awaitsRestore(let awaits): endpoint.requests.awaitsRestore = awaits
        case .refusesStrangers(let refuses): endpoint.requests.refusesStrangers = refuses
        case .successor(let name): endpoint.requests.successor = name
        case .watchGateways(let serve): gatewaysServe = serve
        case .toggleCut: isCut.toggle()
        case .takeSnapshot: exports.wish(replica.appliedIndex, at: .current)
        case .run(let body): body(&replica)
        case .stop(let handsOver):
            guard stop == nil else { return }
            stop = CleanStop(now: .current, handsOver: handsOver)
            if handsOver { _ = localClient.endSession() }
        }
    }

    // MARK: - Effects

    private func perform() {
        guard ask({ !$0.effects.isEmpty }) || compactBefore != nil else {
            // Send the answers that the clients' listener makes by itself.
            return endpoint.flush(&replica)
        }
        var effects = ReplicaEffects()
        swap(&effects, &replica.effects)
        // Update the members first, because some of the messages may be for a new one.
        if effects.membersChanged { updateMembers() }
        for message in effects.messages where !isCut {
            // A message that cannot be sent now is lost, as if the network had lost it. Consensus sends it again.
            let outcome = transport.send(message.bytes, to: message.to, over: message.haste == .urgent ? .main : .bulk)
            if outcome == .refused(.notConnected) { replica.lackedConnection(for: message) }
        }
        storage.perform(effects.writes)
        if let index = compactBefore {
            // Compact after the write that marks the snapshot in the log.
            compactBefore = nil
            let needed = replica.snapshotsBeingSent
            storage.perform(
                .compact(
                    before: index,
                    then: { [snapshots] marked in snapshots.perform(.prune(needed: needed, marked: marked)) }))
        }
        for (token, outcome) in effects.clusterOutcomes {
            if token == CleanStop.token {
                stop?.handedOver()
            } else if !token.isLocal {
                endpoint.requests.conclude(token, outcome, at: replica.position)
            } else {
                localClient.deliver(token.rawValue, outcome)
            }
        }
        answer(effects)
        for reads in effects.longReads { longReads.answer(reads) }
        performSnapshots(effects)
        tupleFile.perform(effects)
        // Notices are stored with the time, so publish it first.
        if !effects.notices.isEmpty { publishTime() }
        for notice in effects.notices { onNotice(notice) }
        if effects.givesUpLog, stop == nil {
            let reason = "its peers run an earlier release, which repairs only a server without a log"
            storage.perform(.demandRepair(reason, replica.status.term))
            onEnd(.restart(reason))
        }
        if let reason = effects.fatal { onFailure(reason) }
        effects.reset()
        swap(&effects, &replica.effects)
    }

    /// Publishes the clock's corrections before clients hear of new ids, so that they know the times of these ids.
    private func tellTime() {
        let corrections = ask { $0.machine.corrections }
        if corrections != localClient.clock.corrections { publishTime() }
    }

    private func publishTime() {
        localClient.clock.set(
            ahead: ask { $0.clusterTimeAhead }, isCertain: ask { $0.isTimeCertain }, ask { $0.machine.corrections })
    }

    private func answer(_ effects: ReplicaEffects) {
        tellTime()
        let position = ask { $0.position }
        effects.replyBytes.bytes.withUnsafeBytes { bytes in
            for reply in effects.replies {
                let encoded = UnsafeRawBufferPointer(rebasing: bytes[reply.range])
                let position = reply.position ?? position
                if !reply.token.isLocal {
                    endpoint.requests.reply(reply.token, encoded, at: position)
                } else {
                    localClient.deliver(reply.token.rawValue, encoded: encoded, at: position, for: reply.reader)
                }
            }
        }
        for delivery in effects.events {
            if !delivery.token.isLocal {
                endpoint.requests.deliver(delivery)
            } else {
                localClient.deliver(delivery)
            }
        }
        for (token, failure) in effects.endedSubscriptions {
            if !token.isLocal {
                endpoint.requests.end(token, failure, at: position)
            } else {
                localClient.end(token.rawValue, failure)
            }
        }
        endpoint.flush(&replica)
    }

    private func performSnapshots(_ effects: ReplicaEffects) {
        if let snapshot = effects.snapshotToTake { snapshots.perform(.take(snapshot)) }
        for read in effects.snapshotReads {
            guard let term = replica.termOfSnapshotBeingSent(to: read.peer) else { continue }
            snapshots.perform(.read(read, term))
        }
        for (sender, chunk) in effects.snapshotChunks { snapshots.perform(.store(chunk, from: sender)) }
        if let metadata = effects.snapshotToLoad { snapshots.perform(.load(metadata)) }
    }

    // MARK: - Snapshots for operators

    private func serveExports(_ now: MonotonicTime) {
        // This is nearly always so.
        if endpoint.requests.pieceRequests.isEmpty, exports.isIdle { return }
        for (token, request) in endpoint.requests.pieceRequests {
            if request.index == 0 {
                exports.wait(token, request, for: replica.appliedIndex, at: now)
            } else {
                snapshots.perform(.export(token, request, newest: replica.newestFullSnapshotIndex))
            }
        }
        endpoint.requests.pieceRequests.removeAll()
        let newest = replica.newestFullSnapshotIndex
        for (token, request) in exports.ready(newest) { snapshots.perform(.export(token, request, newest: newest)) }
        if exports.wantsNewer(than: newest, at: now) { replica.takeSnapshot(full: true) }
        guard !replica.isFullSnapshotComing else { return }
        for token in exports.late(now) {
            let seconds = SnapshotExports.answerTimeoutMilliseconds / 1_000
            endpoint.requests.refuse(
                token,
                Failure(.busy, "no snapshot could be taken within \(seconds) seconds; this server's log says why"),
                at: replica.position)
        }
    }

    private func exportBlobs() {
        guard !endpoint.requests.blobRequests.isEmpty else { return }
        for (token, request) in endpoint.requests.blobRequests {
            Task { [exportedBlobs, inbox] in
                inbox.post(.blobExported(token, await exportedBlobs.piece(request)))
            }
        }
        endpoint.requests.blobRequests.removeAll()
    }

    // MARK: - Housekeeping

    /// Reports that this server was removed from the cluster. It first has a moment to answer clients that asked for the removal, and to tell the
    /// other servers what it knows, so that they need not find out by waiting.
    private func considerRemoval(_ now: MonotonicTime) {
        guard ask({ $0.isRemoved }) else { return removedSince = nil }
        guard let since = removedSince else { return removedSince = now }
        guard !hasToldRemoval, now.since(since) >= 500_000_000 else { return }
        hasToldRemoval = true
        onEnd(.removed(at: replica.removedAt))
    }

    private func housekeeping(_ now: MonotonicTime) {
        if now.since(keptAliveAt) > LocalClient.keepAliveMilliseconds * 1_000_000 {
            keptAliveAt = now
            localClient.keepAlive()
        }
        if now.since(askedAgainAt) > LocalClient.askAgainMilliseconds * 1_000_000 {
            askedAgainAt = now
            // The session was open here. So if the state lacks it, it has ended.
            if let session = localClient.session, replica.machine.sessionTimeout(session) == nil {
                localClient.sessionEnded(session)
            }
            localClient.askAgain()
        }
        if wasRepairing == ask({ $0.mayVote }) {
            wasRepairing.toggle()
            let reason = "the log lacks entries that this server had acknowledged"
            storage.perform(wasRepairing ? .demandRepair(reason, replica.status.term) : .markRepaired)
        }
        considerRemoval(now)
        // A heartbeat is not enough: the configuration may still have the leader's former key or address.
        if needsMemberFile, replica.leader != nil, replica.hasEntryOfCurrentTerm,
            replica.configuration[replica.id] != nil
        {
            needsMemberFile = false
            updateMembers()
        }
        // Publishing takes as long as a whole pass of an idle server. So the rest, such as how long others have been silent, may be older.
        let urgent = ask { UrgentStatus($0, endpoint.counters) }
        boardIsBehind = urgent != published
        guard now.since(publishedAt) > (boardIsBehind ? 100_000_000 : 500_000_000) else { return }
        (publishedAt, published, boardIsBehind) = (now, urgent, false)
        replica.gatewaysServe = gatewaysServe()
        publish()
        blobs.update(isCurrent: ask { $0.leader != nil && !$0.isCutOff })
    }

    private func publish() {
        publishTime()
        // Leave out servers that were added meanwhile. They have stopped asking, but are remembered for some seconds.
        let joining = endpoint.requests.joining.members.filter { replica.configuration[$0.id] == nil }
        let report = board.publish(
            replica, endpoint.counters, transport.statistics, joining: joining,
            malformedMessages: malformedMessages, applyLatency: applyLatency)
        replica.healthReport = report.bytes
    }
}
