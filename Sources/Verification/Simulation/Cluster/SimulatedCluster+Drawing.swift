import Raft
import Replica

/// Chooses the faults and settings of a run, according to its seed.
extension SimulatedCluster {
    static func drawFaults(_ options: SimulationOptions, _ seed: UInt64, _ random: inout SeededRandom) -> Faults {
        var drawn: Faults = []
        let drawnApart: Faults = [.oldCopies, .overload, .tupleFiles, .limits, .workers]
        for (fault, _) in Faults.names where !drawnApart.contains(fault) && !fault.isLasting {
            // Draw even if the fault is not allowed, so that this does not change the other draws.
            let isDrawn = random.chance(percent: 55)
            let isCertain = options.certainFaults.contains(fault)
            if options.allowedFaults.contains(fault), isDrawn || isCertain { drawn.insert(fault) }
        }
        // A small history needs all its few clients, and their sessions outlast the run.
        if options.isSmallHistory { drawn.remove(.clientDeaths) }
        // Usually drop one of the two: members do not change while bits are rotten, so each would leave little time for the other.
        let turn = random.below(100)
        if drawn.isSuperset(of: [.rot, .members]), turn < 70 {
            drawn.remove(turn < 35 ? .rot : .members)
        }
        // In most runs, all servers are in one network, and have the same program.
        let isNear = random.chance(percent: 60)
        if isNear { drawn.remove(.distance) }
        let isUniform = random.chance(percent: 60)
        if isUniform { drawn.remove(.upgrades) }
        drawn.formUnion(options.certainFaults.intersection(options.allowedFaults))
        if let lasting = drawLastingFault(options, seed) { return lasting }
        if drawn.contains(.workers) { return faultsForWorkers(drawn, options, seed) }
        if drawsOverload(options, seed) { return drawn.union(.overload).subtracting(.notWithOverload) }
        if drawsTupleFiles(options, seed) { drawn.formUnion([.tupleFiles, .snapshots]) }
        drawn.formUnion(drawLimits(options, seed).intersection(options.allowedFaults))
        return drawsOldCopies(options, seed) ? drawn.union(.oldCopies).subtracting(.notWithOldCopies) : drawn
    }

    /// Two runs in three have little memory. Distant servers would not drain a queue in the time for recovery.
    private static func faultsForWorkers(_ drawn: Faults, _ options: SimulationOptions, _ seed: UInt64) -> Faults {
        let memory = seed % 3 == 0 ? [] : options.allowedFaults.intersection(.smallMemories)
        return drawn.union(memory).subtracting([.distance, .overload])
    }

    /// Draws from a separate stream, so that seeds without old copies give the same runs as before this fault existed.
    private static func drawsOldCopies(_ options: SimulationOptions, _ seed: UInt64) -> Bool {
        guard options.allowedFaults.contains(.oldCopies) else { return false }
        if options.certainFaults.contains(.oldCopies) { return true }
        var random = SeededRandom(seed: seed ^ 0x0C0B1E5)
        return !options.usesPlainOperations && random.chance(percent: 8)
    }

    private static func drawsTupleFiles(_ options: SimulationOptions, _ seed: UInt64) -> Bool {
        guard options.allowedFaults.contains(.tupleFiles) else { return false }
        if options.certainFaults.contains(.tupleFiles) { return true }
        var random = SeededRandom(seed: seed ^ 0xD15C)
        return options.certainFaults.isEmpty && options.isComplete && !options.usesPlainOperations
            && random.chance(percent: 20)
    }

    private static func drawLimits(_ options: SimulationOptions, _ seed: UInt64) -> Faults {
        var random = SeededRandom(seed: seed ^ 0xC0571)
        guard options.certainFaults.isEmpty, options.isComplete, !options.usesPlainOperations, !options.isSmallHistory,
            random.chance(percent: 12)
        else { return [] }
        return random.pick([.costlyCommands, [.costlyCommands, .tupleFiles, .snapshots], .smallMemories, .limits]) ?? []
    }

    /// It differs for each server, and the leader tells all servers the smallest value. Only `smallMemories` leaves less than a run needs.
    func memoryForTuples(of server: SimulatedServer) -> UInt64 {
        guard faults.contains(.smallMemories) else { return 1 << 30 + server.id.rawValue << 26 }
        return (16 << 10 + server.id.rawValue % (48 << 10)) / (faults.contains(.workers) ? 2 : 1)
    }

    private static func drawLastingFault(_ options: SimulationOptions, _ seed: UInt64) -> Faults? {
        var random = SeededRandom(seed: seed ^ 0x1A57196)
        let allowed = Faults.lasting.filter(options.allowedFaults.contains)
        if let certain = random.pick(allowed.filter(options.certainFaults.contains)) { return certain }
        guard options.certainFaults.isEmpty, !options.usesPlainOperations, !options.isSmallHistory,
            options.servers ?? 3 >= 3, random.chance(percent: 12)
        else { return nil }
        // Slow machines come in many kinds.
        return random.pick(allowed + allowed.filter { $0 == .slowMachines }.flatMap { [$0, $0, $0] })
    }

    private static func drawsOverload(_ options: SimulationOptions, _ seed: UInt64) -> Bool {
        guard options.allowedFaults.contains(.overload) else { return false }
        if options.certainFaults.contains(.overload) { return true }
        var random = SeededRandom(seed: seed ^ 0x0BE710AD)
        return options.certainFaults.isEmpty && !options.usesPlainOperations && !options.isSmallHistory
            && random.chance(percent: 15)
    }

    static func drawSettings(
        _ options: SimulationOptions, _ faults: Faults, _ random: inout SeededRandom
    ) -> ReplicaSettings {
        var settings = ReplicaSettings()
        if faults.isLasting { return realSettings(options) }
        drawTimeouts(&settings.raft, faults, &random)
        if let fixed = options.leaseReads { settings.raft.leaseReads = fixed }
        settings.raft.maximumInflightRequests = random.pick([1, 2, 8, 64]) ?? 8
        settings.raft.maximumRequestBytes = random.pick([64, 1 << 10, 1 << 20]) ?? 1 << 20
        if faults.contains(.distance) {
            // With one small request per round trip, a slow link would need minutes for the entries of a fast leader.
            settings.raft.maximumInflightRequests = max(8, settings.raft.maximumInflightRequests)
            settings.raft.maximumRequestBytes = max(4 << 10, settings.raft.maximumRequestBytes)
        }
        settings.raft.maximumUncommittedBytes = random.pick([2 << 10, 64 << 20]) ?? 64 << 20
        settings.raft.mutations = options.mutations
        settings.answerTimeoutMilliseconds = random.pick([500, 1_500, 4_000]) ?? 1_500
        if faults.contains(.distance) {
            // A command with an idempotency key is a new one for each attempt, so each must be committed within the
            // timeout. This takes four trips of up to 330 ms: to the leader and back, and from there to a majority and
            // back.
            settings.answerTimeoutMilliseconds = max(2_000, settings.answerTimeoutMilliseconds)
        }
        settings.resendMilliseconds = random.pick([60, 250, 1_000]) ?? 250
        settings.batchBytes = random.pick([64, 512 << 10]) ?? 512 << 10
        settings.maximumBatchBytes = random.pick([1 << 10, 16 << 20]) ?? 16 << 20
        settings.commandsPerPart = 2
        settings.longReadsPerPicture = 2
        settings.statusIntervalMilliseconds = 50
        let entries = random.pick([4, 16, 40, 120]) ?? 40
        let trailing = random.pick([0, 0, 3, 30]) ?? 3
        settings.tuplesPerAnswer = entries / 4
        settings.listenerWorkPerPass = entries * entries
        settings.raft.farBehindEntries = entries
        settings.raft.catchUpBytesPerSecond = 20_000
        var chunk = random.pick([100, 4 << 10, 512 << 10]) ?? 4 << 10
        if faults.contains(.distance) { chunk = max(chunk, 4 << 10) }
        if faults.contains(.snapshots) {
            settings.snapshotEntries = entries
            settings.trailingEntries = trailing
        }
        settings.snapshotChunkBytes = chunk
        settings.snapshotTimeoutMilliseconds = faults.contains(.distance) ? 3_000 : 1_000
        settings.subscriptionHeartbeatMilliseconds = 300
        settings.clusterTimeoutMilliseconds = random.pick([500, 2_000, 10_000]) ?? 2_000
        settings.voteRepairMilliseconds = 1_000
        settings.mutations = options.replicaMutations
        if !faults.isDisjoint(with: [.overload, .limits, .workers]) { widenForLargeTuples(&settings) }
        return settings
    }

    /// The promises about lasting faults name seconds, so they hold only with the settings of real servers.
    private static func realSettings(_ options: SimulationOptions) -> ReplicaSettings {
        var settings = ReplicaSettings()
        settings.raft.mutations = options.mutations
        settings.mutations = options.replicaMutations
        settings.raft.leaseReads = options.leaseReads ?? false
        settings.subscriptionHeartbeatMilliseconds = 300
        return settings
    }

    /// Replaces the limits that are too small for tuples of some kilobytes, even without a fault.
    private static func widenForLargeTuples(_ settings: inout ReplicaSettings) {
        let usual = ReplicaSettings()
        settings.raft.maximumInflightRequests = max(8, settings.raft.maximumInflightRequests)
        settings.raft.catchUpBytesPerSecond = usual.raft.catchUpBytesPerSecond
        settings.answerTimeoutMilliseconds = max(1_500, settings.answerTimeoutMilliseconds)
        settings.maximumBatchBytes = usual.maximumBatchBytes
        settings.snapshotChunkBytes = max(4 << 10, settings.snapshotChunkBytes)
        settings.snapshotEntries = max(40, settings.snapshotEntries)
        settings.snapshotTimeoutMilliseconds = usual.snapshotTimeoutMilliseconds
    }

    private static func drawTimeouts(_ raft: inout Settings, _ faults: Faults, _ random: inout SeededRandom) {
        let isAdaptive = random.chance(percent: 65)
        let floor: UInt64 = random.pick([80, 150, 150]) ?? 150
        let usesLeases = random.chance(percent: 30)
        var election: UInt64 = random.pick([80, 150, 300]) ?? 150
        // A fixed timeout must fit the network.
        if faults.contains(.distance), !isAdaptive { election = 1_500 }
        if isAdaptive { election = max(election, floor) }
        raft.adaptiveTimeoutMilliseconds = isAdaptive ? floor...3_000 : nil
        raft.electionTimeoutMilliseconds = election..<election * 2
        raft.heartbeatMilliseconds = election / 6
        raft.leaseReads = usesLeases
        raft.leaseVoteMilliseconds = min(150, isAdaptive ? floor : election)
        raft.leaseMilliseconds = raft.leaseVoteMilliseconds * 2 / 3
    }

    func drawFaultProfile(_ random: inout SeededRandom) {
        var profile = SimulatedNetwork.FaultProfile()
        let loss = random.pick([2_000, 20_000, 100_000]) ?? 0
        let duplication = random.pick([5_000, 50_000, 200_000]) ?? 0
        let detour = random.pick([5_000, 50_000, 300_000]) ?? 0
        let longest: UInt64 = random.pick([5_000_000, 100_000_000, 1_000_000_000]) ?? 5_000_000
        let slowest: UInt64 = random.pick([300_000, 2_000_000, 10_000_000]) ?? 300_000
        if faults.contains(.loss) { profile.lossPerMillion = loss }
        if faults.contains(.duplication) { profile.duplicationPerMillion = duplication }
        if faults.contains(.delay) {
            profile.detourPerMillion = detour
            profile.detour = 1_000_000...longest
            profile.latency = 50_000...slowest
        }
        calm = random.pick([150_000_000, 400_000_000, 800_000_000, 1_500_000_000]) ?? calm
        if faults.contains(.overload) { calm *= 4 }
        if let fixed = options.calmMilliseconds { calm = fixed * 1_000_000 }
        if faults.contains(.clientLoss) { profile.clientLossPerMillion = loss }
        drawDistances(&random)
        network.profile = profile
    }

    /// Gives all pairs of servers the same distance, or each pair its own.
    private func drawDistances(_ random: inout SeededRandom) {
        let distances: [UInt64] = [100_000, 20_000_000, 150_000_000, 300_000_000]
        let common = random.chance(percent: 50) ? random.pick(distances) : nil
        var drawn: [UInt64] = []
        for _ in 0..<servers.count * servers.count { drawn.append(common ?? random.pick(distances) ?? 0) }
        for from in servers.indices {
            for to in servers.indices {
                if let fixed = options.linkMilliseconds {
                    network.distances[from * servers.count + to] = UInt64(fixed * 1_000_000)
                } else if faults.contains(.distance) {
                    network.distances[from * servers.count + to] = drawn[min(from, to) * servers.count + max(from, to)]
                }
            }
        }
    }
}
