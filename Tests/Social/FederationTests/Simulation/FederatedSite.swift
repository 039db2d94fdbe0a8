import Raft
import Replica
import TupleJSON
import TupleSpace

@testable import Federation
@testable import Simulation

/// A site of three servers with one person, who posts, boosts, and follows the person of the other site: see `SiteTuples`.
final class FederatedSite {
    let number: Int
    let person: String
    let name: String
    let address: SiteAddress
    let cluster: SimulatedCluster
    unowned let world: FederatedWorld
    private(set) var gateways: [FederatedGateway] = []
    private var restarts: [Int: UInt64] = [:]
    private var nextPost = 1
    private var lastTask = 0
    private var lastNumber = 0
    /// Posts whose deletion was undone.
    var undeleted: Set<Int> = []
    private var random: SeededRandom

    init(number: Int, person: String, seed: UInt64, in world: FederatedWorld) {
        (self.number, self.person, self.world) = (number, person, world)
        name = ["a.example", "b.example"][number]
        guard let address = SiteAddress("https://\(name)") else { preconditionFailure("no address") }
        self.address = address
        random = SeededRandom(seed: seed)
        // A run takes minutes, so slow clocks save many events.
        cluster = .scripted(servers: 3, seed: seed) { settings in
            settings.raft.electionTimeoutMilliseconds = 3_000..<6_000
            settings.raft.heartbeatMilliseconds = 1_000
            settings.resendMilliseconds = 2_000
        }
        cluster.mayRepeatTuples = true
        cluster.tick = 150_000_000...250_000_000
        gateways = (0..<3).map { FederatedGateway(server: $0, of: self) }
    }

    var other: FederatedSite { world.sites[1 - number] }
    /// The name by which the other site knows the person.
    var fullName: String { "\(person)@\(name)" }

    /// Milliseconds since 1970.
    var time: UInt64 { SimulatedServer.rightTime(cluster.now) }

    func advance(isActive: Bool) {
        for (server, time) in restarts where time <= world.now {
            restarts[server] = nil
            cluster.restart(server)
            gateways[server].start()
        }
        for gateway in gateways { gateway.advance() }
        guard isActive, random.chance(percent: 8), let gateway = random.pick(gateways.filter(\.isReady)) else { return }
        switch random.below(20) {
        case 0..<7:
            gateway.post(nextPost)
            nextPost += 1
        case 7..<10:
            gateway.postForFollowers(nextPost)
            nextPost += 1
        case 10: gateway.delete(random.within(1...nextPost))
        case 11: gateway.undelete(random.within(1...nextPost))
        case 12..<15: gateway.follow()
        case 15: gateway.unfollow(isForLong: random.chance(percent: 50))
        case 16: gateway.removeFollower()
        case 17, 18: gateway.boost(random.within(1...5))
        default: gateway.undoBoost(random.within(1...5))
        }
    }

    /// A number that no other tuple of this site has.
    func nextNumber() -> Int {
        lastNumber += 1
        return lastNumber
    }

    /// A number that no earlier request had, because responses may be late.
    func nextTask() -> Int {
        lastTask += 1
        return lastTask
    }

    func receive(_ body: [UInt8], at server: Int, _ answer: @escaping (Int) -> Void) {
        gateways[server].receive(body, answer)
    }

    // MARK: - Faults

    func crash(_ server: Int, restart time: UInt64) {
        guard cluster.isUp(server) else { return }
        cluster.crash(server)
        gateways[server].stop()
        restarts[server] = time
    }

    func heal() {
        cluster.healNetwork()
        for server in restarts.keys { restarts[server] = 0 }
    }

    // MARK: - State

    /// The tuples in a space, as a server has them now.
    func tuples(_ space: String, _ template: Template, at server: Int) -> [StoredTuple] {
        let query = Query.readAll(space: space, template: template, page: Page(limit: Limits.pageTuples))
        guard case .tuples(let tuples, _)? = cluster.machine(server)?.answer(query) else { return [] }
        return tuples
    }

    func all(_ space: String, _ template: Template) -> [StoredTuple] {
        let latest = (0..<3).max { cluster.appliedIndex($0) < cluster.appliedIndex($1) } ?? 0
        return tuples(space, template, at: latest)
    }

    /// Whether nothing is left to send, except to the dead instance.
    var isIdle: Bool {
        let records = all(FederationSpaces.hosts, HostRecord.template()).compactMap { HostRecord($0.tuple.fields) }
        let late = all(FederationSpaces.hosts, LateRecord.template).compactMap { LateRecord($0.tuple.fields) }
        let deletions = all(FederationSpaces.out, OutboxEntry.template).filter {
            $0.tuple.fields[1].text == OutboxEntry.Action.deleting.rawValue
        }
        return gateways.allSatisfy(\.isIdle) && !gateways[0].hasWork(at: time) && deletions.isEmpty
            && records.allSatisfy { $0.nextTry == 0 || $0.host == FederatedWorld.deadHost }
            && late.allSatisfy { $0.host == FederatedWorld.deadHost }
    }

    var state: String {
        let records = all(FederationSpaces.hosts, HostRecord.template()).compactMap { HostRecord($0.tuple.fields) }
        return "\(name): \(records), \(gateways.map(\.isIdle))"
    }
}
