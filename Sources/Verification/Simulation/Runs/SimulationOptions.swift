import Blobs
import Raft
import Replica
import TupleSpace
import WriteAheadLog

/// The kinds of faults. A run chooses from those that its options allow.
package struct Faults: OptionSet, Sendable, Hashable {
    package let rawValue: UInt32
    package init(rawValue: UInt32) { self.rawValue = rawValue }

    package static let loss = Faults(rawValue: 1 << 0)
    package static let duplication = Faults(rawValue: 1 << 1)
    /// Long delays, which also change the order of messages.
    package static let delay = Faults(rawValue: 1 << 2)
    package static let partitions = Faults(rawValue: 1 << 3)
    /// The process dies. The operating system keeps its unsynced writes.
    package static let crashes = Faults(rawValue: 1 << 4)
    /// The power fails, and unsynced data is lost or torn.
    package static let powerLoss = Faults(rawValue: 1 << 5)
    package static let slowDisks = Faults(rawValue: 1 << 6)
    package static let failingSync = Faults(rawValue: 1 << 7)
    package static let fullDisks = Faults(rawValue: 1 << 8)
    /// Wall clocks jump, and monotonic clocks run too fast or too slowly.
    package static let clockJumps = Faults(rawValue: 1 << 9)
    /// A process stops for some time, perhaps between two of its effects.
    package static let pauses = Faults(rawValue: 1 << 10)
    /// Servers take snapshots often, and keep short logs.
    package static let snapshots = Faults(rawValue: 1 << 11)
    package static let clientDeaths = Faults(rawValue: 1 << 12)
    package static let clientLoss = Faults(rawValue: 1 << 13)

    /// Bits of log segments and snapshots are inverted on the disk, but only on a minority of the servers before they are repaired.
    package static let rot = Faults(rawValue: 1 << 14)
    /// Servers are far apart, with 0.1 to 300 ms in one direction.
    package static let distance = Faults(rawValue: 1 << 15)
    /// An operator changes the members.
    package static let members = Faults(rawValue: 1 << 16)
    /// An operator moves leadership, sometimes before stopping a server.
    package static let transfers = Faults(rawValue: 1 << 17)
    /// Servers begin with an older program, and restart with the current one, one after another.
    package static let upgrades = Faults(rawValue: 1 << 18)

    /// A server's disk is replaced with an older copy of itself, while other servers know what it had.
    package static let oldCopies = Faults(rawValue: 1 << 19)

    /// Under a steady load, links and disks become too slow for it, and bursts of writes arrive.
    package static let overload = Faults(rawValue: 1 << 20)

    /// One direction of a link, one machine's uplink, downlink or disk, or all links or disks stay slow.
    package static let slowMachines = Faults(rawValue: 1 << 21)
    /// One user writes more than the links carry.
    package static let floods = Faults(rawValue: 1 << 22)
    /// An operator replaces the volumes of all servers in turn, each after all servers are ready. The servers have blobs.
    package static let newVolumes = Faults(rawValue: 1 << 23)

    /// Servers move tuples to their tuple files, and take snapshots often.
    package static let tupleFiles = Faults(rawValue: 1 << 24)

    /// Clients send transactions and takes that use up the budget of a command, and their shares of work.
    package static let costlyCommands = Faults(rawValue: 1 << 25)
    /// Servers have memory for a few hundred tuples.
    package static let smallMemories = Faults(rawValue: 1 << 26)
    static let limits: Faults = [.costlyCommands, .smallMemories]

    /// The clients are workers of queues, which die, stall and repeat requests. No seed draws this: it must be among the certain faults.
    package static let workers = Faults(rawValue: 1 << 27)

    /// The cluster must work while one of these faults lasts, so a run with one of them has no other fault.
    static let lasting: [Faults] = [.slowMachines, .floods, .newVolumes]

    package static let all = Faults(rawValue: (1 << 28) - 1)
    package static let none: Faults = []

    /// With these faults, a restored server might not soon hear what it had.
    static let notWithOldCopies: Faults = [
        .loss, .delay, .failingSync, .fullDisks, .rot, .distance, .members, .transfers, .upgrades,
    ]

    /// The work that these faults cause goes on after they have ended, so the time of the recovery would say nothing about the overload.
    static let notWithOverload: Faults = [.rot, .distance, .members, .upgrades]

    /// Each fault with its name, in the order of their bits.
    package static let names: [(fault: Faults, name: String)] = [
        (.loss, "loss"), (.duplication, "duplication"), (.delay, "delay"), (.partitions, "partitions"),
        (.crashes, "crashes"), (.powerLoss, "power loss"), (.slowDisks, "slow disks"), (.failingSync, "failing sync"),
        (.fullDisks, "full disks"), (.clockJumps, "clock jumps"), (.pauses, "pauses"), (.snapshots, "snapshots"),
        (.clientDeaths, "client deaths"), (.clientLoss, "client loss"), (.rot, "rot"), (.distance, "distance"),
        (.members, "members"), (.transfers, "transfers"), (.upgrades, "upgrades"),
        (.oldCopies, "old copies"), (.overload, "overload"), (.slowMachines, "slow machines"), (.floods, "floods"),
        (.newVolumes, "new volumes"), (.tupleFiles, "tuple files"), (.costlyCommands, "costly commands"),
        (.smallMemories, "small memories"), (.workers, "workers"),
    ]

    /// The name on a command line, without spaces.
    package static func argument(_ name: String) -> String {
        String(name.map { $0 == " " ? "-" : $0 })
    }

    /// Reads the names on a command line, which are separated by commas; "none" means no fault. Returns nil if a name is unknown.
    package init?(arguments: String) {
        self = []
        if arguments == "none" { return }
        for word in arguments.split(separator: ",") {
            guard let found = Faults.names.first(where: { Faults.argument($0.name) == word }) else { return nil }
            insert(found.fault)
        }
    }

    var reachesLimits: Bool { !isDisjoint(with: .limits) }
    var isLasting: Bool { Self.lasting.contains(self) }

    package var description: String {
        Faults.names.filter { contains($0.fault) }.map(\.name).joined(separator: ", ")
    }
}

/// The options of a run. Together with the seed, they decide everything.
package struct SimulationOptions: Sendable {
    /// The number of servers. If this is nil, the seed chooses 1 to 7, and mostly 3 or 5.
    package var servers: Int?
    /// The number of clients. If this is nil, the seed chooses it.
    package var clients: Int?
    /// The virtual time of the phase with faults. It is four times as long with `overload`, which needs time to build up.
    package var faultMilliseconds: UInt64 = 4_000
    /// The virtual time in which the cluster must recover completely after the faults.
    package var healingMilliseconds: UInt64 = 60_000
    package var allowedFaults: Faults = .all
    /// Allowed faults that happen in every run.
    package var certainFaults: Faults = []
    /// The longest time between two faults. If this is nil, the seed chooses it.
    package var calmMilliseconds: UInt64?
    /// Whether leaders answer reads under a lease. If this is nil, the seed chooses it.
    package var leaseReads: Bool?
    /// The pause of clients between operations. If this is nil, the seed chooses it.
    package var thinkMilliseconds: ClosedRange<UInt64>?
    /// The number of machines on which new members can start. Nil means three if members change.
    package var spares: Int?
    /// The delay of every link in one direction, in milliseconds. If this is nil, the seed chooses it.
    package var linkMilliseconds: Double?
    /// The numbers of the faults that may happen, counted from 0. Nil allows all faults. Shrinking uses this.
    package var onlyFaults: Set<Int>?
    /// The maximum number of operations of each client. Nil means no limit.
    package var operations: Int?
    /// Whether clients only write, take and read, as before feature level 3. Seeds then give the same runs as before.
    package var usesPlainOperations = false
    /// Whether the run has so few operations that the Wing & Gong checker can check all of them.
    package var isSmallHistory = false
    /// Whether servers sleep until something is due, as real ones do. Otherwise they wake every few milliseconds, which hides a task that is never
    /// planned. If this is nil, the seed chooses it, unless safeguards are missing.
    package var sleepsUntilDue: Bool?
    package var mutations: Mutations = []
    package var replicaMutations: ReplicaMutations = []
    package var storageMutations: StorageMutations = []
    package var tupleMutations: TupleMutations = []
    package var blobMutations: BlobMutations = []
    /// The number of lines in the readable trace; 0 makes none.
    package var traceLines = 0
    /// Whether to keep a `RunRecording`. That changes nothing in the run.
    package var isRecorded = false

    package init() {}

    /// Whether all safeguards are in place.
    var isComplete: Bool {
        mutations.isEmpty && replicaMutations.isEmpty && storageMutations.isEmpty && tupleMutations.isEmpty
            && blobMutations.isEmpty
    }
}

extension SimulationOptions {
    /// The arguments of `starling simulate` for all options that differ from the defaults.
    package var arguments: String {
        let usual = SimulationOptions()
        var words: [String] = []
        if allowedFaults != usual.allowedFaults {
            let names = Faults.names.filter { allowedFaults.contains($0.fault) }.map { Faults.argument($0.name) }
            words.append("--faults \(names.isEmpty ? "none" : names.joined(separator: ","))")
        }
        if !certainFaults.isEmpty {
            let names = Faults.names.filter { certainFaults.contains($0.fault) }.map { Faults.argument($0.name) }
            words.append("--certain \(names.joined(separator: ","))")
        }
        if let calmMilliseconds { words.append("--calm-milliseconds \(calmMilliseconds)") }
        if let leaseReads { words.append(leaseReads ? "--lease-reads" : "--no-lease-reads") }
        let missing = KnownMutation.all.filter { $0.isApplied(self) }.map(\.name)
        if !missing.isEmpty { words.append("--without \(missing.joined(separator: ","))") }
        if let servers { words.append("--servers \(servers)") }
        if let spares { words.append("--spares \(spares)") }
        if let clients { words.append("--clients \(clients)") }
        if let operations { words.append("--operations \(operations)") }
        if let linkMilliseconds { words.append("--link-milliseconds \(linkMilliseconds)") }
        if faultMilliseconds != usual.faultMilliseconds { words.append("--milliseconds \(faultMilliseconds)") }
        if healingMilliseconds != usual.healingMilliseconds {
            words.append("--healing-milliseconds \(healingMilliseconds)")
        }
        if let onlyFaults {
            let numbers = onlyFaults.sorted().map(String.init).joined(separator: ",")
            words.append("--only \(numbers.isEmpty ? "none" : numbers)")
        }
        if usesPlainOperations { words.append("--plain") }
        if isSmallHistory { words.append("--small") }
        return words.map { " " + $0 }.joined()
    }
}

extension SimulationOptions {
    /// At its true price, a command that exhausts its budget would take a second on each simulated server.
    func tupleMutations(with faults: Faults) -> TupleMutations {
        tupleMutations.union(faults.contains(.costlyCommands) ? .pricesAreEstimated : [])
    }
}
