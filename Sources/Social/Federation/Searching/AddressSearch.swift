import TupleJSON

/// Finds the person or post at an address.
///
/// People copy the address of a page. Its instance may return the document when asked for it, link to the document in
/// the page, or show an actor of a third instance.
package struct AddressSearch: DocumentSearch {
    package enum Found: Sendable {
        case person(RemotePerson)
        case post(FetchedNote)
    }

    private enum Stage {
        case document(String)
        case person(ActorResolver)
        case note(NoteSearch)
        case done
    }

    private let address: RemoteAddress
    private let now: UInt64
    private var stage = Stage.done
    private var asked: Set<String> = []
    private var fetches = 0

    /// - Parameter now: milliseconds since 1970.
    package init(_ address: RemoteAddress, now: UInt64) {
        self.address = address
        self.now = now
    }

    package mutating func begin(_ known: some KnownState) -> SearchStep<Found> {
        switch address {
        case .name(let name): person(named: name, known)
        case .url(let url): ask(url, known)
        }
    }

    package mutating func resume(_ result: FetchResult, _ known: some KnownState) -> SearchStep<Found> {
        switch stage {
        case .document(let url): return read(result, url, known)
        case .person(var search): return go(on: search.resume(result), search, known)
        case .note(var search): return go(on: search.resume(result, known), search, known)
        case .done: return .nothing
        }
    }

    // MARK: - Steps

    private mutating func finish(_ step: SearchStep<Found>) -> SearchStep<Found> {
        stage = .done
        return step
    }

    private mutating func fetch(_ wanted: Fetch, _ stage: Stage, _ known: some KnownState) -> SearchStep<Found> {
        guard fetches < FederationLimits.fetchesPerSearch, known.allows(wanted.url) else { return finish(.nothing) }
        fetches += 1
        self.stage = stage
        return .fetch(wanted)
    }

    private mutating func ask(_ url: String, _ known: some KnownState) -> SearchStep<Found> {
        // Two documents may refer to each other.
        guard asked.insert(url).inserted else { return finish(.nothing) }
        return fetch(Fetch(.document, url), .document(url), known)
    }

    private mutating func read(_ result: FetchResult, _ url: String, _ known: some KnownState) -> SearchStep<Found> {
        switch result {
        case .silence: return finish(.silence)
        case .gone: return finish(.nothing)
        case .page(let document) where !asked.contains(document): return ask(document, known)
        case .missing, .notFound, .page:
            // Some instances have no document at the address of a profile page, and none serves the documents of other
            // instances' actors.
            guard let name = address.suggestedName else { return finish(.nothing) }
            return person(named: name, known)
        case .found(let document, _):
            if !Set(["Create", "Update", "Announce"]).isDisjoint(with: document.types) {
                // This is the address of an activity.
                guard let object = document["object"]?.values.first?.id else { return finish(.nothing) }
                return ask(object, known)
            }
            // The document need not be fetched again.
            if Note.types.isDisjoint(with: document.types) {
                var search = ActorResolver(id: url, now: now)
                _ = search.begin()
                return go(on: search.resume(result), search, known)
            }
            var search = NoteSearch(url, now: now)
            _ = search.begin(known)
            return go(on: search.resume(result, known), search, known)
        }
    }

    private mutating func person(named name: String, _ known: some KnownState) -> SearchStep<Found> {
        var search = ActorResolver(name: name, now: now)
        return go(on: search.begin(), search, known)
    }

    private mutating func go(
        on step: ActorResolver.Step, _ search: ActorResolver, _ known: some KnownState
    ) -> SearchStep<Found> {
        switch step {
        case .fetch(let wanted): fetch(wanted, .person(search), known)
        case .found(let person): finish(known.refuses(person) ? .nothing : .found(.person(person)))
        case .nobody: finish(.nothing)
        case .silence: finish(.silence)
        }
    }

    private mutating func go(
        on step: SearchStep<FetchedNote>, _ search: NoteSearch, _ known: some KnownState
    ) -> SearchStep<Found> {
        switch step {
        case .fetch(let wanted): fetch(wanted, .note(search), known)
        case .found(let note): finish(.found(.post(note)))
        case .nothing: finish(.nothing)
        case .silence: finish(.silence)
        }
    }
}
