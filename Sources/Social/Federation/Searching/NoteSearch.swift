import TupleJSON

/// Finds one public note at its own instance, and its author.
package struct NoteSearch: DocumentSearch {
    private enum Stage {
        case document(String)
        case author(ActorResolver, Note)
        case done
    }

    /// Some instances show a note at several addresses. One of them leads to the note's own.
    private static let maximumDocuments = 2

    private let url: String
    private let now: UInt64
    /// People whom the caller has found already, by their ids.
    private let authors: [String: RemotePerson]
    private var stage = Stage.done
    private var documents = 0
    /// The note as its instance served it. It also names the collection of replies.
    private(set) var document: JSON?

    package init(_ url: String, now: UInt64, authors: [String: RemotePerson] = [:]) {
        self.url = url
        self.now = now
        self.authors = authors
    }

    package mutating func begin(_ known: some KnownState) -> SearchStep<FetchedNote> { ask(url, known) }

    private mutating func ask(_ url: String, _ known: some KnownState) -> SearchStep<FetchedNote> {
        guard documents < Self.maximumDocuments, known.allows(url) else { return finish(.nothing) }
        documents += 1
        stage = .document(url)
        return .fetch(Fetch(.document, url))
    }

    private mutating func finish(_ step: SearchStep<FetchedNote>) -> SearchStep<FetchedNote> {
        stage = .done
        return step
    }

    package mutating func resume(_ result: FetchResult, _ known: some KnownState) -> SearchStep<FetchedNote> {
        switch stage {
        case .done: return .nothing
        case .author(var search, let note): return go(on: search.resume(result), search, note, known)
        case .document(let url):
            switch result {
            case .silence: return finish(.silence)
            case .gone, .missing, .notFound, .page: return finish(.nothing)
            case .found(let document, let location): return read(document, url, from: location, known)
            }
        }
    }

    private mutating func read(
        _ document: JSON, _ url: String, from location: String, _ known: some KnownState
    ) -> SearchStep<FetchedNote> {
        guard !Note.types.isDisjoint(with: document.types), let id = document["id"]?.string else {
            return finish(.nothing)
        }
        // After a redirect to another host, the document proves nothing about the first URL. And a copy of a note
        // proves nothing about its author.
        guard id == location || id == url && RemoteURL.areOfOneHost(id, location) else {
            return id == url ? finish(.nothing) : ask(id, known)
        }
        guard let note = Note(in: .object([JSON.Member("object", document)])), note.isForAll,
            RemoteURL.areOfOneHost(note.author, id), !note.isEmpty
        else { return finish(.nothing) }
        self.document = document
        if let author = authors[note.author] ?? known.person(id: note.author) {
            return finish(known.refuses(author) ? .nothing : .found(FetchedNote(note, by: author)))
        }
        var search = ActorResolver(id: note.author, now: now)
        return go(on: search.begin(), search, note, known)
    }

    private mutating func go(
        on step: ActorResolver.Step, _ search: ActorResolver, _ note: Note, _ known: some KnownState
    ) -> SearchStep<FetchedNote> {
        switch step {
        case .fetch(let wanted) where known.allows(wanted.url):
            stage = .author(search, note)
            return .fetch(wanted)
        case .found(let author) where !known.refuses(author): return finish(.found(FetchedNote(note, by: author)))
        case .fetch, .found, .nobody: return finish(.nothing)
        case .silence: return finish(.silence)
        }
    }
}
