import RichText
import TestIDs
import TupleJSON
import TupleSpace

@testable import Federation

/// The work of the one server that sends for its cluster, as `FederationHTTP` does it.
final class FederatedSender: Recipients {
    struct Claim {
        static let any = Template([.literal(.string("sender")), .any, .any])
        let number: UInt64

        private var fields: [Value] { [.string("sender"), .string("claimed"), .id(number)] }
        var step: Transaction.Step {
            .write(fields, to: FederationSpaces.hosts, lease: .milliseconds(FederationLimits.senderMilliseconds))
        }
        var isOurs: Transaction.Guard {
            .take(space: FederationSpaces.hosts, .init(Template(fields.map { .literal($0) })))
        }
    }

    private static let timeout: UInt64 = 10_000

    private let claim: Claim
    private unowned let gateway: FederatedGateway
    private var scheduler: DeliveryScheduler
    private var known: Set<TupleID>
    private var newest: TupleID
    private var tasks: [Int: (task: DeliveryScheduler.DeliveryTask, deadline: UInt64)] = [:]
    private var isWriting = false
    private var lastRecord: UInt64
    private(set) var isDone = false

    private var site: FederatedSite { gateway.site }

    init(_ claim: Claim, at gateway: FederatedGateway) {
        (self.claim, self.gateway, lastRecord) = (claim, gateway, gateway.site.time)
        let entries = gateway.tuples(FederationSpaces.out, OutboxEntry.template).compactMap { OutboxEntry($0) }
        (known, newest) = (Set(entries.map(\.id)), entries.last?.id ?? 0)
        scheduler = DeliveryScheduler(
            entries,
            gateway.tuples(FederationSpaces.hosts, HostRecord.template()).compactMap { HostRecord($0.tuple.fields) },
            gateway.tuples(FederationSpaces.hosts, LateRecord.template).compactMap { LateRecord($0.tuple.fields) })
    }

    private var others: Set<String> {
        let other = site.world.sites[1 - site.number].name
        return site.world.profile.hasDeadServer ? [other, FederatedWorld.deadHost] : [other]
    }

    func hosts(for entry: OutboxEntry) -> Set<String> { others.filter { isRecipient($0, of: entry) } }

    func isRecipient(_ host: String, of entry: OutboxEntry) -> Bool {
        // The dead instance should have as much to receive as possible.
        guard host == site.other.name else { return others.contains(host) }
        switch entry.action {
        case .post: return isForAll(entry.object) || isFollowed(before: entry)
        case .boost, .undoBoost: return isFollowed(before: entry)
        default: return true
        }
    }

    private func isForAll(_ post: TupleID) -> Bool {
        guard let number = number(of: post) else { return true }
        return gateway.tuples(SiteTuples.audiences, Template([.literal(.id(number)), .any])).isEmpty
    }

    private func isFollowed(before entry: OutboxEntry) -> Bool {
        let follow = SiteTuples.follow(site.other.fullName, site.person)
        return gateway.tuples(SiteTuples.relations, follow).first.map { $0.id < entry.id } ?? false
    }

    private func number(of post: TupleID) -> UInt64? { self.post(post)?.tuple.fields[1].id }

    private func post(_ id: TupleID) -> StoredTuple? {
        gateway.tuples("blog", Template([.any, .any, .any])).first { $0.id == id }
    }

    // MARK: - Work

    func advance() {
        // Another server may be sending after the lease.
        guard site.time < lastRecord + FederationLimits.senderMilliseconds else { return isDone = true }
        followNews()
        for (number, task) in tasks.sorted(by: { $0.key < $1.key }) where task.deadline <= site.time {
            finish(number, .silence)
        }
        for task in scheduler.begin(at: site.time, self) { begin(task) }
        record()
    }

    private func followNews() {
        let entries = gateway.tuples(FederationSpaces.out, OutboxEntry.template)
        for entry in entries.compactMap({ OutboxEntry($0) }) where entry.id > newest {
            scheduler.add(entry)
            known.insert(entry.id)
        }
        newest = max(newest, entries.last?.id ?? 0)
        for entry in known.subtracting(entries.map(\.id)).sorted() {
            scheduler.remove(entry)
            known.remove(entry)
        }
        for heard in gateway.tuples(FederationSpaces.hosts, HeardRecord.template) {
            if let host = HeardRecord(heard.tuple.fields)?.host { scheduler.hear(from: host) }
        }
    }

    private func begin(_ task: DeliveryScheduler.DeliveryTask) {
        let number = site.nextTask()
        tasks[number] = (task, site.time + Self.timeout)
        guard task.host != FederatedWorld.deadHost else { return }
        guard let body = document(task.entry) else { return finish(number, .nothing) }
        site.world.send(body, from: site, server: gateway.server, life: gateway.life, task: number)
        if site.world.mutation == .sentApart { finish(number, .answered(status: 202)) }
    }

    /// The document of an activity, made of the current data; nil if there is nothing to send.
    private func document(_ entry: OutboxEntry) -> [UInt8]? {
        let person = site.other.address.person(site.other.person)
        let object: OutgoingActivity.Object
        switch entry.action {
        case .post:
            guard let note = note(entry.object) else { return nil }
            object = .note(note)
        case .delete:
            guard post(entry.object)?.tuple.fields[2].text != "live" else { return nil }
            object = .none
        case .boost, .undoBoost: object = .id(FederatedWorld.boosted(Int(entry.post.rawValue)))
        default: object = .id(person)
        }
        var activity = OutgoingActivity(entry, object)
        if !entry.to.isEmpty { activity.people = [person] }
        return activity.json(at: site.address).bytes
    }

    private func note(_ id: TupleID) -> OutgoingNote? {
        guard let post = post(id), let number = post.tuple.fields[1].id, post.tuple.fields[2].text == "live" else {
            return nil
        }
        let isForAll = isForAll(id)
        var note = OutgoingNote(
            id: id, author: site.person, url: "", published: post.id.milliseconds,
            audience: isForAll ? .public : .private, content: "<p>\(number)</p>")
        let other = site.other
        if isForAll { note.mentions = [.init(id: other.address.person(other.person), name: other.fullName)] }
        return note
    }

    func hear(_ status: Int, to task: Int, life: Int) {
        if life == gateway.life { finish(task, .answered(status: status)) }
    }

    private func finish(_ number: Int, _ outcome: DeliveryScheduler.Outcome) {
        guard let task = tasks.removeValue(forKey: number) else { return }
        scheduler.finish(task.task, outcome, at: site.time)
    }

    // MARK: - Records

    private func record() {
        guard !isWriting else { return }
        let steps = scheduler.record(at: site.time)
        let next = scheduler.nextTime(self)
        if steps.isEmpty, tasks.isEmpty, next.map({ $0 > site.time + 30_000 }) ?? true { return settle() }
        guard !steps.isEmpty || site.time >= lastRecord + 3_000 else { return }
        isWriting = true
        let began = site.time
        gateway.run(Transaction([.init(claim.isOurs, steps + [claim.step])])) { [self] reply in
            isWriting = false
            switch reply {
            case .statement:
                scheduler.recorded(true)
                lastRecord = began
            case .failed: scheduler.recorded(false)
            default: isDone = true
            }
        }
    }

    private func settle() {
        isWriting = true
        gateway.run(Transaction([.init(claim.isOurs, scheduler.settle(self))])) { [self] _ in isDone = true }
    }
}
