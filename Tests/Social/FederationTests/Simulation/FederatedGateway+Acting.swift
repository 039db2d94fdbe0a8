import TestIDs
import TupleSpace

@testable import Federation

/// The actions of the site's user.
extension FederatedGateway {
    private func always(_ steps: [Transaction.Step]) -> Transaction { Transaction([.init(.always, steps)]) }

    // MARK: - Posts

    func post(_ number: Int) {
        let post = Transaction.Step.write([.string("post"), .id(UInt64(number)), .string("live")], to: "blog")
        let entry = OutboxEntry(.post, by: site.person)
        guard site.world.mutation == .entryApart else {
            return run(always([post, entry.step(object: .id(ofStep: 1))]))
        }
        run(always([post])) { [self] reply in
            guard case .statement(_, let results) = reply, case .written(let id, _)? = results.last else { return }
            run(always([OutboxEntry(.post, by: site.person, object: id).step()]))
        }
    }

    func postForFollowers(_ number: Int) {
        func steps(_ audience: String) -> [Transaction.Step] {
            [
                .write([.string("post"), .id(UInt64(number)), .string("live")], to: "blog"),
                .write([.id(UInt64(number)), .string(audience)], to: SiteTuples.audiences),
                OutboxEntry(.post, by: site.person).step(object: .id(ofStep: 1)),
            ]
        }
        let follow = SiteTuples.follow(site.other.fullName, site.person)
        run(
            Transaction([
                .init(.read(space: SiteTuples.relations, .init(follow)), steps("followed")),
                .init(.always, steps("unfollowed")),
            ]))
    }

    private func template(_ number: Int, _ state: String) -> Transaction.TemplateExpression {
        .init(Template([.literal(.string("post")), .literal(.id(UInt64(number))), .literal(.string(state))]))
    }

    private func fields(_ number: Int, _ state: String) -> Transaction.TupleExpression {
        .init([.string("post"), .id(UInt64(number)), .string(state)])
    }

    func delete(_ number: Int) {
        let entry = OutboxEntry(.deleting, by: site.person, isByServer: true)
        run(
            Transaction([
                .init(
                    .read(space: "blog", template(number, "live")),
                    [.replace(step: 0, fields(number, "deleted")), entry.step(object: .id(ofStep: 0))])
            ]))
    }

    /// Undoes a deletion, if no remote user has learned of it yet.
    func undelete(_ number: Int) {
        let deleting = Transaction.TemplateExpression([
            .plain(.any), .plain(.literal(.string("deleting"))), .known(.id(ofStep: 0)), .plain(.any), .plain(.any),
        ])
        run(
            Transaction([
                .init(
                    .read(space: "blog", template(number, "deleted")),
                    [.replace(step: 0, fields(number, "live")), .take(space: FederationSpaces.out, deleting)])
            ])
        ) { [self] reply in if case .statement = reply { site.undeleted.insert(number) } }
        // The server may die before it has the response.
        site.undeleted.insert(number)
    }

    // MARK: - Boosts

    func boost(_ number: Int) {
        var entry = OutboxEntry(.boost, by: site.person)
        entry.post = TupleID(UInt64(number))
        let boost = SiteTuples.boost(number)
        run(
            always([
                .absent(space: SiteTuples.boosts, .init(boost)),
                .write([.string("boost"), .id(UInt64(number))], to: SiteTuples.boosts),
                entry.step(object: .id(ofStep: 2)),
            ]))
    }

    func undoBoost(_ number: Int) {
        var entry = OutboxEntry(.undoBoost, by: site.person)
        entry.post = TupleID(UInt64(number))
        run(
            always([
                .take(space: SiteTuples.boosts, .init(SiteTuples.boost(number))), entry.step(object: .id(ofStep: 1)),
            ]))
    }

    // MARK: - Follows

    /// An activity that goes only to the user of the other site.
    private func personal(_ action: OutboxEntry.Action, uri: String? = nil) -> OutboxEntry {
        var entry = OutboxEntry(action, by: site.person, isByServer: true)
        (entry.to, entry.uri) = ([site.other.fullName], uri)
        return entry
    }

    func follow() {
        let (own, other) = (site.person, site.other.fullName)
        let fields: [Value] = ["follow", own, other].map { .string($0) } + [.id(UInt64(site.nextNumber()))]
        run(
            always([
                .absent(space: SiteTuples.relations, .init(SiteTuples.follow(own, other))),
                .write(fields, to: SiteTuples.relations), personal(.follow).step(object: .id(ofStep: 2)),
            ]))
    }

    /// - Parameter isForLong: whether the person does not follow again at once.
    func unfollow(isForLong: Bool) {
        let (own, other) = (site.person, site.other.fullName)
        run(
            always([
                .take(space: SiteTuples.relations, .init(SiteTuples.follow(own, other))),
                .takeIfAny(space: FederationSpaces.people, .init(RemoteFollow.template(of: other, by: own))),
                personal(.undoFollow).step(object: .id(ofStep: 1)),
            ])
        ) { [self] reply in if case .statement = reply, !isForLong { follow() } }
    }

    func removeFollower() {
        let (own, other) = (site.person, site.other.fullName)
        let found = tuples(FederationSpaces.people, RemoteFollow.template(of: own, by: other)).first
        guard let found, let record = RemoteFollow(found.tuple.fields) else { return }
        run(
            always([
                .take(space: SiteTuples.relations, .init(SiteTuples.follow(other, own))),
                .take(space: FederationSpaces.people, found.exactly),
                personal(.reject, uri: record.id).step(object: .id(ofStep: 1)),
            ]))
    }
}
