import ByteCoding
import Raft
import Replica
import TupleFiles
import TupleSpace
import WriteAheadLog

/// Starts, stops and pauses servers.
extension SimulatedCluster {
    static let dataDirectory = "data"

    var logOptions: LogOptions {
        var options = LogOptions()
        options.segmentBytes = 64 << 10
        options.reserveBytes = 64 << 10
        options.freeBytesKept = 256 << 10
        options.mutations = self.options.storageMutations
        return options
    }

    /// How fast clocks may run, in 1,024ths. Leases are safe only if no clock is faster than another by half.
    var clockRates: ClosedRange<UInt64> { replicaSettings.raft.leaseReads ? 900...1_150 : 300...3_000 }

    /// Starts a server's process with the data on its disk.
    func start(_ server: SimulatedServer) {
        guard server.process == nil, !server.isRetired, !hasEnded else { return }
        do {
            let process = try open(server)
            server.process = process
            server.shownBeforeStart = server.shown
            if faults.contains(.clockJumps), !isHealing, server.random.chance(percent: 40) {
                server.setClock(rate: server.random.within(clockRates), at: now)
            }
            server.isPaused = false
            trace.note(now, "\(name(server)) starts at \(process.issued.snapshot.index)...\(process.issued.last)")
            plan(.tick(server: server.number, life: server.life), after: random.below(10_000_000 as UInt64))
        } catch  where mayFailToWrite(error) {
            trace.fault(now, "\(name(server)) cannot start: \(error)")
            server.files.crash(.nothing)
            planRestart(server)
        } catch {
            checker.report("a server can start after any crash", "\(name(server)): \(error)")
            halt(server, because: "it cannot use the data on its disk")
        }
    }

    private func open(_ server: SimulatedServer) throws -> ServerProcess {
        var directory = try LogDirectory.open(
            SimulatedCluster.dataDirectory, files: server.files, holder: "process \(server.life)")
        try directory.initialise(
            clusterID: clusterID, nodeID: server.id, name: server.name, secret: server.id.rawValue)
        try directory.adopt(firstConfiguration: server.firstConfiguration)
        var settings = replicaSettings
        let failure = TupleFileFailure()
        let tuples = TupleFolder(
            SimulatedCluster.dataDirectory, files: server.files, settings: drawTupleFile(server, &settings),
            onFailure: failure.note)
        let states = StateStore(
            snapshots: try SnapshotStore(directory, mutations: options.storageMutations), tuples: tuples)
        let (log, recovered, report, machine) = try open(directory, states)
        let image = LogImage(recovered)
        check(image, recovered, report, of: server)
        settings.raft.supportedFeatureLevel = server.featureLevel
        settings.memoryForTuples = memoryForTuples(of: server)
        var replica = Replica(
            id: server.id, cluster: clusterID, recovered: recovered, machine: machine, settings: settings,
            now: server.clock(now), seed: server.random.next())
        replica.calendar = PeriodicCalendar.self
        return ServerProcess(
            replica: replica, log: log, states: states, fileFailure: failure, directory: directory, issued: image)
    }

    private func open(
        _ directory: LogDirectory<SimulatedFileSystem>, _ states: StateStore<SimulatedFileSystem>
    ) throws -> (WriteAheadLog<SimulatedFileSystem>, RecoveredLog, OpenReport, StateMachine?) {
        var loaded: StateMachine?
        var failure: TupleFileError?
        do {
            let (log, recovered, report) = try WriteAheadLog.open(
                directory, snapshots: states.snapshots, options: logOptions,
                visit: { _, chunk in if chunk == nil { loaded = nil } },
                check: { (metadata) throws(LogError) in
                    do throws(TupleFileError) {
                        loaded = try states.load(SnapshotPlace(index: metadata.index, term: metadata.term))
                        return nil
                    } catch {
                        if let problem = error.snapshotProblem { return problem }
                        failure = error
                        throw .notLoaded(error.description)
                    }
                })
            if report.lacksState { return (log, recovered, report, nil) }
            let empty = StateMachine(mutations: options.tupleMutations(with: faults), rule: Self.diskRule(faults))
            return (log, recovered, report, recovered.snapshot.index > .zero ? loaded ?? empty : empty)
        } catch {
            throw failure ?? error
        }
    }

    /// Whether a fault of this run explains why a new tuple file could not be filled.
    func mayFailToWrite(_ error: any Error) -> Bool {
        switch error as? TupleFileError {
        case .noRoom?, .storage?: !faults.isDisjoint(with: [.failingSync, .fullDisks])
        default: false
        }
    }

    /// Checks what a disk has after a crash: everything that was durable, and perhaps the interrupted write, but nothing else.
    private func check(
        _ image: LogImage, _ recovered: RecoveredLog, _ report: OpenReport, of server: SimulatedServer
    ) {
        defer {
            server.durable = image
            server.perhapsDurable = nil
            server.hasStarted = true
        }
        guard server.hasStarted else { return }
        if server.isRotten || server.isDamaged { return checkRotten(image, recovered, report, of: server) }
        if !recovered.mayVote || report.lacksState {
            checker.report(
                "a crash is no damage",
                "\(name(server)) finds \(report.findings.map(\.description).joined(separator: "; "))")
        }
        guard let difference = server.durable.difference(from: image) else { return }
        if let other = server.perhapsDurable, other.difference(from: image) == nil { return }
        checker.report("what is durable survives a crash", "\(name(server)) recovers \(difference)")
    }

    /// Checks a server whose disk has rotten bits. It must have everything that was durable, or report that it has not.
    private func checkRotten(
        _ image: LogImage, _ recovered: RecoveredLog, _ report: OpenReport, of server: SimulatedServer
    ) {
        let wasRotten = server.isRotten
        server.isRotten = report.lacksState || recovered.mayVote && hasRottenTupleFile(server)
        if report.lacksState { trace.fault(now, "\(name(server)) has its log, but no state") }
        let versions = [server.durable, server.perhapsDurable].compactMap { $0 }
        if recovered.mayVote {
            let differences = versions.compactMap { $0.differenceAfterRot(from: image) }
            if differences.count == versions.count {
                checker.report("damage is noticed", "\(name(server)) recovers \(differences[0]), and would vote")
            }
        } else {
            trace.fault(
                now, "\(name(server)) is damaged: \(report.findings.map(\.description).joined(separator: "; "))")
            let contradictions = versions.compactMap { $0.contradiction(with: image, highestTerm: server.highestTerm) }
            if contradictions.count == versions.count {
                checker.report("damage adds nothing", "\(name(server)) recovers \(contradictions[0])")
            }
            if wasRotten { server.lost.append(server.durable) }
            server.isDamaged = true
        }
    }

    /// Ends the process. `loss` decides which unsynced data the disk keeps.
    func crash(_ server: SimulatedServer, _ loss: SimulatedFileSystem.CrashLoss) {
        guard let process = server.process else { return }
        statistics.crashes += 1
        // In a story, it must not depend on chance what a crash loses.
        if !playsOn { interruptWrites(server, process) }
        server.highestTerm = max(server.highestTerm, process.issued.hardState.term)
        server.process = nil
        server.life += 1
        server.isPaused = false
        server.interruption = nil
        server.files.crash(loss)
        breakConnections(of: server)
        noticeEnd(of: server)
    }

    /// Tells most of the connected servers soon that the process is gone.
    private func noticeEnd(of server: SimulatedServer) {
        for other in servers where other.process != nil && server.random.chance(percent: 70) {
            guard !network.isBlocked(from: server.number, to: other.number) else { continue }
            let delay = network.distances[server.number * servers.count + other.number]
            plan(
                .connectionLost(server: other.number, server.id),
                after: delay + server.random.within(500_000...20_000_000 as ClosedRange<UInt64>))
        }
    }

    /// Lets a crash interrupt the current write before, during or after its way to the disk.
    private func interruptWrites(_ server: SimulatedServer, _ process: ServerProcess) {
        if !process.writing.isEmpty {
            var image = server.durable
            for item in process.writing { image.apply(item.write, item.stamps) }
            server.perhapsDurable = image
            switch server.random.below(4) {
            case 0: break
            case 1:
                server.files.failWrite()
                try? process.log.append(process.writing.map(\.write))
            case 2:
                server.files.failSync()
                try? process.log.append(process.writing.map(\.write))
            default: try? process.log.append(process.writing.map(\.write))
            }
        }
        if let snapshot = process.snapshotInFlight, server.random.chance(percent: 50) {
            if server.random.chance(percent: 50) {
                server.files.failWrite(after: server.random.below(4))
            } else {
                server.files.failSync(after: server.random.below(2))
            }
            try? write(snapshot, in: process)
        }
        interruptMove(server, process)
    }

    func pause(_ server: SimulatedServer, nanoseconds: UInt64) {
        guard server.process != nil, !server.isPaused else { return }
        server.isPaused = true
        trace.fault(now, "\(name(server)) stands still for \(nanoseconds / 1_000_000) ms")
        plan(.end(.pause(server: server.number, life: server.life)), after: nanoseconds)
    }

    func resume(_ server: SimulatedServer) {
        guard let process = server.process, server.isPaused else { return }
        server.isPaused = false
        if var performance = process.remaining {
            process.remaining = nil
            perform(&performance, of: server, process)
        }
        guard server.process != nil, !process.isPassPlanned else { return }
        process.isPassPlanned = true
        plan(.pass(server: server.number, life: server.life), after: 1_000)
    }

    /// The server's letter: "a", "b", …
    func name(_ server: SimulatedServer) -> String { server.name }
    func name(_ id: NodeID) -> String { numbers[id].map { name(servers[$0]) } ?? "\(id)" }
}
