import Sodium
import TestIDs
import TupleJSON
import TupleSpace

@testable import Federation

/// Receives activities from the other site.
extension FederatedGateway {
    /// How often an activity is tried if other servers change the same data.
    private static let tries = 8
    /// The sender repeats an activity that cannot be checked in this time.
    private static let timeout: UInt64 = 10_000

    /// - Parameter answer: called with the status, unless this server dies first.
    func receive(_ body: [UInt8], _ answer: @escaping (Int) -> Void) {
        guard isReady, let document = Documents.parse(body), let activity = IncomingActivity(document) else { return }
        hear(from: RemotePerson.host(of: activity.actor))
        let end = site.world.now + Self.timeout
        apply(activity, SHA256.hash(body), tries: 0, until: end, answer)
    }

    private func apply(
        _ activity: IncomingActivity, _ digest: [UInt8], tries: Int, until end: UInt64,
        _ answer: @escaping (Int) -> Void
    ) {
        guard tries < Self.tries, site.world.now <= end else { return answer(503) }
        let known = GatewayState(gateway: self)
        let interpreter = Interpreter(site: site.address, known: known, isCurrent: tries > 0)
        guard let person = known.person(id: activity.actor) else { return answer(202) }
        let kind: VerifiedActivity.Kind
        switch interpreter.effect(of: activity, by: person, isForwarded: false) {
        case .apply(let found): kind = found
        case .object(let id): kind = .boostNote(FetchedNote(FederatedWorld.note(id), by: FederatedWorld.carl))
        case .successor: return answer(202)
        case .nothing:
            // Another server may know more: see `InboxRequest.isUncertain`.
            guard tries == 0 else { return answer(202) }
            return catchUp { self.apply(activity, digest, tries: 1, until: end, answer) }
        }
        let verified = VerifiedActivity(kind, by: person, id: activity.id, digest: digest)
        if applyWithFault(verified, answer) { return }
        guard let transaction = transaction(for: verified) else { return answer(202) }
        run(transaction) { [self] reply in
            switch reply {
            case .statement: answer(202)
            case .failed(let failure) where failure.code == .statementFailed:
                // Either the activity was applied before, or the data has changed since this server read it.
                catchUp { [self] in
                    let mark = Template([.literal(.bytes(digest))])
                    if tuples(FederationSpaces.marks, mark).isEmpty {
                        apply(activity, digest, tries: tries + 1, until: end, answer)
                    } else {
                        answer(202)
                    }
                }
            default: answer(503)
            }
        }
    }

    // MARK: - Effects

    /// - Returns: nil if the activity has no effect.
    private func transaction(for verified: VerifiedActivity) -> Transaction? {
        let (name, relations) = (verified.person.name, SiteTuples.relations)
        switch verified.kind {
        case .post(let note, _):
            return SeenActivity.apply([post(note)], once: verified.digest, id: note.id)
        case .delete(let uri):
            return SeenActivity.undo(
                .take(space: "limited", .init(SiteTuples.post(uri))), [], once: verified.digest, id: uri)
        case .follow(let followed):
            return SeenActivity.apply(follow(followed, by: name, verified), once: verified.digest, id: verified.id)
        case .undo(.follow(let followed), let id):
            let record = Transaction.Step.takeIfAny(
                space: FederationSpaces.people, .init(RemoteFollow.template(of: followed, by: name)))
            let follow = Transaction.Guard.take(space: relations, .init(SiteTuples.follow(name, followed)))
            return SeenActivity.undo(follow, [record], once: verified.digest, id: id)
        case .accept(let own), .reject(let own):
            guard let steps = end(own, name, verified) else { return nil }
            return SeenActivity.apply(steps, once: verified.digest, id: verified.id)
        case .boostNote(let fetched):
            let uri = fetched.note.id
            let steps: [Transaction.Step] = [
                .absent(space: "limited", .init(SiteTuples.post(uri))), post(fetched.note),
                .write(
                    space: relations,
                    .init([.value(.string("boosted")), .value(.string(name)), .id(ofStep: 2)]), lease: .forever),
            ]
            return SeenActivity.apply(steps, once: verified.digest, id: verified.id)
        case .boost(let post):
            let boosted = SiteTuples.boosted(by: name, post.id)
            // The person may have boosted it before, and taken that back while no local user followed.
            let isPresent = !tuples(relations, boosted).isEmpty
            let new = Transaction.Step.write([.string("boosted"), .string(name), .id(post.id)], to: relations)
            let steps: [Transaction.Step] =
                isPresent
                ? [.read(space: relations, .init(boosted))] : [.absent(space: relations, .init(boosted)), new]
            return SeenActivity.apply(steps, once: verified.digest, id: verified.id)
        case .undo(.boost(let post), let id):
            let boosted = Transaction.Guard.take(space: relations, .init(SiteTuples.boosted(by: name, post.id)))
            return SeenActivity.undo(boosted, [], once: verified.digest, id: id)
        default: return nil
        }
    }

    private func post(_ note: Note) -> Transaction.Step {
        .write([.string("post"), .string(note.id), .string(note.message)], to: "limited")
    }

    private func follow(_ followed: String, by name: String, _ verified: VerifiedActivity) -> [Transaction.Step] {
        let (fact, record) = (SiteTuples.follow(name, followed), RemoteFollow(of: followed, by: name, id: verified.id))
        let isKnown = !tuples(SiteTuples.relations, fact).isEmpty
        let fields: [Value] = ["follow", name, followed].map { .string($0) } + [.id(UInt64(site.nextNumber()))]
        var accept = OutboxEntry(.accept, by: followed, isByServer: true)
        (accept.to, accept.uri) = ([name], verified.id)
        var steps: [Transaction.Step] = []
        if isKnown {
            steps.append(.read(space: SiteTuples.relations, .init(fact)))
        } else {
            steps.append(.absent(space: SiteTuples.relations, .init(fact)))
            steps.append(.write(fields, to: SiteTuples.relations))
        }
        let follow = steps.count
        let former = RemoteFollow.template(of: followed, by: name)
        steps.append(.takeIfAny(space: FederationSpaces.people, .init(former)))
        steps.append(.write(record.fields, to: FederationSpaces.people))
        if site.world.mutation != .acceptApart { steps.append(accept.step(object: .id(ofStep: follow))) }
        return steps
    }

    /// The other person has accepted the follow of the local user, or rejects it.
    private func end(_ own: String, _ other: String, _ verified: VerifiedActivity) -> [Transaction.Step]? {
        guard let follow = tuples(SiteTuples.relations, SiteTuples.follow(own, other)).first else { return nil }
        let record = Transaction.Step.takeIfAny(
            space: FederationSpaces.people, .init(RemoteFollow.template(of: other, by: own)))
        guard case .accept = verified.kind else {
            return [.take(space: SiteTuples.relations, follow.exactly), record]
        }
        let agreed = RemoteFollow(of: other, by: own, id: verified.id)
        return [
            .read(space: SiteTuples.relations, follow.exactly), record,
            .write(agreed.fields, to: FederationSpaces.people),
        ]
    }

    // MARK: - Planted faults

    /// A busy server may take seconds between two writes.
    private static let pause: UInt64 = 5_000

    /// - Returns: whether the activity was applied by a planted fault.
    private func applyWithFault(_ verified: VerifiedActivity, _ answer: @escaping (Int) -> Void) -> Bool {
        switch (site.world.mutation, verified.kind) {
        case (.markApart, .post(let note, _)):
            run(SeenActivity.apply([], once: verified.digest, id: note.id)) { [self] reply in
                guard case .statement = reply else { return answer(202) }
                postpone(by: Self.pause) { [self] in
                    run(Transaction([.init(.always, [post(note)])])) { _ in answer(202) }
                }
            }
            return true
        case (.acceptApart, .follow(let followed)):
            var accept = OutboxEntry(.accept, by: followed, isByServer: true)
            (accept.to, accept.uri) = ([verified.person.name], verified.id)
            let steps = follow(followed, by: verified.person.name, verified)
            run(SeenActivity.apply(steps, once: verified.digest, id: verified.id)) { [self] reply in
                answer(202)
                guard case .statement = reply else { return }
                postpone(by: Self.pause) { self.run(Transaction([.init(.always, [accept.step()])])) }
            }
            return true
        default: return false
        }
    }
}
