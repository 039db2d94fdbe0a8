import Raft
import Replica
import TupleSpace
import WriteAheadLog

/// Inverts bits on disks. Servers notice this when they start.
extension SimulatedCluster {
    /// Inverts some bits of a log segment, a snapshot or a tuple file. It chooses only places where this can be distinguished from a write that a crash has torn.
    /// At most a minority of any set of voters may have a damaged log, because no system survives more.
    func rot(_ server: SimulatedServer) {
        if faults.contains(.tupleFiles), faultRandom.chance(percent: 75) {
            if mayRelyOnState(of: server) { rotTupleFiles(sparing: server) }
            return
        }
        guard server.hasStarted, !server.isRotten, !server.isDamaged, mayLose(server), membersRest else { return }
        let isInLog = faultRandom.chance(percent: 70)
        var places = isInLog ? positionsInLog(server) : positionsInSnapshots(server)
        if faults.contains(.tupleFiles), faultRandom.chance(percent: 50) { places = positionsInTupleFiles(server) }
        var rotten: [String] = []
        for _ in 0..<faultRandom.within(1...3) {
            guard let (file, range) = faultRandom.pick(places), !range.isEmpty else { continue }
            let offset = range.lowerBound + faultRandom.below(range.count)
            guard server.files.rot(file, at: offset, bit: faultRandom.below(8)) else { continue }
            rotten.append("\(file) at \(offset)")
            server.rottenFiles.append(file)
        }
        guard !rotten.isEmpty else { return }
        server.isRotten = true
        trace.fault(now, "bits rot on the disk of \(name(server)): \(rotten.joined(separator: ", "))")
        // Rot is found when a server starts, or when it sends the snapshot.
        guard faultRandom.chance(percent: 70), server.process != nil else { return }
        trace.fault(now, "\(name(server)) crashes, and its disk loses nothing else")
        crash(server, .nothing)
        planRestart(server)
    }

    /// Whether the logs of all others continue this server's log, so that its state is enough to repair them.
    private func mayRelyOnState(of server: SimulatedServer) -> Bool {
        guard checker.configuration[server.id] != nil, membersRest else { return false }
        return members.allSatisfy { other in
            let snapshot = (other.process?.issued ?? other.perhapsDurable ?? other.durable).snapshot
            let level = other.durable.configurations.first?.configuration.featureLevel ?? 0
            return !other.isRotten && !other.isDamaged && other.durable.last >= other.owed
                && level >= FeatureLevels.stateRepair
                && server.durable.holds(snapshot.index, snapshot.term)
        }
    }

    /// Inverts a bit in the tuple files of all other members. They meet it at once, but one may meet it only when it is asked for its state.
    private func rotTupleFiles(sparing sound: SimulatedServer) {
        let unaware = faultRandom.chance(percent: 50) ? faultRandom.pick(members) : nil
        for server in members where server !== sound {
            let places = positionsInTupleFiles(server)
            guard !places.isEmpty else { continue }
            server.isRotten = true
            if server !== unaware, server.process != nil {
                crash(server, .nothing)
                planRestart(server)
            }
            for (file, range) in places {
                let offset = faultRandom.below(range.count)
                guard server.files.rot(file, at: offset, bit: faultRandom.below(8)) else { continue }
                server.rottenFiles.append(file)
                trace.fault(now, "bits rot on the disk of \(name(server)): \(file) at \(offset)")
                guard server !== unaware else { continue }
                // A server that meets the damage leaves this mark.
                try? server.files.open(file + ".damaged", .create).close()
                try? server.files.syncDirectory(Self.dataDirectory)
            }
        }
    }

    /// Does the shell's part of `ReplicaEffects.givesUpLog`.
    func giveUpLog(_ server: SimulatedServer, _ process: ServerProcess) {
        trace.fault(now, "\(name(server)) gives up its log, so that an earlier release can repair it")
        try? process.log.demandRepair("it has no state", term: process.replica.status.term)
        crash(server, .nothing)
        planRestart(server)
    }

    /// Whether a minority now stays a minority: no change of members is in progress, or can still result from a request.
    private var membersRest: Bool {
        guard let committed = checker.configurations.last, !committed.configuration.isJoint, simulatedOperator.isQuiet
        else { return false }
        let promotes = committed.configuration.members.contains { $0.role == .learner && $0.promoteWhenCaughtUp }
        let latest = servers.compactMap { ($0.process?.issued ?? $0.durable).configuration?.index }
        return !promotes && latest.allSatisfy { $0 <= committed.index }
    }

    func mayLose(_ server: SimulatedServer) -> Bool {
        func isLost(_ id: NodeID) -> Bool {
            guard let other = self.server(id) else { return true }
            return other === server || other.isRotten || other.isDamaged
        }
        let configurations = [checker.configuration] + servers.compactMap { $0.durable.configuration?.configuration }
        return configurations.allSatisfy { $0.members.isEmpty || $0.isMinority(isLost) }
    }

    /// All places in the log except its last batch. Rot in the last batch looks like an unfinished write. The documentation
    /// states the assumption that this is no loss.
    private func positionsInLog(_ server: SimulatedServer) -> [(file: String, range: Range<Int>)] {
        guard
            let inspection = try? LogInspection.inspect(SimulatedCluster.dataDirectory, files: server.files),
            let last = inspection.segments.flatMap(\.records).last(where: { $0.kind == "commit mark" })
        else { return [] }
        return inspection.segments.compactMap { segment in
            guard let first = segment.records.first?.offset else { return nil }
            let end = segment.records.first { $0.batch >= last.batch }?.offset ?? segment.end
            return end > first ? (segment.file, first..<end) : nil
        }
    }

    private func positionsInSnapshots(_ server: SimulatedServer) -> [(file: String, range: Range<Int>)] {
        positions(on: server) { ($0.hasPrefix("snapshot-") || $0.hasPrefix("full-")) && !$0.hasSuffix(".tmp") }
    }

    /// All places in the files whose names are chosen.
    func positions(on server: SimulatedServer, _ isChosen: (String) -> Bool) -> [(file: String, range: Range<Int>)] {
        guard let names = try? server.files.list(SimulatedCluster.dataDirectory) else { return [] }
        return names.filter(isChosen).compactMap { name in
            let path = SimulatedCluster.dataDirectory + "/" + name
            guard let size = try? server.files.open(path, .read).size(), size > 0 else { return nil }
            return (path, 0..<Int(size))
        }
    }

    /// Does the shell's part of a repair: when consensus allows the server to vote again, it notes this on the disk.
    func considerRepaired(_ server: SimulatedServer, _ process: ServerProcess) {
        guard server.isDamaged, process.replica.mayVote else { return }
        do throws(LogError) {
            try process.log.markRepaired()
            server.isDamaged = false
            statistics.repairs += 1
            trace.fault(now, "\(name(server)) has been repaired by its peers")
        } catch {
            // The server will find the damage again at its next start.
            trace.note(now, "\(name(server)) cannot note that it is repaired: \(error)")
        }
    }
}
