/// The conditions of runs that need a certain defence.
struct Hunt: Sendable {
    /// Faults that happen in every run.
    var certain: Faults
    /// Further faults that may happen.
    var allowed: Faults = .all
    var servers: Int?
    var leaseReads: Bool?
    var clients: Int? = 4
    /// The duration of the phase with faults.
    var milliseconds: UInt64 = 2_000
    /// The time for the recovery. Clients and subscribers that first ask a removed server may take longer, now and then.
    var healing: UInt64 = 20_000
    /// The longest time between two faults.
    var calm: UInt64? = 250
    /// Whether clients also use the operations of the feature levels 3 and 4.
    var drawsAll = false
    /// The first seed to try. If the first seeds do not find the mutation, this is a little before one that does.
    var firstSeed: UInt64 = 1
    /// The script that finds the mutation if random runs do not.
    var script: String?
    /// The reason why random runs do not find the mutation, if they do not.
    var note: String?

    func scripted(_ name: String) -> Hunt {
        var hunt = self
        hunt.script = name
        return hunt
    }

    func from(_ seed: UInt64) -> Hunt {
        var hunt = self
        hunt.firstSeed = seed
        return hunt
    }

    func drawingAll() -> Hunt {
        var hunt = self
        hunt.drawsAll = true
        return hunt
    }

    func noting(_ text: String) -> Hunt {
        var hunt = self
        hunt.note = text
        return hunt
    }

    func apply(_ options: inout SimulationOptions) {
        options.certainFaults = certain
        options.allowedFaults = allowed.union(certain)
        options.servers = options.servers ?? servers
        options.leaseReads = options.leaseReads ?? leaseReads
        options.clients = options.clients ?? clients
        options.calmMilliseconds = options.calmMilliseconds ?? calm
        options.faultMilliseconds = milliseconds
        options.healingMilliseconds = healing
        options.usesPlainOperations = !drawsAll
    }

    static let usual = Hunt(certain: [])
    static let all = Hunt.usual.drawingAll()
    static let allSnapshots = Hunt.snapshots.drawingAll()
    static let deaths = Hunt(certain: [.clientDeaths], milliseconds: 3_000).drawingAll()
    static let deathsAndSnapshots = Hunt(certain: [.clientDeaths, .snapshots, .crashes], milliseconds: 3_000)
        .drawingAll()
    static let network = Hunt(certain: [.loss, .duplication, .delay], allowed: [.partitions, .crashes])
    static let partitions = Hunt(
        certain: [.partitions, .crashes, .delay], allowed: [.clockJumps, .pauses, .loss, .slowDisks])
    static let powerLoss = Hunt(certain: [.powerLoss, .crashes], allowed: [.partitions, .slowDisks, .loss, .delay])
    static let slowDisks = Hunt(
        certain: [.slowDisks, .partitions], allowed: [.powerLoss, .crashes, .delay, .pauses, .loss])
    static let snapshots = Hunt(
        certain: [.snapshots, .powerLoss, .partitions], allowed: [.crashes, .loss, .slowDisks, .delay])
    static let members = Hunt(
        certain: [.members], allowed: [.partitions, .crashes, .delay, .loss, .transfers, .pauses, .slowDisks],
        milliseconds: 3_000)
    static let memberSnapshots = Hunt(
        certain: [.members, .snapshots, .crashes], allowed: [.partitions, .delay, .loss, .transfers],
        milliseconds: 3_000)
    static let leases = Hunt(
        certain: [.partitions, .transfers, .clockJumps], allowed: [.delay, .pauses, .crashes, .slowDisks],
        leaseReads: true)
    static let transfers = Hunt(
        certain: [.transfers, .members], allowed: [.partitions, .loss, .delay, .crashes, .pauses])
    static let far = Hunt(
        certain: [.distance], allowed: [.loss, .crashes, .partitions], milliseconds: 4_000, healing: 60_000)
    static let rot = Hunt(certain: [.rot, .crashes], allowed: [.partitions, .powerLoss, .delay], milliseconds: 3_000)
    static let rotFar = Hunt(
        certain: [.rot, .crashes, .distance], allowed: [.partitions, .delay], healing: 60_000)
    static let rotSnapshots = Hunt(
        certain: [.rot, .snapshots, .crashes, .powerLoss], allowed: [.partitions, .delay], milliseconds: 3_000)
    static let tupleFiles = Hunt(
        certain: [.tupleFiles, .snapshots, .crashes, .powerLoss], allowed: [.partitions, .slowDisks]
    ).drawingAll()
    static let calmTupleFiles = Hunt(certain: [.tupleFiles, .snapshots], allowed: [], clients: 6, milliseconds: 3_000)
        .drawingAll()
    static let rottenTupleFiles = Hunt(
        certain: [.tupleFiles, .snapshots, .rot], allowed: [.crashes, .partitions], servers: 3, milliseconds: 3_000)
    static let costly = Hunt(certain: [.costlyCommands], allowed: [], servers: 3).drawingAll()
    static let costlyTupleFiles = Hunt(
        certain: [.costlyCommands, .tupleFiles, .snapshots, .crashes], allowed: [], servers: 3
    ).drawingAll()
    static let workers = Hunt(certain: [.workers], allowed: [], servers: 3, clients: 2).drawingAll()
    static let fullQueues = Hunt(certain: [.workers, .smallMemories], allowed: [], servers: 3, clients: 2).drawingAll()
    static let oldCopies = Hunt(certain: [.oldCopies, .crashes], allowed: [.partitions, .pauses], milliseconds: 3_000)
    static let overload = Hunt(
        certain: [.overload], allowed: [], servers: 3, clients: 1, milliseconds: 4_000, calm: nil)
    static let slowMachines = Hunt(certain: [.slowMachines], allowed: [], servers: 3)
    static let floods = Hunt(certain: [.floods], allowed: [], servers: 3)
    static let newVolumes = Hunt(certain: [.newVolumes], allowed: [], servers: 3)
    static let failingDisks = Hunt(
        certain: [.failingSync, .crashes, .powerLoss], allowed: [.partitions, .slowDisks])
    static let fullDisks = Hunt(certain: [.fullDisks], allowed: [.partitions, .crashes, .powerLoss, .snapshots])
    static let clocks = Hunt(
        certain: [.clockJumps], allowed: [.crashes, .partitions, .clientDeaths], healing: 6_000)
    static let upgrades = Hunt(certain: [.upgrades], allowed: [.crashes, .partitions, .members], milliseconds: 3_000)
}
