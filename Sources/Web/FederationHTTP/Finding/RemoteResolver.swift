import TupleJSON
import Federation
import Microblog
import Timeouts
import TupleSpace

/// Finds remote actors and posts when a local user searches for them or reads them.
final class RemoteResolver: RemoteFinder {
    /// How long a user waits for a search, and how long a page says that posts may still come.
    private static let timeout = (search: Duration.seconds(9), page: Duration.seconds(30))

    let microblog: Microblog
    let client: FederationClient
    let background: BackgroundWork
    /// Relays, and the references in arriving posts, have queues of their own. They must not crowd out the work for which users wait.
    let relayed = BackgroundWork()
    let references = BackgroundWork()
    let mentions = BackgroundWork()
    var federation: FederationService { microblog.federation }

    init(microblog: Microblog, client: FederationClient, background: BackgroundWork = BackgroundWork()) {
        self.microblog = microblog
        self.client = client
        self.background = background
    }

    /// This site's address; nil if it does not federate now.
    private func site() async -> SiteAddress? {
        if case .on(let site) = await federation.state() { site } else { nil }
    }

    func send(_ activity: JSON, to inbox: String) async -> Bool {
        guard let site = await site() else { return false }
        return await microblog.log.attempt(to: "reach a relay") { try await client.send(activity, to: inbox, at: site) }
            ?? false
    }

    // MARK: - For local users

    func find(_ address: RemoteAddress) async -> RemoteFinding {
        guard let site = await site() else { return .silence }
        // A search that takes longer continues, so the actor is known when the user tries again.
        let search = Task { await find(address, at: site) }
        return await search.value(within: Self.timeout.search) ?? .silence
    }

    func search(_ address: RemoteAddress) async -> RemoteFinding {
        guard let site = await site() else { return .silence }
        return await find(address, at: site)
    }

    private func find(_ address: RemoteAddress, at site: SiteAddress) async -> RemoteFinding {
        switch await client.find(AddressSearch(address, now: microblog.clock.now.milliseconds), at: site) {
        case .found(.person(let person)):
            guard
                await microblog.log.attempt(to: "store a remote user", { try await federation.remember(person) }) != nil
            else { return .silence }
            // The next page shows the latest posts.
            beginRefresh(person, at: site)
            return .person(AccountName(federation.identify(person).name))
        case .found(.post(let note)):
            guard
                let ids = await microblog.log.attempt(
                    to: "store a remote post", { try await microblog.inbox.store([note]) })
            else { return .silence }
            resolveReferences(in: note.note, at: site)
            return (ids.first ?? nil).map { .post($0) } ?? .nothing
        case .nothing: return .nothing
        case .silence, .fetch: return .silence
        }
    }

    func refresh(_ person: RemotePerson) async {
        guard let site = await site() else { return }
        _ = await beginRefresh(person, at: site)?.value(within: Self.timeout.page)
    }

    func completeThread(around post: TupleID) async {
        guard let site = await site() else { return }
        let known = await microblog.log.attempt(to: "read a remote post") {
            try await (uri: microblog.outbox.uri(of: post, at: site), parent: microblog.outbox.missingParent(of: post))
        }
        guard let uri = known?.uri, site.target(of: uri) == nil else { return }
        let parent = known?.parent
        let above = parent.flatMap { beginFetch(.above($0), of: $0, at: site) }
        let below = beginFetch(.below(uri), of: uri, at: site)
        let itself = beginRefresh(ofPost: uri, at: site)
        let both = Task {
            await itself?.value
            await above?.value
            await below?.value
        }
        _ = await both.value(within: Self.timeout.page)
    }

    // MARK: - In the background

    /// Fetches the ancestors of a post that has arrived, so that its thread does not begin in the middle.
    /// - Parameter uri: the id of the parent post.
    func complete(above uri: String, at site: SiteAddress) {
        guard site.target(of: uri) == nil, federation.post(uri: uri) == nil else { return }
        beginFetch(.above(uri), of: uri, at: site)
    }

    @discardableResult
    private func beginFetch(
        _ place: ThreadResolver.Place, of uri: String, at site: SiteAddress
    ) -> Task<Void, Never>? {
        let direction = if case .above = place { "above" } else { "below" }
        return background.begin("\(direction) \(uri)", at: RemotePerson.host(of: uri)) { [self] in
            await fetch(place, at: site)
        }
    }

    @discardableResult
    private func beginRefresh(_ person: RemotePerson, at site: SiteAddress) -> Task<Void, Never>? {
        background.begin("person \(person.id)", at: person.host) { [self] in
            var person = person
            // Actors that were stored by an earlier release lack some of their data.
            if person.outbox == nil || person.noteSpans == nil
                || person.fetched + FederationLimits.profileMilliseconds <= microblog.clock.now.milliseconds
            {
                let found = await client.find(
                    ActorResolver(refreshing: person, now: microblog.clock.now.milliseconds), at: site)
                if found.isSilent { return false }
                if found.isGone {
                    await microblog.log.attempt(to: "delete a remote user") { try await federation.forget(person.id) }
                }
                guard let changed = found.person else { return true }
                await microblog.log.attempt(to: "store a remote user") { try await federation.remember(changed) }
                person = changed
            }
            let current = person
            async let profile: Void = completeProfile(of: current, at: site)
            let hasAnswered = await fetch(.by(current), at: site)
            await profile
            return hasAnswered
        }
    }

    /// - Returns: whether the other instance responded.
    private func fetch(_ place: ThreadResolver.Place, at site: SiteAddress) async -> Bool {
        switch await client.find(ThreadResolver(place, now: microblog.clock.now.milliseconds), at: site) {
        case .found(let notes):
            if !notes.isEmpty {
                await microblog.log.attempt(to: "store a remote post") { try await microblog.inbox.store(notes) }
            }
            for note in notes { resolveReferences(in: note.note, at: site) }
            return true
        case .nothing: return true
        case .silence, .fetch: return false
        }
    }
}
