import TupleSpace
import Federation
import Microblog
import TupleJSON

extension RemoteResolver {
    /// The links of one profile that are checked.
    private static let linkLimit = 6

    func fetchPins(of person: RemotePerson, at site: SiteAddress) async {
        let search = ThreadResolver(.pinned(person), now: microblog.clock.now.milliseconds)
        guard case .found(let notes) = await client.find(search, at: site, isFresh: true) else { return }
        await microblog.log.attempt(to: "store a remote post") {
            try await microblog.inbox.store(pinned: notes, by: person)
        }
        for fetched in notes { resolveReferences(in: fetched.note, at: site) }
    }

    /// Fetches the parts of a profile that are not in the actor's document: pinned posts, numbers and verified links.
    func completeProfile(of person: RemotePerson, at site: SiteAddress) async {
        let now = microblog.clock.now.milliseconds
        await fetchPins(of: person, at: site)
        var survey = RemotePerson.Survey(totals: [], verified: [], time: now)
        for collection in [person.followers, person.following, person.outbox] {
            var result = FetchResult.missing
            if let collection { result = await client.get(Fetch(.document, collection), at: site) }
            switch result {
            case .found(let document, _): survey.totals.append(document.total ?? 0)
            case .silence: return
            default: survey.totals.append(0)
            }
        }
        // An actor may name anybody's page as its own.
        let addresses = [person.id, person.url].filter { RemotePerson.host(of: $0) == person.host }
        for link in person.properties.compactMap(\.verifiableLink).prefix(Self.linkLimit) {
            if let page = await client.page(at: link, for: site), RemotePerson.page(page, linksBackTo: addresses) {
                survey.verified.append(link)
            }
        }
        guard var stored = federation.person(id: person.id),
            stored.survey?.totals ?? [0, 0, 0] != survey.totals || stored.survey?.verified ?? [] != survey.verified
        else { return }
        stored.survey = survey
        await microblog.log.attempt(to: "store a remote user") { try await federation.remember(stored) }
    }
}
