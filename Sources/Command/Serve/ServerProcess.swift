import BlogIndexing
import Cluster
import ClusterStatus
import Foundation
import Gateways
import Glibc
import HTTPServer
import IndexRuntime
import Microblog
import ObjectStorage
import Raft
import ServerLogging
import StarlingThreads
import Timeouts
import TupleAPI
import TupleJSON
import WriteAheadLog
import ZeroMQ

/// Runs a server as a process: opens it, serves HTTP, and ends it when it is asked to, when it cannot go on, or
/// when the process that started it is gone.
struct ServerProcess {
    let plan: ServePlan
    let endsWithInput: Bool
    private var log: ServerLog { plan.log }
    /// The `starling up` process that started this server, or nil.
    private var parent: ServiceManager? { endsWithInput ? .parent : nil }
    private let sockets: InheritedSockets
    private let screen = PostScreen()
    private let indexKeeper: IndexKeeper
    private let indexShares = IndexShares()
    /// Connections that arrived while no server ran wait at most this long until this server has caught up.
    private static let readyWithin = Duration.seconds(10)

    init(_ plan: ServePlan, endsWithInput: Bool) {
        self.plan = plan
        self.endsWithInput = endsWithInput
        let environment = ProcessInfo.processInfo.environment
        sockets = InheritedSockets(environment, at: plan.storedPorts, ServiceManager(environment))
        let cacheBytes = plan.gateway.memory.caches.index
        indexKeeper = IndexKeeper(directory: plan.configuration.dataDirectory, cacheBytes: cacheBytes) {
            plan.log.say($0)
        } endProcess: {
            Self.fail(plan, because: $0)
        }
    }

    private static func fail(_ plan: ServePlan, because reason: String) -> Never {
        plan.log.logger.critical("server \(plan.configuration.plan.name) cannot go on: \(reason)")
        LogWriter.shared.flush()
        // A clean stop could hang after a failure. Everything that matters is on the disk.
        _exit(ExitCode.failed.rawValue)
    }

    func run() async throws {
        var configuration = plan.configuration
        // Programs connect before the pages decide whether the site is open. A site that needs an admin refuses all of them until then.
        configuration.awaitsRestore = plan.gateway.microblog.needsAdmin
        configuration.awaitsRestoreIfRestored = !configuration.awaitsRestore
        configuration.inspector = { [screen] in screen.inspection(of: $1, under: $2, in: $3) }
        configuration.screen = { [indexShares] in indexShares.refusal(of: $1, under: $2, in: $3) }
        configuration.derivedFile = DerivedFile(indexKeeper)
        let own = configuration.plan
        let log = self.log
        log.say(
            "server \(own.name) of cluster \(own.cluster): \(Version.line), pid \(getpid()), data in "
                + "\(configuration.dataDirectory)"
        )
        if PlanSource.isEmpty(configuration.dataDirectory) {
            log.say("the data directory is empty: this is the first start of server \(own.name)")
            if await findsBackups() { configuration.awaitsRestore = true }
        }
        if endsWithInput { try Self.watchInput() }
        try await checkPorts()
        let staged = StagedRestore(data: configuration.dataDirectory, backups: "\(plan.backups.place)")
        let isRestored = try await blocking { () throws in try staged.finish() }
        if isRestored {
            log.say("the restored backup is in \(configuration.dataDirectory)")
            log.say("the data that it has replaced is there in \(StagedRestore.formerName)-*, which you may delete")
        }
        let (ends, ending) = AsyncStream<End>.makeStream()
        let server = try await start(configuration) { ending.yield($0) }
        let isMember = await isMember(server)
        if let problem = problem(with: server, isMember: isMember) {
            await blocking { server.stop() }
            throw problem
        }
        plan.listed?.writeClientFile(of: server.cluster, plan.configuration)
        await plan.listed?.probes.close()
        let signals = StopSignals()
        let snapshots = ServerSignal(SIGUSR1) { server.takeSnapshot() }
        defer { snapshots.cancel() }
        let cuts = plan.gateway.isDemo ? ServerSignal(SIGUSR2) { server.toggleCut() } : nil
        defer { cuts?.cancel() }
        let announcement = isMember ? nil : announce(server)
        let end = await serveUntilAsked(server, signals, ends)
        announcement?.cancel()
        await blocking { [indexKeeper] in indexKeeper.waitForLastSave() }
        await blocking { server.stop() }
        switch end {
        case .asked: break
        case .restart: return try startAgain()
        case .failed(let problem): throw problem
        case .removed(let sentence):
            throw CLIError(
                .removed,
                "\(sentence); it has stopped for good, and its data directory \(configuration.dataDirectory) may be "
                    + "deleted")
        }
        log.say("server \(own.name) has stopped; its data is in \(configuration.dataDirectory)")
    }

    /// At the first start of a cluster, this waits for the other servers. A signal simply ends the process until then.
    private func start(
        _ configuration: ServerConfiguration, onEnd: @escaping @Sendable (End) -> Void
    ) async throws -> Server {
        let (name, log) = (configuration.plan.name, log)
        do throws(StartFailure) {
            return try await blocking { () throws(StartFailure) in
                try Server(
                    configuration,
                    statusJSON: { JSONText.text(of: $0) },
                    log: { [parent] in
                        log.say($0, $1)
                        parent?.tell("STATUS=\($1)")
                    },
                    onEnd: { end in
                        switch end {
                        case .removed(let index):
                            let place = index.map { " at log index \($0)" } ?? ""
                            onEnd(.removed("server \(name) was removed from the cluster\(place)"))
                        case .restart(let reason):
                            log.say("the server starts again: \(reason)")
                            onEnd(.restart)
                        }
                    },
                    onFailure: { [plan] in Self.fail(plan, because: $0) })
            }
        } catch {
            guard error.needsBackup else { throw error }
            throw CLIError(
                .failed,
                "\(error). If you have an intact copy of that file, put it back and start again. "
                    + "Otherwise `starling operator salvage` saves all that is readable. \(await adviceOnBackups())")
        }
    }

    private func adviceOnBackups() async -> String {
        let place = plan.backups.place
        let listing = Task { try await place.backups() }
        guard (try? await listing.value(within: .seconds(10)))?.isEmpty == false else {
            return
                "There is no backup in \(place), but `starling operator snapshot restore` takes one from elsewhere"
        }
        return "Or restore the backups in \(place) with `starling operator snapshot restore`"
    }

    private func findsBackups() async -> Bool {
        let listing = Task { [place = plan.backups.place] in try await place.backups() }
        return (try? await listing.value(within: .seconds(2)))?.isEmpty != true
    }

    /// The reason why a server that has read its data cannot serve.
    private func problem(with server: Server, isMember: Bool) -> CLIError? {
        guard plan.mustBeMember, !isMember else { return AddressWatch(plan: plan, server: server).problem }
        return CLIError(
            .unavailable,
            "server \(server.name) is not a member yet, and knows no cluster that could add it: start it again with --join when the cluster answers"
        )
    }

    /// Looks after the server's membership and addresses, until it must start again.
    private func keepPlace(of server: Server) async -> End {
        if let start = plan.listed, await SelfAdmission(start: start, server: server, log: log).run() {
            log.say("the members have changed: the server starts again")
            return .restart
        }
        if let start = plan.listed,
            await SecretChange(start: start, plan: plan.configuration.plan, server: server, log: log).run()
        {
            return .restart
        }
        await AddressWatch(plan: plan, server: server).run()
        return Task.isCancelled ? .asked : .restart
    }

    /// Replaces this process by a new one. systemd does that itself, once this process has ended.
    private func startAgain() throws(CLIError) {
        guard ServiceManager(ProcessInfo.processInfo.environment) == nil else { return }
        LogWriter.shared.flush()
        execv("/proc/self/exe", CommandLine.unsafeArgv)
        throw CLIError(
            .failed, "the server cannot start again by itself: \(String(cString: strerror(errno))). Start it")
    }

    /// Whether this server is a member, according to the data on its disk.
    private func isMember(_ server: Server) async -> Bool {
        // The status is published after the first pass of the replica thread.
        _ = await server.probe()
        return server.status.isMember
    }

    /// Announces a server that joins until it is a member.
    private func announce(_ server: Server) -> Task<Void, Never>? {
        guard let joining = plan.joining else { return nil }
        let (keys, member) = (plan.configuration.plan.keys, plan.configuration.plan.own.member(id: server.node))
        log.say(
            "server \(server.name), id \(server.node), with the key \(keys.publicKey), waits to be added: starling cluster add \(server.name)"
        )
        return Task { await joining.how.announce(server, member, keys: keys, to: joining.status) }
    }

    /// Throws if a port cannot be opened. Otherwise this would show only after the server has loaded its data, or waited for the others.
    private func checkPorts() async throws(CLIError) {
        var kept = plan.storedPorts.filter { sockets.holds($0.key) }.map(\.value.description)
        if plan.listed?.probes.isOpen == true { kept.append(plan.http.description) }
        for (purpose, address) in plan.ports where !kept.contains(address.description) {
            await sockets.waitUntilFree(address)
            guard let obstacle = address.obstacle else { continue }
            throw CLIError(.failed, "\(address.name): cannot listen for \(purpose) at \(address): \(obstacle)")
        }
    }

    /// Opens the ports, unless the service manager has kept them open.
    private func open(_ configuration: inout GatewayConfiguration, _ manager: ServiceManager?) throws(GatewayError) {
        let (socket, wasOpen) = try sockets.socket(named: "http", at: plan.http, manager)
        configuration.socket = socket
        if wasOpen { configuration.readyWithin = Self.readyWithin }
        guard let address = plan.httpRedirect else { return }
        let plain = try sockets.socket(named: "http-redirect", at: address, manager).socket
        configuration.plainPort = (address.host, Int(address.port), plain)
    }

    private enum End: Sendable {
        /// A signal came, or the HTTP server has ended by itself.
        case asked
        /// The server must start again, because a backup was restored, or addresses or members have changed.
        case restart
        case failed(any Error)
        /// The cluster removed this server. The sentence says at which log index.
        case removed(String)
    }

    /// Sends signs of life to the service manager. Each one needs an answer from the replica thread, and they end if a probe is stuck for long.
    private func tell(_ manager: ServiceManager?, of server: Server, _ probe: ServerProbe) async {
        guard let manager else { return }
        manager.tell("READY=1", "STATUS=server \(server.name) runs")
        await manager.keepTelling(byThread: { server.answers() && probe.reasonToRestart == nil })
    }

    private func serveUntilAsked(
        _ server: Server, _ signals: StopSignals, _ ends: AsyncStream<End>
    ) async -> End {
        let gateway: GatewayServer
        var configuration = plan.gateway
        configuration.microblog.blobs = server.blobs
        configuration.microblog.screen = screen
        configuration.microblog.foundPosition = { server.store.foundPosition }
        configuration.microblog.indexKeeper = indexKeeper
        configuration.microblog.indexShares = indexShares
        if plan.configuration.isEncrypted {
            let keys = server.plan.keys
            configuration.microblog.serverKeys = .init(publicKey: keys.publicKey.bytes, secretKey: keys.secretKey)
        }
        configuration.microblog.featureLevel = { server.featureLevel }
        configuration.microblog.restored = server.origin.map {
            RestoredData(cluster: "\($0.cluster)", time: WallTime(milliseconds: $0.time), later: $0.later)
        }
        let (restarts, restart) = AsyncStream<Void>.makeStream()
        configuration.microblog.backups = ServerBackups(
            plan.backups, server, data: plan.configuration.dataDirectory, log: log
        ) { restart.yield() }
        let tidying = (server.blobs as? ObjectStorage).map { objects in
            Task { [log] in await objects.run { log.warn($0) } }
        }
        let returning = Task { await ServerMemory.returnFreeMemory() }
        defer {
            tidying?.cancel()
            returning.cancel()
        }
        let manager = ServiceManager(ProcessInfo.processInfo.environment) ?? parent
        let list = plan.listed.map { ListWatch($0.names, server, log: log) }
        let probe = ServerProbe(server, log: log)
        defer { probe.stop() }
        do {
            try open(&configuration, manager)
            gateway = try GatewayServer(
                store: server.store,
                cluster: ClusterAdapter(
                    server: server, list: list, probe: probe, isEncrypted: plan.configuration.isEncrypted,
                    setup: plan.gateway.isDemo ? nil : plan.sharedSetup),
                configuration: configuration, logger: log.logger)
            try probe.start(gateway, directory: plan.configuration.dataDirectory)
        } catch {
            return .failed(error)
        }
        server.watchGateways { [gateway] in gateway.view.isSettled && probe.passes }
        // Old volumes may have a leader of their own, so a listed server first asks the others.
        if list != nil { gateway.withhold(as: .starting) }
        let publicAddress = plan.gateway.publicAddress?.description
        let (openings, opening) = AsyncStream<Void>.makeStream()
        defer { manager?.tell("STOPPING=1") }
        return await withTaskGroup(of: End.self) { group in
            group.addTask {
                do {
                    try await gateway.run { port in
                        log.say("clients at \(server.clientAddress), peers at \(server.peerAddress)")
                        log.say("page at \(plan.page(port: port))/")
                        if let publicAddress { log.say("people reach it at \(publicAddress)/") }
                        opening.finish()
                    }
                    return .asked
                } catch {
                    return .failed(error)
                }
            }
            group.addTask {
                for await _ in openings {}
                guard !Task.isCancelled else { return .asked }
                async let telling: Void = tell(manager, of: server, probe)
                async let _ = plan.survey.map { NameWatch(survey: $0, server: server) }?.run()
                async let _ = ClientFileHandover.ofService?.offerChanges(of: server, log: log)
                if await !gateway.hasAccounts(), let secret = plan.gateway.setupSecret {
                    await gateway.shareSetupSecret(of: server.name)
                    // After `starling serve > file`, everybody could read the secret in the file.
                    FileReaders.takeFromOthers()
                    await showSetupLinks(secret, awaitsRestore: gateway.awaitsRestore())
                }
                await telling
                // This task must not end before the others.
                for await _ in AsyncStream<Void>.makeStream().stream {}
                return .asked
            }
            group.addTask {
                for await end in ends { return end }
                return .asked
            }
            group.addTask { await keepPlace(of: server) }
            group.addTask {
                await HealthWatch(server: server, gateway: gateway, log: log).run()
                return .asked
            }
            group.addTask {
                await ProblemWatch(server, gateway.problems, plan.watch, log: log).run()
                return .asked
            }
            group.addTask {
                await ScheduleKeeper.run(at: server) { log.say($0, $1) }
                return .asked
            }
            if let list {
                group.addTask {
                    let isReplaced = await list.run { gateway.withhold(as: $0.map(ViewState.superseded)) }
                    return isReplaced ? .removed("server \(server.name) was replaced by a new one") : .asked
                }
            }
            group.addTask {
                for await _ in restarts { return .restart }
                return .asked
            }
            group.addTask {
                for await _ in signals.requests {
                    log.say("stopping (a second signal stops it at once)")
                    await gateway.finishTransfers()
                    break
                }
                return .asked
            }
            let first = await group.next() ?? .asked
            group.cancelAll()
            return first
        }
    }

    private func showSetupLinks(_ secret: String, awaitsRestore: Bool) {
        let site = plan.gateway.publicAddress?.description ?? plan.page(port: Int(plan.http.port))
        guard awaitsRestore else {
            let state =
                plan.gateway.microblog.needsAdmin
                ? "programs need a token of `starling admin token create --user NAME`, unless you start the servers with --anyone-can-write"
                : "everybody \(plan.gateway.anyoneCanWrite ? "" : "on this machine ")can post under any name"
            return log.say(
                "there are no accounts yet: \(state). Create the first one, an admin's, at \(site)/setup?secret=\(secret)"
            )
        }
        log.warn(
            "this site is empty, but a server has found backups or cannot read their place, so only the setup pages are served. Restore a backup at \(site)/setup/restore?secret=\(secret)"
        )
        log.say("or begin a new site: create the first account, an admin's, at \(site)/setup?secret=\(secret)")
    }

    /// Stops the server cleanly when the process that started it is gone: then standard input, which nobody writes to, ends.
    private static func watchInput() throws(ThreadError) {
        try spawnThread(named: "parent-watch") {
            var byte: UInt8 = 0
            while true {
                let count = read(STDIN_FILENO, &byte, 1)
                if count == 0 || (count < 0 && errno != EINTR) { break }
            }
            kill(getpid(), SIGTERM)
            sleep(UInt32(GatewayLimits.stopTransferSeconds) + 8)
            _exit(ExitCode.failed.rawValue)
        }
    }
}
