import TupleJSON

/// Finds several notes: those above one in its thread, those below it, or the latest of a person.
///
/// Other instances may return anything. So a note is trusted only if it comes from its origin, each address is fetched
/// once, and the number of fetches is limited.
package struct ThreadResolver: DocumentSearch {
    package enum Place: Sendable {
        /// The post with this id and those above it, up to the first one that is known here.
        case above(String)
        /// The replies to the post with this id.
        case below(String)
        /// The latest public posts of a person.
        case by(RemotePerson)
        /// The posts that a person has pinned, even if they are known here.
        case pinned(RemotePerson)
    }

    /// The notes, oldest first. If a fetch fails midway, these are the notes that were found until then.
    package typealias Found = [FetchedNote]

    private enum Item {
        /// The id of a note, or the whole note.
        /// - Parameter from: the address of the document that has it.
        case note(JSON, from: String)
        /// The address of a collection, of one of its pages, or of a note that names its replies.
        case list(String)
    }

    private enum Stage {
        case list(String)
        case note(NoteSearch)
        case done
    }

    /// The items that may wait at the same time.
    private static let maximumItems = 500
    /// The pages of a person's posts. Somebody may boost very much, and write little.
    private static let maximumPages = 3

    private let place: Place
    private let now: UInt64
    private var stage = Stage.done
    private var waiting: [Item]
    private var asked: Set<String> = []
    private var fetches = 0
    private var lists = 0
    private var notes: [FetchedNote] = []
    /// The ids of `notes`, and of the post whose replies are wanted.
    private var found: Set<String> = []
    private var authors: [String: RemotePerson] = [:]
    /// Unreachable hosts. They are not asked again.
    private var silent: Set<String> = []
    private var lastHost = ""
    private var hasAnswer = false

    /// - Parameter now: milliseconds since 1970.
    package init(_ place: Place, now: UInt64) {
        self.place = place
        self.now = now
        switch place {
        case .above(let id): waiting = [.note(.string(id), from: "")]
        case .below(let id): (waiting, found) = ([.list(id)], [id])
        case .by(let person):
            waiting = person.outbox.map { [.list($0)] } ?? []
            authors[person.id] = person
        case .pinned(let person):
            waiting = person.featured.map { [.list($0)] } ?? []
            authors[person.id] = person
        }
    }

    package mutating func begin(_ known: some KnownState) -> SearchStep<Found> {
        if case .above(let id) = place, known.post(uri: id) != nil { hasAnswer = true }
        return next(known)
    }

    package mutating func resume(_ result: FetchResult, _ known: some KnownState) -> SearchStep<Found> {
        switch stage {
        case .list(let url): read(result, url)
        case .note(var search):
            if let wanted = take(search.resume(result, known), search, known) { return wanted }
        case .done: break
        }
        return next(known)
    }

    // MARK: - Steps

    private mutating func next(_ known: some KnownState) -> SearchStep<Found> {
        while !waiting.isEmpty, !isComplete {
            switch waiting.removeFirst() {
            case .list(let url):
                guard lists < maximumLists, asked.insert("list \(url)").inserted else { continue }
                lists += 1
                if let step = fetch(Fetch(.document, url), .list(url), known) { return step }
            case .note(let note, let page):
                guard let id = note.id, asked.insert(id).inserted, isForPins || known.post(uri: id) == nil else {
                    continue
                }
                var search = NoteSearch(id, now: now, authors: authors)
                var step = search.begin(known)
                // The page is from the note's own instance, which need not be asked again.
                if note.string == nil, case .fetch = step, RemoteURL.areOfOneHost(id, page) {
                    step = search.resume(.found(note, url: id), known)
                }
                if let step = take(step, search, known) { return step }
            }
        }
        stage = .done
        // A part of the list would unpin the other posts.
        if isForPins, !silent.isEmpty { return .silence }
        if hasAnswer || !notes.isEmpty { return .found(inOrder) }
        return silent.isEmpty ? .nothing : .silence
    }

    private var isForPins: Bool { if case .pinned = place { true } else { false } }

    private var maximumLists: Int {
        if case .by = place { Self.maximumPages } else { FederationLimits.fetchesPerThread }
    }

    private var isComplete: Bool {
        let limit = if case .by = place { FederationLimits.postsPerProfile } else { FederationLimits.postsPerThread }
        return notes.count >= (isForPins ? FederationLimits.pins : limit)
    }

    /// - Returns: nil if this must not be fetched. Then the search goes on with the next item.
    private mutating func fetch(_ wanted: Fetch, _ stage: Stage, _ known: some KnownState) -> SearchStep<Found>? {
        let host = RemotePerson.host(of: wanted.url)
        guard fetches < FederationLimits.fetchesPerThread, known.allows(wanted.url), !silent.contains(host) else {
            return nil
        }
        fetches += 1
        self.stage = stage
        lastHost = host
        return .fetch(wanted)
    }

    /// - Returns: nil if this note needs no further fetch.
    private mutating func take(
        _ step: SearchStep<FetchedNote>, _ search: NoteSearch, _ known: some KnownState
    ) -> SearchStep<Found>? {
        switch step {
        case .fetch(let wanted): return fetch(wanted, .note(search), known)
        case .silence: silent.insert(lastHost)
        case .nothing: break
        case .found(let note): add(note, search.document ?? .null)
        }
        return nil
    }

    // MARK: - Notes

    private mutating func add(_ note: FetchedNote, _ document: JSON) {
        let (id, answered) = (note.note.id, note.note.inReplyTo)
        switch place {
        case .above: break
        // Nobody can put other notes into the thread.
        case .below: guard let answered, found.contains(answered) else { return }
        case .by(let person), .pinned(let person): guard note.author.id == person.id else { return }
        }
        // Several addresses may lead to one note.
        guard found.insert(id).inserted else { return }
        authors[note.author.id] = note.author
        notes.append(note)
        if case .above = place, let answered { add(.note(.string(answered), from: "")) }
        if case .below = place, let answers = document["replies"] { read(list: answers, from: id) }
    }

    private var inOrder: [FetchedNote] {
        guard case .below = place else { return notes.reversed() }
        // A reply comes after its parent, even if the clock of its instance is wrong.
        var times: [String: UInt64] = [:]
        for note in notes.map(\.note) {
            let answered = note.inReplyTo.flatMap { times[$0] } ?? 0
            times[note.id] = max(note.published ?? 0, answered &+ 1)
        }
        return notes.map { (times[$0.note.id] ?? 0, $0) }
            .sorted { ($0.0, $0.1.note.id) < ($1.0, $1.1.note.id) }.map(\.1)
    }

    // MARK: - Collections

    private mutating func read(_ result: FetchResult, _ url: String) {
        guard case .found(let document, let place) = result else {
            if case .silence = result { silent.insert(lastHost) }
            return
        }
        // After a redirect to another host, nothing proves that this is the list.
        guard RemoteURL.areOfOneHost(url, place) else { return }
        hasAnswer = true
        if Note.types.isDisjoint(with: document.types) {
            read(list: document, from: url)
        } else if document["id"]?.string == url, let answers = document["replies"] {
            read(list: answers, from: url)
        }
    }

    /// Reads a collection, or a page of one. Instead of it, there may be only its address, or a list of notes.
    /// - Parameter url: the address of the document that has it. Its instance must have all pages.
    private mutating func read(list: JSON, from url: String) {
        if let address = list.string {
            if RemoteURL.areOfOneHost(address, url) { add(.list(address)) }
            return
        }
        let items = list.elements + ["items", "orderedItems"].flatMap { list[$0]?.values ?? [] }
        for item in items { if let note = Self.note(in: item) { add(.note(note, from: url)) } }
        let pages = ["first", "next"].compactMap { list[$0] }
        for page in pages { read(list: page, from: url) }
        // Some documents only name the collection and its size.
        if items.isEmpty, pages.isEmpty, let address = list["id"] { read(list: address, from: url) }
    }

    /// The note in an item of a collection, or its id. Outboxes have activities; boosts are left out.
    private static func note(in item: JSON) -> JSON? {
        if item.types.contains("Create") { return item["object"]?.values.first }
        return item.string != nil || !Note.types.isDisjoint(with: item.types) ? item : nil
    }

    private mutating func add(_ item: Item) { if waiting.count < Self.maximumItems { waiting.append(item) } }
}
