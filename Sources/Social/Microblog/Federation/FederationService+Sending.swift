import Federation
import TupleSpace

/// News for a `DeliveryScheduler`.
package enum OutgoingNews: Sendable {
    case written(OutboxEntry)
    /// The act's lease has ended, or its tuple was taken.
    case removed(UInt64)
    /// A silent server has sent something to one of our servers.
    case heard(String)
}

/// What the server that sends for the cluster needs: acts, recipients, records and the claim.
extension FederationService {
    /// The work of sending for the whole cluster. Its lease is `FederationLimits.senderMilliseconds`.
    package var claimToSend: Claim { Claim([.string("sender")], in: FederationSpaces.hosts, of: database) }

    /// The news that a courier may leave unread. A person who posts a lot writes some hundred acts an hour.
    private static let unreadNews = 10_000

    /// Everything from which a `DeliveryScheduler` begins, and everything that happens after that. The news end if this server is too busy to read them. Then
    /// begin again with a new courier.
    package func outgoing() async throws -> (
        acts: [OutboxEntry], hosts: [HostRecord], late: [LateRecord], news: AsyncStream<OutgoingNews>
    ) {
        // An index that is being built anew does not know the people whom new posts mention.
        guard index.isCurrent else { throw BlogError.reading }
        let start = try await index.position(of: server, .local)
        let stored = try await database.readAll(OutboxEntry.template, from: FederationSpaces.out)
        let hosts = try await hostRecords()
        let late = try await database.readAll(LateRecord.template, from: FederationSpaces.hosts).compactMap {
            LateRecord($0.tuple.fields)
        }
        await waitForIndex()
        let (news, continuation) = AsyncStream.makeStream(
            of: OutgoingNews.self, bufferingPolicy: .bufferingOldest(Self.unreadNews))
        let newest = stored.last?.id ?? TupleID(0)
        let listening = Task {
            await withTaskGroup(of: Void.self) { group in
                group.addTask { try? await tell(ofActsAfter: newest, from: start, continuation) }
                group.addTask { try? await tell(ofHostsHeardFrom: start, continuation) }
                await group.next()
                group.cancelAll()
            }
            continuation.finish()
        }
        continuation.onTermination = { _ in listening.cancel() }
        return (stored.compactMap { OutboxEntry($0) }, hosts, late, news)
    }

    /// - newest: the last act that the courier knows already.
    private func tell(
        ofActsAfter newest: TupleID, from start: Position, _ news: AsyncStream<OutgoingNews>.Continuation
    ) async throws {
        let events = try await server.events(
            matching: OutboxEntry.template, in: FederationSpaces.out, after: start)
        for try await batch in events where !batch.events.isEmpty {
            // The courier asks at once who must receive the act.
            await waitForIndex(of: batch.events.compactMap { OutboxEntry($0.tuple) })
            // The news end here, and the next courier begins with these acts.
            guard index.isCurrent else { return }
            for event in batch.events {
                guard event.kind.makesVisible else {
                    guard Self.isHeard(news.yield(.removed(event.tuple.id.rawValue))) else { return }
                    continue
                }
                guard event.tuple.id > newest, let act = OutboxEntry(event.tuple) else { continue }
                guard Self.isHeard(news.yield(.written(act))) else { return }
            }
        }
    }

    private func tell(
        ofHostsHeardFrom start: Position, _ news: AsyncStream<OutgoingNews>.Continuation
    ) async throws {
        for heard in try await database.readAll(HeardRecord.template, from: FederationSpaces.hosts) {
            if let heard = HeardRecord(heard.tuple.fields) { _ = news.yield(.heard(heard.host)) }
        }
        let events = try await server.events(
            matching: HeardRecord.template, in: FederationSpaces.hosts, after: start)
        for try await batch in events {
            for event in batch.events where event.kind.makesVisible {
                guard let heard = HeardRecord(event.tuple.tuple.fields) else { continue }
                guard Self.isHeard(news.yield(.heard(heard.host))) else { return }
            }
        }
    }

    private static func isHeard(_ result: AsyncStream<OutgoingNews>.Continuation.YieldResult) -> Bool {
        if case .enqueued = result { true } else { false }
    }

    // MARK: - Waiting for the index

    /// Waits until this server's index has everything that the cluster has now. Without this, an activity could be ignored because the follow or post
    /// that it answers is from another server, and a moment old.
    package func catchUp() async throws {
        _ = try await index.position(of: server, .linearizable)
        await waitForIndex()
        guard index.isCurrent else { throw BlogError.reading }
    }

    /// Waits until the index has all followers and rules, and all posts and facts. It learns of them by other streams than the courier of the acts.
    private func waitForIndex() async {
        _ = try? await posts.timelines.catchUp(.local)
        await notifications.waitForIndex(
            [3, 4, 5].map { (BlogSpaces.relations, Template(Array(repeating: .any, count: $0))) })
        await waitForFollowers()
    }

    /// The same for some acts only.
    private func waitForIndex(of acts: [OutboxEntry]) async {
        for act in acts where [.post, .edit].contains(act.action) {
            let id = TupleID(act.object)
            // Users can write any number of acts about posts that do not exist.
            if index.read({ $0.posts[act.object] == nil }), (try? await isStored(id)) == false { continue }
            guard await index.wait(until: { $0.posts[act.object] != nil }) else {
                // The post is gone, or this server is very busy.
                _ = try? await posts.timelines.catchUp(.local)
                continue
            }
            await notifications.waitForPost(of: id, by: AccountName(act.person), isChanged: act.action == .edit)
            if act.action == .edit { await waitForNames(in: id) }
        }
        await waitForFollowers()
    }

    /// Waits until the index has the people whom an edited post names now. The new text and the act come by different streams.
    private func waitForNames(in post: TupleID) async {
        let tuple = index.read { $0.limited[post.rawValue]?.tuple }.map { TupleID($0) }
        let (space, template) =
            tuple == nil
            ? (BlogSpaces.posts, Timeline.everyone.template) : (BlogSpaces.limited, LimitedPost.template)
        let stored = try? await server.readAll(
            template, from: space, page: Page(only: tuple ?? post), consistency: .local)
        guard let new = stored?.tuples.first.flatMap({ Post($0, in: space) }) else { return }
        let named = FederationIndex.people(namedIn: new.message)
        await index.wait { state in
            Set(state.federation.mentions[post.rawValue] ?? []) == named
                && state.limited[post.rawValue]?.audience ?? [] == Set(new.limited?.audience ?? [])
        }
    }

    private func waitForFollowers() async {
        // A follow is a fact, and so are the records that decide whether it counts.
        await notifications.waitForIndex(
            [BlogSpaces.relations, BlogSpaces.own].map { ($0, Template([.any, .any, .any])) })
        let newest = Page(limit: 1, order: .newest)
        let templates = [RemotePerson.template(), Template([.any, .any, .any, .literal(.string("follow"))])]
        for _ in 0..<25 where !Task.isCancelled {
            var found: [StoredTuple] = []
            for template in templates {
                let tuples = try? await server.readAll(
                    template, from: FederationSpaces.people, page: newest, consistency: .local
                ).tuples
                found += tuples ?? []
            }
            if await index.wait(until: { state in found.allSatisfy(state.knows) }) { return }
        }
    }

    // MARK: - Whether there is work

    /// Whether a server must take `claimToSend`: an act is newer than the `SettledRecord`, a try is due, or a silent server was heard. It reads only
    /// this server's data.
    /// - now: milliseconds since 1970.
    package func hasWork(at now: UInt64) async throws -> Bool {
        // An index that is being built does not know all recipients.
        guard index.isCurrent else { return false }
        let settled = try await settledRecord()
        if let next = settled?.nextTry, next > 0, next <= now { return true }
        let heard = try await server.read(
            HeardRecord.template, from: FederationSpaces.hosts, timeout: .none, consistency: .local)
        if heard.tuple != nil { return true }
        // Users can write anything here. The courier never settles what is no act.
        var page = Page(limit: 100, after: settled.map { TupleID($0.act) })
        while true {
            let (tuples, next, _) = try await server.readAll(
                OutboxEntry.template, from: FederationSpaces.out, page: page, consistency: .local)
            if tuples.contains(where: { OutboxEntry($0) != nil }) { return true }
            guard let next else { return false }
            page = page.behind(next)
        }
    }

    /// The longest time for which a server waits without looking. The clock of the cluster may be corrected meanwhile.
    private static let longestWait: UInt64 = 60_000

    /// Returns when there may be work: an act was written anywhere in the cluster, or a time has come. All servers wait here, which costs no write.
    package func waitForWork() async {
        while !Task.isCancelled {
            do {
                guard index.isCurrent else {
                    // This lasts for some seconds after a start, and no event tells when it ends.
                    try await Task.sleep(for: .seconds(1))
                    continue
                }
                let start = try await index.position(of: server, .local)
                if try await hasWork(at: clock.now) { return }
                let (next, now) = (try await settledRecord()?.nextTry ?? 0, clock.now)
                let wait = next > now ? min(next - now, Self.longestWait) : Self.longestWait
                try await withThrowingTaskGroup(of: Void.self) { group in
                    let signs = [
                        (FederationSpaces.out, OutboxEntry.template), (FederationSpaces.hosts, HeardRecord.template),
                    ]
                    for (space, template) in signs {
                        group.addTask {
                            let events = try await server.events(matching: template, in: space, after: start)
                            for try await batch in events where batch.events.contains(where: \.kind.makesVisible) {
                                return
                            }
                        }
                    }
                    group.addTask { try await Task.sleep(for: .milliseconds(wait)) }
                    defer { group.cancelAll() }
                    try await group.next()
                }
            } catch {
                // Without a cluster, each attempt fails at once.
                try? await Task.sleep(for: .seconds(1))
            }
        }
    }

    // MARK: - Records

    /// Writes the courier's records, and extends the claim in the same transaction.
    /// - Returns: false if the claim had expired. Another server may be sending then, so stop at once.
    package func record(_ steps: [Transaction.Step], under claim: Claim) async throws -> Bool {
        try await claim.renew(for: .milliseconds(FederationLimits.senderMilliseconds), steps)
    }

    // MARK: - People whom nobody here knows

    /// The full names in a post whose people this server does not know yet. There are none for a post that stays here: users can write acts about any
    /// post, and other servers must not learn whom it mentions.
    package func unknownPeople(in post: TupleID) -> [AccountName] {
        index.read { state in
            guard state.isSent(post.rawValue) else { return [] }
            let here = state.federation.site?.host
            return (state.federation.mentions[post.rawValue] ?? []).filter { name in
                state.federation.account(named: name) == nil && !state.federation.isBlocked(name.text)
                    && name.host.map { $0.lowercased() != here } ?? false
            }
        }
    }

    /// The unknown names in a post, without those that are other names of known people, such as `bea@www.b.example`.
    package func unreachedPeople(in post: TupleID) -> [AccountName] {
        unknownPeople(in: post).filter { name in
            !index.read { $0.federation.people.keys.contains { name.isVariant(of: $0) } }
        }
    }
}

extension BlogIndex.State {
    /// Whether the index has this person or follow already.
    fileprivate func knows(_ stored: StoredTuple) -> Bool {
        let id = stored.id.rawValue
        if let follow = RemoteFollow(stored.tuple.fields) {
            let (follower, followed) = (AccountName(follow.follower), AccountName(follow.followed))
            if followed.isRemote { return requests.knows(agreement: id, .init(follower, followed)) }
            return federation.followers[followed]?[follower].map { $0.tuple >= id } ?? false
        }
        guard let person = RemotePerson(stored.tuple.fields) else { return true }
        return federation.people[AccountName(person.name)].map { $0.tuple >= id } ?? false
    }
}

extension FederationIndex {
    /// The people elsewhere whom a text names, as `note(_:in:)` would have them.
    fileprivate static func people(namedIn text: String) -> Set<AccountName> {
        var index = FederationIndex()
        for case .handle(let name, let host) in MessagePart.parts(of: text) {
            index.note(AccountName("\(name)@\(host)"), in: 0)
        }
        return Set(index.mentions[0] ?? [])
    }
}
