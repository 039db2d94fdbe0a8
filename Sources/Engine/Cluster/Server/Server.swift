import Blobs
import Certificates
import ClientProtocol
import ClusterStatus
import Glibc
import PeerTransport
import Queues
import Raft
import Replica
import StarlingThreads
import Timeouts
import TupleFiles
import TupleSpace
import WriteAheadLog
import ZeroMQ

/// One server of a cluster in this process: its threads, its ports for peers and native clients, and the tuplespace for its own gateways.
public final class Server: Sendable {
    public let node: NodeID
    public let cluster: ClusterID
    public let name: String
    public let plan: ServerPlan
    /// The tuplespace, for gateways in this process.
    public let store: LocalTupleStore
    /// The store for data that is too large for tuples, for gateways in this process.
    public let blobs: any BlobStore
    /// The addresses at which the server listens, as `host:port`.
    public let clientAddress: String
    public let peerAddress: String

    private let board: StatusBoard
    let inbox: ReplicaInbox
    let localClient: LocalClient
    private let storage: StorageThread<PosixFileSystem>
    private let snapshots: SnapshotThread<PosixFileSystem>
    private let tupleFile: TupleFileThreads
    private let ownBlobs: ServerBlobs
    private let directory: LogDirectory<PosixFileSystem>
    private let authenticator: ZAPAuthenticator?
    private let context: Context
    private let ended = WorkQueue<Void>()

    /// Blobs leave this many times as much room on the disk as the log does, so that the log can grow when there is no more room for blobs.
    private static let blobsLeaveFree: UInt64 = 4

    /// Opens the data directory, agrees with the others on the first configuration if there is none, recovers the state and starts. This blocks, so
    /// call it from a thread that may wait.
    /// - Parameters:
    ///   - statusJSON: renders the status for native clients.
    ///   - log: receives messages for operators, from any thread.
    ///   - onEnd: called, from any thread, if the server should be stopped.
    ///   - onFailure: called with the reason if the server cannot go on and the process must end. Called from any thread, perhaps more than once.
    package init(
        _ configuration: ServerConfiguration, statusJSON: @escaping @Sendable (ClusterStatus) -> String,
        log tell: @escaping @Sendable (LogLevel, String) -> Void,
        onEnd: @escaping @Sendable (ServerEnd) -> Void = { _ in },
        onFailure: @escaping @Sendable (String) -> Void
    ) throws(StartFailure) {
        let log: @Sendable (String) -> Void = { tell(.info, $0) }
        let warn: @Sendable (String) -> Void = { tell(.warning, $0) }
        plan = configuration.plan
        cluster = plan.cluster
        name = plan.name
        var directory = try Self.openDirectory(configuration)
        if let removal = directory.removal {
            var failure = StartFailure(
                "this server was \(removal): its data directory \(configuration.dataDirectory) may be"
                    + " deleted if the cluster is healthy. To bring it back, add it as a new member, with a new directory."
            )
            failure.isRemoved = true
            throw failure
        }
        node = directory.node
        do throws(ZeroMQError) {
            context = try Context()
            authenticator = configuration.isEncrypted ? try ZAPAuthenticator(context: context) : nil
            inbox = try ReplicaInbox()
        } catch {
            throw StartFailure("ZeroMQ cannot be used: \(error)")
        }
        let transport = try Self.listen(configuration, node: node, context, authenticator, tell)
        let others = configuration.plan.servers.filter { $0.name != configuration.plan.name }
        transport.update(planned: others.map { $0.member(id: NodeID(0)) })
        peerAddress = transport.boundAddress
        let supported = configuration.settings.raft.supportedFeatureLevel
        if !directory.hasConfiguration {
            if configuration.joins {
                try Self.beginWithoutConfiguration(&directory, log)
            } else {
                try FirstStartShell(plan, node, transport, log).run(&directory, featureLevel: supported)
            }
        }
        self.directory = directory

        let meters = Meters()
        let tuples = TupleFolder(for: configuration, log: log, onFailure: onFailure)
        let recovery = try Recovery(directory, tuples: tuples, options: configuration.log, log)
        if let reason = recovery.recovered.reasonNotToStart(supportedFeatureLevel: supported) {
            throw StartFailure(reason)
        }
        var status = ClusterStatus(id: cluster, server: name)
        status.operators = plan.operators
        status.hasSecurePages = configuration.hasSecurePages
        status.publicAddress = configuration.publicAddress
        localClient = LocalClient(inbox: inbox)
        board = StatusBoard(
            ServerStatus(cluster: status, node: node, version: configuration.settings.version), meters: meters,
            clock: localClient.clock)
        store = LocalTupleStore(client: localClient, rightsLog: RightsLog(write: log))
        storage = StorageThread(log: recovery.log, inbox: inbox, meters: meters, onNotice: warn, onFailure: onFailure)
        snapshots = SnapshotThread(
            states: recovery.states, inbox: inbox, meters: meters, derivedFile: configuration.derivedFile,
            onProgress: log, onNotice: warn)
        tupleFile = TupleFileThreads(tuples, inbox: inbox, tell: tell)
        let files = BlobDirectory(
            OwnedDirectory.blobs(in: configuration.dataDirectory), files: PosixFileSystem(),
            freeBytesKept: Self.blobsLeaveFree * configuration.log.freeBytesKept)
        ownBlobs = ServerBlobs(
            files, own: node, settings: configuration.blobSettings, inbox: inbox, meters: meters, onNotice: warn)
        blobs = configuration.blobs?(ownBlobs, store) ?? ownBlobs

        let endpoint: ClientListener
        do throws(ZeroMQError) {
            endpoint = try ClientListener(
                bindAddress: configuration.clientAddress, keys: configuration.isEncrypted ? plan.keys : nil,
                operators: plan.operators, context: context, authenticator: authenticator,
                maximumConnections: configuration.clientConnections, clock: localClient.clock)
        } catch {
            throw Self.cannotListen("clients", configuration.clientAddress, error)
        }
        endpoint.requests.rightsLog = RightsLog(write: log)
        endpoint.requests.usedInvitations = UsedInvitations(
            inData: configuration.dataDirectory, clock: localClient.clock)
        endpoint.requests.isRestored = configuration.awaitsRestoreIfRestored && directory.origin != nil
        endpoint.requests.awaitsRestore = configuration.awaitsRestore || endpoint.requests.isRestored
        clientAddress = endpoint.boundAddress
        // A server that joined took no part in the first start, and cannot answer for it.
        let responder = directory.firstConfiguration.flatMap { $0.members.isEmpty ? nil : $0 }.map {
            FirstStartResponder(plan: plan, node: node, configuration: $0)
        }
        var replica = Replica(
            id: node, cluster: cluster, recovered: recovery.recovered, machine: recovery.machine,
            settings: configuration.settings, now: .current, seed: .random(in: 1 ... .max))
        (replica.newestSnapshotBytes, replica.screen) = (recovery.snapshotBytes, configuration.screenOfClients)
        replica.inspector = configuration.inspectorOfClients
        replica.calendar = CronSchedule.self
        configuration.derivedFile?.attach(to: &replica, recovered: recovery.recovered, in: directory, localClient.feeds)
        if !replica.mayVote, replica.configuration.members.map(\.id) == [node] {
            warn(
                "this server's log is damaged, and it knows no peers that could repair it, so it cannot serve. "
                    + "Stop it, and save all that is readable with `starling operator salvage`")
        }
        // Do this now. Otherwise the first request would be told that there are no other servers.
        ownBlobs.update(BlobMembers(of: replica))
        try start(
            replica, transport, endpoint, responder, recovery,
            memberFile: configuration.memberFile,
            Listeners(
                statusJSON: statusJSON, log: tell,
                onEnd: { [directory] end in
                    do throws(LogDirectoryError) {
                        if case .removed(let index) = end { try directory.noteRemoval(at: index) }
                    } catch {
                        warn("the removal of this server could not be recorded: \(error)")
                    }
                    onEnd(end)
                }, onFailure: onFailure))
    }

    /// The closures that the server calls, from any thread.
    private struct Listeners: Sendable {
        var statusJSON: @Sendable (ClusterStatus) -> String
        var log: @Sendable (LogLevel, String) -> Void
        var onEnd: @Sendable (ServerEnd) -> Void
        var onFailure: @Sendable (String) -> Void
    }

    private func start(
        _ replica: Replica, _ transport: PeerTransport, _ endpoint: ClientListener,
        _ responder: FirstStartResponder?,
        _ recovery: Recovery, memberFile: [Member], _ listeners: Listeners
    ) throws(StartFailure) {
        let board = self.board
        let log = listeners.log
        let welcome = Welcome(
            cluster: cluster.rawValue, server: node.rawValue, leader: 0, incarnation: .random(in: 1 ... .max),
            servers: [])
        // `sending` cannot see that nothing here keeps the two socket owners. They are used by the new thread only.
        nonisolated(unsafe) let sockets = (transport, endpoint)
        let isRepairing = !recovery.recovered.mayVote
        // The thread takes the replica out of this. A copy in its closure would keep the first state in memory for ever, and its rows in the file.
        let handed = WorkQueue<Replica>()
        handed.add(replica)
        do throws(ThreadError) {
            try storage.start()
            try snapshots.start()
            try tupleFile.start()
            try ownBlobs.start()
            try spawnThread(named: "replica") {
                [inbox, localClient, storage, snapshots, tupleFile, ownBlobs, blobs, ended] in
                guard let replica = handed.takeAll()?.first else { return }
                ReplicaThread(
                    replica: consume replica, transport: sockets.0, responder: responder, endpoint: sockets.1,
                    localClient: localClient,
                    memberFile: memberFile, inbox: inbox,
                    storage: storage, snapshots: snapshots, tupleFile: tupleFile, blobs: ownBlobs, exportedBlobs: blobs,
                    board: board,
                    welcome: welcome,
                    statusJSON: { listeners.statusJSON(board.current.cluster) }, isRepairing: isRepairing,
                    onNotice: { notice in
                        guard !board.isMisleading(notice) else { return }
                        board.note(notice)
                        log(notice.level, notice.text { id in board.current.name(of: id) ?? "\(id)" })
                    }, onEnd: listeners.onEnd, onFailure: listeners.onFailure
                ).run()
                sockets.0.close()
                ended.close()
            }
        } catch {
            throw StartFailure("cannot start the server's threads: \(error)")
        }
    }

    /// Ends this server cleanly. Leadership goes to another server, the tuples that its gateways hold go back, the data in memory is written, and the
    /// data directory is free again. This blocks for about a second and a half at most, plus the time that the disk takes. Calling it again does
    /// nothing.
    /// - Parameter handsOver: if false, the server stops at once, and the others have to find out.
    public func stop(handsOver: Bool = true) {
        inbox.post(.stop(handsOver: handsOver))
        ended.waitUntilClosed()
        storage.stop()
        snapshots.stop()
        tupleFile.stop()
        ownBlobs.stop()
        authenticator?.stop()
        directory.close()
    }

    /// The cluster that wrote this server's data first; nil if it was this one.
    public var origin: DataOrigin? { directory.origin }

    package var status: ServerStatus { board.current }
    package var clusterID: ClusterID { board.clusterID }
    package var hasLeader: Bool { board.hasLeader }
    package var featureLevel: UInt32? { board.featureLevel }

    /// Adds the names of the listed servers that belong to another cluster to the status.
    package func note(foreignServers names: [String]) { board.note(foreignServers: names) }
    /// Adds the findings of the layers above to the status.
    package func note(_ change: (inout OwnFindings) -> Void) { board.note(change) }
    package func note(site: SiteFacts?) { board.note(site: site) }
    package func note(conditions: [SiteCondition]) { board.note(conditions: conditions) }

    /// Makes the server refuse all native clients but operators, because it waits for a restore, or serve them again.
    package func setAwaitsRestore(_ awaits: Bool) { inbox.post(.awaitsRestore(awaits)) }

    /// Does the same for clients without a token, because the site has no admin yet.
    package func setRefusesStrangers(_ refuses: Bool) { inbox.post(.refusesStrangers(refuses)) }

    /// Refuses all clients but operators because the named server has a newer history; nil serves them again.
    package func setSuccessor(_ name: String?) { inbox.post(.successor(name)) }

    /// Makes this server hand over its leadership while its gateways refuse their clients.
    /// - Parameter serve: called on the replica thread, several times a second.
    package func watchGateways(_ serve: @escaping @Sendable () -> Bool) { inbox.post(.watchGateways(serve)) }

    /// Calls `done` once the replica thread has its turn.
    package func passThroughReplica(_ done: @escaping @Sendable () -> Void) { inbox.post(.run { _ in done() }) }

    /// Calls `done` once the log's writes until now are durable, or wait for room on the disk.
    package func passThroughLog(_ done: @escaping @Sendable () -> Void) { storage.perform(.probe(done)) }

    /// Sends a question to the replica thread, and waits for the answer.
    /// - Returns: how long that took in nanoseconds; nil if there was no answer within the time.
    public func probe(withinMilliseconds milliseconds: UInt64 = 2_000) async -> UInt64? {
        let began = MonotonicTime.current
        return await ask(within: milliseconds) { _ in MonotonicTime.current }?.since(began)
    }

    /// Like `probe`, for a thread that may wait. The answer depends on no other thread than the replica's.
    public func answers(withinMilliseconds milliseconds: UInt64 = 2_000) -> Bool {
        let answers = WorkQueue<Void>()
        inbox.post(.run { _ in answers.add(()) })
        return answers.takeAll(until: MonotonicTime.current.advanced(byMilliseconds: milliseconds))?.isEmpty == false
    }

    /// The takes and transactions that wait for tuples of a space, as far as this server has applied the log.
    /// - Returns: the longest waiting first; nil if the replica thread did not answer within two seconds.
    public func waiting(in space: String, limit: Int) async -> [WaitingCommand]? {
        await ask { $0.machine.waiting(in: space, limit: limit) }
    }

    func ask<Answer: Sendable>(
        within milliseconds: UInt64 = 2_000, _ question: @escaping @Sendable (borrowing Replica) -> Answer
    ) async -> Answer? {
        let answers = AsyncStream<Answer> { continuation in
            inbox.post(
                .run { replica in
                    continuation.yield(question(replica))
                    continuation.finish()
                })
        }
        return await withTimeout(.milliseconds(milliseconds)) { await answers.first { _ in true } } ?? nil
    }

    /// For the demo: begins or ends a time in which this server loses all messages of consensus, as if its network were cut.
    public func toggleCut() {
        inbox.post(.toggleCut)
    }

    /// Takes a full snapshot now, in addition to the regular ones.
    public func takeSnapshot() {
        inbox.post(.takeSnapshot)
    }

    /// Takes a full snapshot of everything that this server has applied, and waits until its file is complete.
    /// - Returns: its log index; nil if there is none within the time. A snapshot that is on its way extends the time.
    public func saveSnapshot(within timeout: Duration = .seconds(300)) async -> LogIndex? {
        guard let index = await ask({ $0.appliedIndex }) else { return nil }
        takeSnapshot()
        var deadline = ContinuousClock.now + timeout
        while let (newest, isComing) = await ask({ ($0.newestFullSnapshotIndex, $0.isFullSnapshotComing) }) {
            if newest >= index { return newest }
            if isComing { deadline = max(deadline, .now + .seconds(1)) }
            guard .now < deadline else { break }
            // The replica thread tells nobody when the file is complete. It answers in microseconds, and a backup takes longer than this pause.
            do { try await Task.sleep(for: .milliseconds(100)) } catch { return nil }
        }
        return nil
    }

    /// The applied entries after an index, with about `maximumBytes` of payload, the last applied index, and the digest there.
    /// - Returns: nil if the replica thread did not answer. The entries are nil if this server no longer has the first of them.
    package func appliedEntries(
        after index: LogIndex, maximumBytes: Int
    ) async -> (entries: [Entry]?, last: LogIndex, digest: UInt64?)? {
        await ask { replica in
            let (last, digest) = (replica.appliedIndex, replica.appliedDigest)
            guard index < last else { return ([], last, digest) }
            let entries = replica.consensus.entries(from: index.next, through: last, maximumBytes: maximumBytes)
            return (entries.isEmpty ? nil : entries, last, digest)
        }
    }

    /// See `PurgeSchedule.isBehind`.
    package func hasOverdueEvents() async -> Bool { await ask { $0.machine.purges.isBehind } ?? false }

    /// The path of the file for an index that `saveSnapshot` has returned. This blocks.
    package func fileOfSnapshot(at index: LogIndex) throws(SnapshotError) -> String {
        try snapshots.fileOfFullSnapshot(at: index)
    }

    // MARK: - Starting

    private static func beginWithoutConfiguration(
        _ directory: inout OwnedDirectory, _ log: (String) -> Void
    ) throws(StartFailure) {
        do throws(LogDirectoryError) {
            try directory.adopt(firstConfiguration: Configuration(members: []))
        } catch {
            throw StartFailure(error.description)
        }
        log("this server, \(directory.node), waits to be added to the cluster")
    }

    private static func openDirectory(_ configuration: ServerConfiguration) throws(StartFailure) -> OwnedDirectory {
        let plan = configuration.plan
        do throws(LogDirectoryError) {
            var directory = try LogDirectory.open(
                configuration.dataDirectory, files: PosixFileSystem(), cluster: plan.cluster,
                holder: "pid \(getpid()), server \(plan.name)")
            try directory.initialise(
                clusterID: plan.cluster, nodeID: directory.identity?.node ?? NodeID(.random(in: 1 ... .max)),
                name: plan.name)
            return directory
        } catch {
            throw StartFailure(error.description)
        }
    }

    private static func listen(
        _ configuration: ServerConfiguration, node: NodeID, _ context: Context, _ authenticator: ZAPAuthenticator?,
        _ tell: @escaping @Sendable (LogLevel, String) -> Void
    ) throws(StartFailure) -> PeerTransport {
        let plan = configuration.plan
        let address = configuration.peerAddress
        do {
            switch configuration.transport {
            case .zeroMQ:
                return try PeerTransport(
                    node: node, cluster: plan.cluster, bindAddress: address,
                    security: authenticator.map { .curve(plan.keys, $0) } ?? .none, context: context,
                    log: { tell(.warning, $0) })
            case .http(let files):
                return try PeerTransport(
                    node: node, cluster: plan.cluster, bindAddress: address,
                    security: configuration.isEncrypted ? .tls(files, member: plan.keys.publicKey) : .none, log: tell)
            }
        } catch let error as ZeroMQError {
            throw cannotListen("peers", address, error)
        } catch {
            throw StartFailure("\(error)")
        }
    }

    private static func cannotListen(_ whom: String, _ address: String, _ error: ZeroMQError) -> StartFailure {
        if error.isAddressInUse {
            return StartFailure(
                "cannot listen for \(whom) at \(address): the port is in use. Stop what uses it, or give this server another port."
            )
        }
        return StartFailure("cannot listen for \(whom) at \(address): \(error.text)")
    }
}
