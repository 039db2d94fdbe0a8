import BlogText
import TupleJSON

/// Finds an actor by full name or id, and checks that the two belong together.
///
/// The host in the actor's id must confirm the full name, and the host in the full name must lead to this id. Usually
/// they are the same host. But `ann@example.com` may live at `social.example.com`.
package struct ActorResolver: Sendable {
    package enum Step: Sendable {
        /// Fetch this, and call `resume`. There are at most three of these.
        case fetch(Fetch)
        case found(RemotePerson)
        /// There is no such actor, or the actor is gone: see `isGone`.
        case nobody
        case silence
    }

    private enum Question {
        /// Looks up the id that belongs to this name.
        case webFinger(Handle)
        /// Fetches the actor document with this id.
        case document(String)
    }

    /// A WebFinger response.
    private struct Answer {
        var name: Handle
        var id: String
    }

    private static let maximumFetches = 3

    private let now: UInt64
    /// The id of the wanted key, if the person has several.
    private let keyID: String?
    private var question: Question?
    private var answers: [String: Answer] = [:]
    private var fetches = 0
    /// The person as stored before. The name is still right if the document has it.
    private var known: RemotePerson?
    private var preferredName = ""
    /// The person as the document says. The name is not checked yet.
    private(set) var candidate: RemotePerson?
    /// Whether the actor's instance says that the actor is gone for ever. Otherwise, an actor who is not found may come
    /// back, so keep the stored data.
    package private(set) var isGone = false

    /// - Parameters:
    ///   - name: a full name such as `bea@b.example`.
    ///   - now: milliseconds since 1970.
    package init(name: String, now: UInt64) {
        self.now = now
        keyID = nil
        question = Handle(name).map { .webFinger($0) }
    }

    /// - Parameter id: the URL of a person's document, or of their key.
    package init(id: String, now: UInt64) { self.init(id: id, keyID: nil, now: now) }

    /// Fetches the document of a person who is known already. This needs one fetch, unless the name has changed.
    package init(refreshing person: RemotePerson, now: UInt64) {
        self.init(id: person.id, keyID: nil, now: now)
        known = person
    }

    init(id: String, keyID: String?, now: UInt64) {
        self.now = now
        self.keyID = keyID
        let document = RemoteURL.document(of: id)
        question = RemoteURL.isValid(document) ? .document(document) : nil
    }

    package mutating func begin() -> Step { ask() }

    private mutating func ask() -> Step {
        guard let question, fetches < Self.maximumFetches else { return .nobody }
        fetches += 1
        switch question {
        case .document(let id): return .fetch(Fetch(.document, id))
        case .webFinger(let name):
            return .fetch(Fetch(.webFinger, "https://\(name.host)/.well-known/webfinger?resource=acct:\(name)"))
        }
    }

    package mutating func resume(_ result: FetchResult) -> Step {
        guard let question else { return .nobody }
        switch result {
        case .silence: return .silence
        case .missing, .notFound, .page: return .nobody
        case .gone:
            if case .document = question { isGone = true }
            return .nobody
        case .found(let json, let url):
            switch question {
            case .webFinger(let name): return read(answer: json, about: name)
            case .document(let id): return read(document: json, id, from: url)
            }
        }
    }

    // MARK: - Responses

    private mutating func read(answer: JSON, about name: Handle) -> Step {
        let link = (answer["links"]?.values ?? []).first { link in
            let type = link["type"]?.string?.prefix { $0 != ";" } ?? ""
            return link["rel"]?.string == "self" && Documents.mediaTypes.contains(String(type))
        }
        guard let id = link?["href"]?.string, RemoteURL.isValid(id) else { return .nobody }
        // The subject may name another host than the one that was asked.
        let subject = answer["subject"]?.string.flatMap { $0.hasPrefix("acct:") ? Handle($0) : nil } ?? name
        answers[name.host] = Answer(name: subject, id: id)
        if candidate == nil {
            question = .document(id)
            return ask()
        }
        return checkName()
    }

    private mutating func read(document: JSON, _ id: String, from url: String) -> Step {
        if document.types.contains("Tombstone") {
            isGone = true
            return .nobody
        }
        guard let found = document["id"]?.string else { return .nobody }
        let isKey = document["inbox"] == nil
        // After a redirect to another host, the document proves nothing about the first URL.
        guard !isKey, found == url || found == id && RemoteURL.areOfOneHost(id, url) else {
            // This is a key, or the actor document under another URL. Trust only the document at the actor's own URL.
            let person = isKey ? (document["owner"] ?? document["publicKey"]?["owner"])?.id ?? found : found
            guard person != id, RemoteURL.areOfOneHost(person, url) else { return .nobody }
            question = .document(person)
            return ask()
        }
        guard let user = document["preferredUsername"]?.string,
            let person = RemotePerson(document, name: "", keyID: keyID, fetched: now)
        else { return .nobody }
        preferredName = user
        candidate = person
        if let known, known.id == person.id, let name = Handle(known.handle),
            name.user.lowercased() == user.lowercased()
        {
            return finish(name)
        }
        return checkName()
    }

    private mutating func checkName() -> Step {
        guard let candidate else { return .nobody }
        guard let own = answers[candidate.host] else {
            question = Handle(user: preferredName, host: candidate.host).map { .webFinger($0) }
            return ask()
        }
        guard own.id == candidate.id, own.name.user.lowercased() == preferredName.lowercased() else { return .nobody }
        guard let other = answers[own.name.host] else {
            question = .webFinger(own.name)
            return ask()
        }
        return other.id == candidate.id && other.name.isSame(as: own.name) ? finish(own.name) : .nobody
    }

    private mutating func finish(_ name: Handle) -> Step {
        guard var person = candidate else { return .nobody }
        person.name = name.description
        return .found(person)
    }
}
