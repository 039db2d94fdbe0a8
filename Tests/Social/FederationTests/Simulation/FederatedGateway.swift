import TestIDs
import TupleSpace

@testable import Federation
@testable import Simulation

/// One server's part in federation: it writes the user's outbox entries, receives activities, and delivers if it has
/// the claim.
final class FederatedGateway {
    let server: Int
    unowned let site: FederatedSite
    private var client: SimulatedClient?
    /// The callbacks of the operations that wait for their replies.
    private var waiting: [(operation: UInt64, then: (Reply) -> Void)] = []
    private(set) var sender: FederatedSender?
    private var nextLook: UInt64 = 0
    private var isClaiming = false
    /// Work that this server does later, for the planted faults.
    private var postponed: (time: UInt64, work: () -> Void)?
    private(set) var life = 0

    init(server: Int, of site: FederatedSite) {
        (self.server, self.site) = (server, site)
        start()
    }

    var isReady: Bool { client?.isOpen == true && site.cluster.isUp(server) }
    var isIdle: Bool { isReady && sender == nil && waiting.isEmpty }

    func start() {
        let cluster = site.cluster
        let client = SimulatedClient(
            number: cluster.clients.count, random: cluster.random.fork(), options: cluster.options, isScripted: true)
        cluster.clients.append(client)
        client.openSession(in: cluster)
        self.client = client
    }

    /// The process dies, with everything that it had begun.
    func stop() {
        client?.die(in: site.cluster)
        (client, sender, postponed, isClaiming) = (nil, nil, nil, false)
        waiting.removeAll()
        life += 1
    }

    func run(_ transaction: Transaction, then: @escaping (Reply) -> Void = { _ in }) {
        guard let client else { return }
        waiting.append((site.cluster.begin(.statement(transaction), by: client, at: server), then))
    }

    /// Waits until this server has everything that the cluster has now.
    func catchUp(then: @escaping () -> Void) {
        guard let client else { return }
        let query = Query.count(space: SiteTuples.relations, template: Template([.any]))
        waiting.append((site.cluster.begin(query, .linearizable, by: client, at: server), { _ in then() }))
    }

    func postpone(by milliseconds: UInt64, _ work: @escaping () -> Void) {
        postponed = (site.world.now + milliseconds, work)
    }

    func advance() {
        if client?.state == SimulatedClient.SessionState.none {
            // The server was cut off for so long that its session has ended.
            stop()
            start()
        }
        guard let client, isReady else { return }
        for (operation, then) in waiting {
            guard let reply = client.replies[operation] else { continue }
            waiting.removeAll { $0.operation == operation }
            then(reply)
        }
        if let (time, work) = postponed, time <= site.world.now {
            postponed = nil
            work()
        }
        if let sender {
            sender.advance()
            if sender.isDone { self.sender = nil }
        } else if site.world.now >= nextLook, !isClaiming {
            // Servers take turns, so that the next one sends only if the first is gone.
            nextLook = site.world.now + 3_000 + 1_000 * UInt64(server)
            if hasWork(at: site.time) { claim() }
        }
    }

    func tuples(_ space: String, _ template: Template) -> [StoredTuple] { site.tuples(space, template, at: server) }

    // MARK: - Sending

    func hasWork(at now: UInt64) -> Bool {
        let settled = tuples(FederationSpaces.hosts, SettledRecord.template).first.flatMap {
            SettledRecord($0.tuple.fields)
        }
        let newest = tuples(FederationSpaces.out, OutboxEntry.template).last?.id ?? 0
        let isDue = settled.map { $0.nextTry != 0 && $0.nextTry <= now } ?? false
        return newest > settled?.entry ?? 0 || isDue || !tuples(FederationSpaces.hosts, HeardRecord.template).isEmpty
    }

    private func claim() {
        isClaiming = true
        let claim = FederatedSender.Claim(number: site.cluster.random.next() >> 1)
        let absent = Transaction.Step.absent(space: FederationSpaces.hosts, .init(FederatedSender.Claim.any))
        run(Transaction([.init(.always, [absent, claim.step])])) { [self] reply in
            isClaiming = false
            if case .statement = reply { sender = FederatedSender(claim, at: self) }
        }
    }

    /// Notes that the other site has sent something, if it was unreachable.
    func hear(from host: String) {
        let records = tuples(FederationSpaces.hosts, HostRecord.template(of: host))
        guard records.contains(where: { HostRecord($0.tuple.fields)?.silentSince != 0 }) else { return }
        let heard = HeardRecord(host: host).fields
        let absent = Transaction.Step.absent(
            space: FederationSpaces.hosts, .init(Template(heard.map { .literal($0) })))
        run(Transaction([.init(.always, [absent, .write(heard, to: FederationSpaces.hosts)])]))
    }
}
