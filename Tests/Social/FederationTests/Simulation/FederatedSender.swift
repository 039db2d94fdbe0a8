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

    private static let patience: UInt64 = 10_000

    private let claim: Claim
    private unowned let gateway: FederatedGateway
    private var courier: Courier
    private var known: Set<UInt64>
    private var newest: UInt64
    private var errands: [Int: (errand: Courier.Errand, deadline: UInt64)] = [:]
    private var isWriting = false
    private var lastRecord: UInt64
    private(set) var isDone = false

    private var site: FederatedSite { gateway.site }

    init(_ claim: Claim, at gateway: FederatedGateway) {
        (self.claim, self.gateway, lastRecord) = (claim, gateway, gateway.site.time)
        let acts = gateway.tuples(FederationSpaces.out, OutgoingAct.template).compactMap { OutgoingAct($0) }
        (known, newest) = (Set(acts.map(\.id)), acts.last?.id ?? 0)
        courier = Courier(
            acts,
            gateway.tuples(FederationSpaces.hosts, HostRecord.template()).compactMap { HostRecord($0.tuple.fields) },
            gateway.tuples(FederationSpaces.hosts, LateRecord.template).compactMap { LateRecord($0.tuple.fields) })
    }

    private var others: Set<String> {
        let other = site.world.sites[1 - site.number].name
        return site.world.profile.hasDeadServer ? [other, FederatedWorld.deadHost] : [other]
    }

    func hosts(for act: OutgoingAct) -> Set<String> { others.filter { isRecipient($0, of: act) } }

    func isRecipient(_ host: String, of act: OutgoingAct) -> Bool {
        // The dead server shall have as much to receive as possible.
        guard host == site.other.name else { return others.contains(host) }
        switch act.action {
        case .post: return isForAll(act.object) || isFollowed(before: act)
        case .boost, .undoBoost: return isFollowed(before: act)
        default: return true
        }
    }

    private func isForAll(_ post: UInt64) -> Bool {
        guard let number = number(of: post) else { return true }
        return gateway.tuples(SiteTuples.audiences, Template([.literal(.id(number)), .any])).isEmpty
    }

    private func isFollowed(before act: OutgoingAct) -> Bool {
        let follow = SiteTuples.follow(site.other.fullName, site.person)
        return gateway.tuples(SiteTuples.relations, follow).first.map { $0.id.rawValue < act.id } ?? false
    }

    private func number(of post: UInt64) -> UInt64? { self.post(post)?.tuple.fields[1].id }

    private func post(_ id: UInt64) -> StoredTuple? {
        gateway.tuples("blog", Template([.any, .any, .any])).first { $0.id.rawValue == id }
    }

    // MARK: - Work

    func advance() {
        // Another server may be sending after the lease.
        guard site.time < lastRecord + FederationLimits.senderMilliseconds else { return isDone = true }
        followNews()
        for (number, errand) in errands.sorted(by: { $0.key < $1.key }) where errand.deadline <= site.time {
            finish(number, .silence)
        }
        for errand in courier.begin(at: site.time, self) { begin(errand) }
        record()
    }

    private func followNews() {
        let acts = gateway.tuples(FederationSpaces.out, OutgoingAct.template)
        for act in acts.compactMap({ OutgoingAct($0) }) where act.id > newest {
            courier.add(act)
            known.insert(act.id)
        }
        newest = max(newest, acts.last?.id.rawValue ?? 0)
        for act in known.subtracting(acts.map(\.id.rawValue)).sorted() {
            courier.remove(act)
            known.remove(act)
        }
        for heard in gateway.tuples(FederationSpaces.hosts, HeardRecord.template) {
            if let host = HeardRecord(heard.tuple.fields)?.host { courier.hear(from: host) }
        }
    }

    private func begin(_ errand: Courier.Errand) {
        let number = site.nextErrand()
        errands[number] = (errand, site.time + Self.patience)
        guard errand.host != FederatedWorld.deadHost else { return }
        guard let body = document(errand.act) else { return finish(number, .nothing) }
        site.world.send(body, from: site, server: gateway.server, life: gateway.life, errand: number)
        if site.world.mutation == .sentApart { finish(number, .answered(status: 202)) }
    }

    /// The document of an act, made of the current data; nil if there is nothing to send.
    private func document(_ act: OutgoingAct) -> [UInt8]? {
        let person = site.other.address.person(site.other.person)
        let object: OutgoingActivity.Object
        switch act.action {
        case .post:
            guard let note = note(act.object) else { return nil }
            object = .note(note)
        case .delete:
            guard post(act.object)?.tuple.fields[2].text != "live" else { return nil }
            object = .none
        case .boost, .undoBoost: object = .id(FederatedWorld.boosted(Int(act.post)))
        default: object = .id(person)
        }
        var activity = OutgoingActivity(act, object)
        if !act.to.isEmpty { activity.people = [person] }
        return activity.json(at: site.address).bytes
    }

    private func note(_ id: UInt64) -> OutgoingNote? {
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

    func hear(_ status: Int, to errand: Int, life: Int) {
        if life == gateway.life { finish(errand, .answered(status: status)) }
    }

    private func finish(_ number: Int, _ outcome: Courier.Outcome) {
        guard let errand = errands.removeValue(forKey: number) else { return }
        courier.finish(errand.errand, outcome, at: site.time)
    }

    // MARK: - Records

    private func record() {
        guard !isWriting else { return }
        let steps = courier.record(at: site.time)
        let next = courier.nextTime(self)
        if steps.isEmpty, errands.isEmpty, next.map({ $0 > site.time + 30_000 }) ?? true { return settle() }
        guard !steps.isEmpty || site.time >= lastRecord + 3_000 else { return }
        isWriting = true
        let began = site.time
        gateway.run(Transaction([.init(claim.isOurs, steps + [claim.step])])) { [self] reply in
            isWriting = false
            switch reply {
            case .statement:
                courier.recorded(true)
                lastRecord = began
            case .failed: courier.recorded(false)
            default: isDone = true
            }
        }
    }

    private func settle() {
        isWriting = true
        gateway.run(Transaction([.init(claim.isOurs, courier.settle(self))])) { [self] _ in isDone = true }
    }
}
