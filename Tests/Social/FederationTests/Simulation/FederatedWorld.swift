import Simulation
import TupleJSON
import TupleSpace

@testable import Federation

/// Two sites, each with a whole cluster, and a bad network between them. One seed decides everything.
///
/// People at both sites post, follow each other, boost, and undo all of that. Then all faults end, and the sites must agree: see `difference`.
final class FederatedWorld {
    /// Faults that are planted to prove that the simulation finds them.
    enum Mutation: CaseIterable {
        /// The outbox entry is written after its post, and not together with it.
        case entryApart
        /// The `SeenActivity` is written before its effects.
        case markApart
        /// An activity counts as sent before the other site has responded.
        case sentApart
        /// A follower is written first, and the `Accept` later.
        case acceptApart
    }

    struct Profile {
        /// The number of lost and of duplicated messages between the sites, out of 100.
        var lost = 0
        var duplicated = 0
        /// Milliseconds.
        var longestDelay: UInt64 = 100
        /// The milliseconds until the next fault, on average.
        var calm: UInt64 = 60_000
        var hasDeadServer = false
    }

    private enum Message {
        case request([UInt8], from: Int, server: Int, life: Int, task: Int)
        case answer(Int, to: Int, server: Int, life: Int, task: Int)
    }

    static let deadHost = "dead.example"
    /// The time between two looks at everything, in milliseconds.
    static let step: UInt64 = 200

    private let seed: UInt64
    let mutation: Mutation?
    private(set) var sites: [FederatedSite] = []
    private(set) var random: SeededRandom
    let profile: Profile
    /// Messages between the sites, by the time at which they arrive.
    private var messages: [(time: UInt64, message: Message)] = []
    private var nextFault: UInt64 = 0
    /// Whether no message between the sites arrives until then.
    private var blackoutEnds: UInt64 = 0
    private var isHealed = false
    private(set) var now: UInt64 = 0

    init(seed: UInt64, mutation: Mutation? = nil) {
        (self.seed, self.mutation) = (seed, mutation)
        random = SeededRandom(seed: seed)
        var profile = Profile()
        profile.lost = random.pick([0, 5, 30]) ?? 0
        profile.duplicated = random.pick([0, 10, 50]) ?? 0
        profile.longestDelay = random.pick([100, 3_000, 15_000]) ?? 100
        profile.calm = random.pick([5_000, 20_000, 60_000]) ?? 60_000
        profile.hasDeadServer = random.chance(percent: 30)
        self.profile = profile
        for (number, name) in ["ada", "bea"].enumerated() {
            sites.append(FederatedSite(number: number, person: name, seed: random.next(), in: self))
        }
    }

    // MARK: - The run

    /// - Returns: what is wrong at the end; nil if everything has arrived.
    func run(milliseconds: UInt64 = 120_000) -> String? {
        nextFault = random.within(1...profile.calm)
        while now < milliseconds { if let violation = advance() { return violation } }
        heal()
        // Unreachable instances are tried again after hours at most, or when they send something.
        let end = now + 12 * 3_600_000
        while now < end {
            if let violation = advance() { return violation }
            guard now % 5_000 == 0, sites.allSatisfy(\.isIdle) else { continue }
            return difference() ?? writesWhenIdle()
        }
        return "after hours, there is still something to send: \(sites.map(\.state))"
    }

    private func advance() -> String? {
        now += Self.step
        for site in sites {
            site.cluster.run(milliseconds: Self.step)
            if let violation = site.cluster.violationText { return violation }
        }
        if !isHealed, now >= nextFault { injectFault() }
        while let next = messages.first, next.time <= now {
            messages.removeFirst()
            deliver(next.message)
        }
        for site in sites { site.advance(isActive: !isHealed) }
        return nil
    }

    private func injectFault() {
        nextFault = now + random.within(1...2 * profile.calm)
        guard let site = random.pick(sites) else { return }
        switch random.below(5) {
        case 0: blackoutEnds = now + random.within(1...60_000)
        case 1: site.cluster.healNetwork()
        case 2: site.cluster.isolate(random.below(3))
        default: site.crash(random.below(3), restart: now + random.within(1_000...40_000))
        }
    }

    private func heal() {
        isHealed = true
        blackoutEnds = 0
        for site in sites { site.heal() }
    }

    /// A cluster without anything to send must not write. This takes as long as the run itself, so only some runs check it.
    private func writesWhenIdle() -> String? {
        guard !profile.hasDeadServer, seed % 4 == 0 else { return nil }
        // The sessions of servers that have crashed end within a minute, which is written.
        let (expired, end) = (now + 70_000, now + 120_000)
        while now < expired { if let violation = advance() { return violation } }
        let before = sites.map(\.cluster.commit)
        while now < end { if let violation = advance() { return violation } }
        return sites.map(\.cluster.commit) == before ? nil : "an idle cluster writes"
    }

    // MARK: - The network between the sites

    func send(_ body: [UInt8], from site: FederatedSite, server: Int, life: Int, task: Int) {
        let message = Message.request(body, from: site.number, server: server, life: life, task: task)
        carry(message)
        if !isHealed, random.chance(percent: profile.duplicated) { carry(message) }
    }

    func answer(_ status: Int, to site: Int, server: Int, life: Int, task: Int) {
        carry(.answer(status, to: site, server: server, life: life, task: task))
    }

    private func carry(_ message: Message) {
        guard isHealed || !random.chance(percent: profile.lost) else { return }
        let time = now + (isHealed ? 100 : random.within(1...profile.longestDelay))
        let place = messages.firstIndex { $0.time > time } ?? messages.count
        messages.insert((time, message), at: place)
    }

    private func deliver(_ message: Message) {
        guard now >= blackoutEnds else { return }
        switch message {
        case .request(let body, let from, let server, let life, let task):
            sites[1 - from].receive(body, at: random.below(3)) { [self] status in
                answer(status, to: from, server: server, life: life, task: task)
            }
        case .answer(let status, let to, let server, let life, let task):
            sites[to].gateways[server].sender?.hear(status, to: task, life: life)
        }
    }
}
