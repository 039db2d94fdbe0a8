import TupleSpace
import Federation
import Microblog
import RichText
import Timeouts

/// Fetches the people and posts to which a remote post refers, in the background.
extension RemoteResolver {
    /// The unknown actors that are fetched for one post.
    private static let mentionLimit = 20
    /// How long a relay waits for the origin of a post.
    private static let relayTimeout = Duration.seconds(1)

    /// Begins the work that follows an applied activity.
    /// - Returns: false if the activity must come again, for example because there is too much such work.
    func complete(_ activity: VerifiedActivity, at site: SiteAddress) async -> Bool {
        switch activity.kind {
        case .post(let note, let parent):
            if parent == nil, let uri = note.inReplyTo, federation.isFollowed(federation.identify(activity.person).name)
            {
                complete(above: uri, at: site)
            }
            resolveReferences(in: note, at: site)
            return await originCheck(at: site).settle(note, by: activity.person, from: activity)
        case .edit(let note):
            guard await originCheck(at: site).settle(note, by: activity.person, from: activity) else { return false }
            resolveReferences(in: note, at: site)
        case .request(_, _, _, let note?): resolveReferences(in: note, at: site)
        case .boost(let post): resolveApproval(ofBoost: activity, of: post, at: site)
        case .boostNote(let fetched):
            resolveReferences(in: fetched.note, at: site)
            if let post = federation.post(uri: fetched.note.id) {
                resolveApproval(ofBoost: activity, of: post, at: site)
            }
        case .pin(let uri, isSet: true) where federation.post(uri: uri) == nil:
            references.begin("pin \(uri)", at: activity.person.host) { [self] in
                guard let fetched = await store(uri, at: site) else { return true }
                resolveReferences(in: fetched.note, at: site)
                return await microblog.inbox.apply(activity) == .done
            }
        // GoToSocial sends no activity for a pin.
        case .changeProfile where federation.isFollowed(federation.identify(activity.person).name):
            references.begin("pins \(activity.person.id)", at: activity.person.host, pause: .zero) { [self] in
                await fetchPins(of: federation.identify(activity.person), at: site)
                return true
            }
        case .relay(.offers(let uri)):
            return await take(offerOf: uri, in: activity, at: site)
        case .relay(.follows):
            guard let relay = federation.relay(at: activity.person.host, signer: activity.person.id) else { break }
            background.begin("relay \(activity.id)", at: relay.host) { [self] in
                await send(relay.acceptance(of: activity.id, at: site), to: relay.inbox)
            }
        default: break
        }
        return true
    }

    private func originCheck(at site: SiteAddress) -> OriginCheck {
        OriginCheck(microblog: microblog, client: client, site: site)
    }

    private func resolveApproval(ofBoost activity: VerifiedActivity, of post: KnownPost, at site: SiteAddress) {
        guard let approval = activity.approval,
            microblog.posts.mustAsk(toBoost: post.id, AccountName(federation.identify(activity.person).name))
        else { return }
        references.begin("boost \(activity.id) \(approval)", at: RemotePerson.host(of: approval)) { [self] in
            await originCheck(at: site).verify(approval, ofBoost: activity, of: post)
        }
    }

    /// The relay gets its response only when the post is stored, or when another server could retry.
    /// - Returns: false if the activity must come again.
    private func take(offerOf uri: String, in activity: VerifiedActivity, at site: SiteAddress) async -> Bool {
        guard !relayed.isFull else { return false }
        let retry = DeferredActivity(
            digest: activity.digest, signer: activity.person.id, object: uri, tried: microblog.clock.now.milliseconds)
        let work = relayed.begin(uri, at: RemotePerson.host(of: uri)) { [self] in
            if await store(relayed: uri, at: site) { return true }
            await postpone(retry)
            return false
        }
        guard let work, await work.value(within: Self.relayTimeout) == nil else { return true }
        return await postpone(retry)
    }

    /// Fetches the mentioned actors and the quoted post of a stored note.
    func resolveReferences(in note: Note, at site: SiteAddress) {
        guard federation.post(uri: note.id) != nil else { return }
        for id in note.tags.mentions.map(\.id).filter({ federation.allows($0) && federation.person(id: $0) == nil })
            .prefix(Self.mentionLimit)
        {
            mentions.begin("actor \(id)", at: RemotePerson.host(of: id)) { [self] in
                let found = await client.find(ActorResolver(id: id, now: microblog.clock.now.milliseconds), at: site)
                guard let person = found.person, !federation.refuses(person) else { return !found.isSilent }
                await microblog.log.attempt(to: "store a remote user") {
                    try await microblog.inbox.store(mentioned: person)
                }
                return true
            }
        }
        resolveQuote(in: note, at: site)
    }

    /// If the queue is full, the quote stays a link until somebody opens the post.
    private func resolveQuote(in note: Note, at site: SiteAddress) {
        guard let quoted = note.quote, microblog.inbox.lacksQuote(note) else { return }
        references.begin("quote \(note.id) \(quoted) \(note.quoteApproval ?? "")", at: RemotePerson.host(of: quoted)) {
            [self] in
            await verify(note, quoting: quoted, at: site)
            return true
        }
    }

    /// The quoted post's own references are not followed, so a chain of quotes ends here.
    private func verify(_ note: Note, quoting uri: String, at site: SiteAddress) async {
        if federation.post(uri: uri) == nil,
            note.quoteApproval != nil || RemotePerson.host(of: uri) == RemotePerson.host(of: note.id)
        {
            _ = await store(uri, at: site)
        }
        var isApproved = false
        if let id = note.quoteApproval, federation.allows(id),
            let author = federation.post(uri: uri).flatMap({ federation.person(AccountName($0.author)) })
        {
            isApproved = Interaction.quote.isApproval(
                await client.get(Fetch(.document, id), at: site), id, of: note.id, about: uri, by: author.id)
        }
        await microblog.log.attempt(to: "store a remote quote") {
            try await microblog.inbox.linkQuote(in: note, isApproved: isApproved)
        }
    }

    /// - Returns: whether the activity is stored for a retry.
    @discardableResult
    func postpone(_ activity: DeferredActivity) async -> Bool {
        await microblog.log.attempt(to: "defer an incoming activity") { try await microblog.inbox.postpone(activity) }
            != nil
    }

    /// - Returns: false if a later attempt may succeed.
    func store(relayed uri: String, at site: SiteAddress) async -> Bool {
        switch await client.find(NoteSearch(uri, now: microblog.clock.now.milliseconds), at: site) {
        case .found(var fetched):
            fetched.isRelayed = true
            let stored = await microblog.log.attempt(to: "store a remote post") {
                try await microblog.inbox.store([fetched])
            }
            resolveQuote(in: fetched.note, at: site)
            return stored != nil
        case .nothing: return true
        case .silence, .fetch: return false
        }
    }

    private func store(_ uri: String, at site: SiteAddress) async -> FetchedNote? {
        guard
            case .found(let fetched) = await client.find(
                NoteSearch(uri, now: microblog.clock.now.milliseconds), at: site)
        else {
            return nil
        }
        await microblog.log.attempt(to: "store a remote post") { try await microblog.inbox.store([fetched]) }
        return fetched
    }

    /// Fetches the present numbers of a post that a local user looks at, and tries its references again.
    func beginRefresh(ofPost uri: String, at site: SiteAddress) -> Task<Void, Never>? {
        background.begin("post \(uri)", at: RemotePerson.host(of: uri)) { [self] in
            guard
                case .found(let fetched) = await client.find(
                    NoteSearch(uri, now: microblog.clock.now.milliseconds), at: site)
            else { return false }
            await microblog.log.attempt(to: "store a remote post") { try await microblog.inbox.refresh(fetched) }
            _ = await originCheck(at: site).settle(fetched.note, by: fetched.author, from: nil)
            resolveReferences(in: fetched.note, at: site)
            return true
        }
    }
}
