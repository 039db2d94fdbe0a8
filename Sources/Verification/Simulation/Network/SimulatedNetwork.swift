import Replica

/// The network between servers, and between clients and servers. It decides which messages arrive, when, and how often.
struct SimulatedNetwork {
    /// The quality of the network, apart from broken links.
    struct FaultProfile: Sendable {
        var lossPerMillion = 0
        var duplicationPerMillion = 0
        /// The number of messages with a long delay.
        var detourPerMillion = 0
        /// The usual delay in nanoseconds.
        var latency: ClosedRange<UInt64> = 50_000...400_000
        var detour: ClosedRange<UInt64> = 1_000_000...200_000_000
        var clientLossPerMillion = 0
    }

    let servers: Int
    var profile = FaultProfile()
    private var random: SeededRandom
    /// Whether the link `from * servers + to` is broken.
    private var blocked: [Bool]
    /// Whether clients cannot reach a server.
    private var unreachable: [Bool]
    /// The minimum delay of each link in nanoseconds. It depends on the distance, and is no fault.
    var distances: [UInt64]
    private(set) var lost: UInt64 = 0

    init(servers: Int, random: SeededRandom) {
        self.servers = servers
        self.random = random
        blocked = Array(repeating: false, count: servers * servers)
        unreachable = Array(repeating: false, count: servers)
        distances = Array(repeating: 0, count: servers * servers)
    }

    // MARK: - Partitions

    mutating func block(from: Int, to: Int) { blocked[from * servers + to] = true }
    mutating func unblock(from: Int, to: Int) { blocked[from * servers + to] = false }
    func isBlocked(from: Int, to: Int) -> Bool { blocked[from * servers + to] }
    var isWhole: Bool { !blocked.contains(true) }

    /// Breaks all links between the two sides, in both directions.
    mutating func separate(_ side: [Int], from others: [Int]) {
        for a in side {
            for b in others where a != b {
                block(from: a, to: b)
                block(from: b, to: a)
            }
        }
    }

    mutating func hideFromClients(_ server: Int) { unreachable[server] = true }

    mutating func heal() {
        for i in blocked.indices { blocked[i] = false }
        for i in unreachable.indices { unreachable[i] = false }
    }

    // MARK: - Messages

    /// The delays of a message in nanoseconds. There are none if it is lost, and two if it is duplicated.
    mutating func delays(from: Int, to: Int, haste: ReplicaEffects.Haste, bytes: Int) -> [UInt64] {
        if isBlocked(from: from, to: to) || random.chance(perMillion: profile.lossPerMillion) {
            lost += 1
            return []
        }
        let isBulk = haste == .patient
        let first = distance(from: from, to: to) + delay(isBulk: isBulk, bytes: bytes)
        guard random.chance(perMillion: profile.duplicationPerMillion) else { return [first] }
        return [first, first + delay(isBulk: isBulk, bytes: bytes)]
    }

    /// The delay of a link, with jitter of up to a tenth.
    private mutating func distance(from: Int, to: Int) -> UInt64 {
        let least = distances[from * servers + to]
        return least == 0 ? 0 : least + random.skewed(0...least / 10)
    }

    private mutating func delay(isBulk: Bool, bytes: Int) -> UInt64 {
        var delay = random.skewed(profile.latency)
        if random.chance(perMillion: profile.detourPerMillion) { delay += random.skewed(profile.detour) }
        // A gigabit per second. Bulk messages take ten times as long.
        return delay + UInt64(bytes) * (isBulk ? 80 : 8)
    }

    /// The delay between a client and a server, in either direction, or nil if the message is lost.
    mutating func clientDelay(server: Int) -> UInt64? {
        if unreachable[server] || random.chance(perMillion: profile.clientLossPerMillion) { return nil }
        return delay(isBulk: false, bytes: 100)
    }
}
