import Base64Coding
import BlogText
import ByteCoding
import RichText
import TupleSpace

@testable import Federation
@testable import TupleJSON

extension FuzzTarget {
    static let federation = [
        FuzzTarget(
            "activity", decoders: ["Federation.Documents.parse(_:)"], factor: 4_096,
            base: 4 << 20, seeds: activitySeeds, check: checkActivity),
        FuzzTarget(
            "request-signature", decoders: ["Federation.RequestSignature.init(_:)"], factor: 512, base: 256 << 10,
            seeds: signatureSeeds, check: checkSignature),
        FuzzTarget(
            "remote-address", decoders: ["Federation.Documents.address(inPage:at:)"], factor: 1_024, base: 1 << 20,
            seeds: addressSeeds, check: checkAddress),
    ]

    // MARK: Activities

    /// Interpreting any document takes only a few fetches, and stores little data.
    private static func checkActivity(_ bytes: UnsafeRawBufferPointer, _ tamper: Tamper) throws -> Verdict {
        guard let document = Documents.parse([UInt8](bytes)), let site = SiteAddress("https://a.example") else {
            return .refused
        }
        let known = MadeUpState(seed: bytes.reduce(7) { $0 &* 31 &+ UInt64($1) })
        if let activity = IncomingActivity(document) {
            let interpreter = Interpreter(site: site, known: known)
            for person in [nil, known.person(id: activity.actor)] {
                _ = interpreter.effect(of: activity, by: person, isForwarded: false)
                _ = interpreter.effect(of: activity, by: person, isForwarded: true)
            }
        }
        if let note = Note(in: document), RemoteURL.isValid(note.id) {
            let message = note.content.text(note.tags).shortened(toBytes: FederationLimits.postBytes).text
            try require(message.utf8.count <= FederationLimits.postBytes, "a message of \(message.utf8.count) bytes")
        }
        for type in ["Person", "Note"] {
            var search = ActorResolver(id: "https://b.example/bea", now: 1)
            var (step, fetches) = (search.begin(), 0)
            while case .fetch(let fetch) = step {
                fetches += 1
                try require(fetches <= 3 && RemoteURL.isValid(fetch.url), "fetch \(fetches) of \(fetch.url)")
                step = search.resume(.found(document, url: type == "Person" ? fetch.url : "https://b.example/x"))
            }
        }
        try checkInbox([UInt8](bytes), known, at: site)
        try checkSearches(document, known, at: site)
        try checkPerson(document, tamper)
        return .accepted
    }

    /// Other servers answer each question with this document, or with anything. All searches end, and ask nobody whom they must not ask.
    private static func checkSearches(_ document: JSON, _ known: MadeUpState, at site: SiteAddress) throws {
        guard let key, let id = document["id"]?.string, RemoteURL.isValid(id) else { return }
        func answer(_ fetch: Fetch, _ number: Int) -> FetchResult {
            number % 2 == 1 ? .found(document, url: fetch.url) : known.answer(to: fetch, with: key)
        }
        func run<Search: DocumentSearch>(_ search: Search, _ limit: Int) throws -> Search.Found? {
            var (search, fetches) = (search, 0)
            var step = search.begin(known)
            while case .fetch(let fetch) = step {
                fetches += 1
                try require(fetches <= limit && known.allows(fetch.url), "fetch \(fetches) of \(fetch.url)")
                step = search.resume(answer(fetch, fetches), known)
            }
            if case .found(let found) = step { return found } else { return nil }
        }
        func check(_ found: FetchedNote) throws {
            try require(found.note.isForAll, "a private note of \(found.author.name)")
            try require(RemoteURL.areOfOneHost(found.note.id, found.note.author), "a forged note \(found.note.id)")
        }
        if let address = RemoteAddress(id, at: site),
            case .post(let note)? = try run(AddressSearch(address, now: 1), FederationLimits.fetchesPerSearch)
        {
            try check(note)
        }
        var person = RemotePerson(id: id, name: "bea@b.example", inbox: id)
        (person.outbox, person.featured) = (id, id)
        for place in [ThreadResolver.Place.above(id), .below(id), .by(person), .pinned(person)] {
            let notes = try run(ThreadResolver(place, now: 1), FederationLimits.fetchesPerThread) ?? []
            try require(Set(notes.map(\.note.id)).count == notes.count, "a note is found twice")
            for note in notes { try check(note) }
        }
    }

    private static let key = SigningKey.make()
    fileprivate static var publicKey: String { key?.publicKey ?? "" }

    /// Sends the document to an inbox with a valid signature, while other servers answer anything.
    private static func checkInbox(_ body: [UInt8], _ known: MadeUpState, at site: SiteAddress) throws {
        guard let key else { return }
        let now: UInt64 = 1_797_753_600_000
        var request = SignedRequest("POST", "/inbox", headers: [("Host", site.host), ("Date", "now")], body: body)
        request.headers += RequestSignature.headers(signing: request, with: key, id: "https://b.example/bea#k")
        var inboxRequest = InboxRequest(request, at: site, date: now / 1_000, now: now)
        var (step, fetches) = (inboxRequest.begin(known), 0)
        while case .fetch(let fetch) = step {
            fetches += 1
            try require(fetches <= FederationLimits.fetchesPerActivity, "fetch \(fetches) of \(fetch.url)")
            try require(RemoteURL.isValid(fetch.url), "a fetch of \(fetch.url)")
            step = inboxRequest.resume(known.answer(to: fetch, with: key), known)
        }
        if case .answer(let status) = step {
            try require([202, 400, 401, 403, 503].contains(status), "the answer \(status)")
        }
    }

    private static func checkPerson(_ document: JSON, _ tamper: Tamper) throws {
        guard let person = RemotePerson(document, name: "bea@b.example", fetched: 1) else { return }
        let tuple = encoded(Tuple(person.fields)) { $0.encode(into: &$1) }
        try require(tuple.count <= FederationLimits.personBytes, "a person of \(tuple.count) bytes")
        let again = try tamper(tuple).withUnsafeBytes { raw in try decoded(raw) { try Tuple(from: &$0) } }
        try require(
            again.flatMap { RemotePerson($0.fields) } == person, "a person is stored as somebody else: \(person)")
    }

    private static func activitySeeds() -> [[UInt8]] {
        let head =
            #""@context":["https://www.w3.org/ns/activitystreams"],"id":"https://b.example/1","actor":"https://b.example/bea""#
        let note =
            #"{"id":"https://b.example/p/1","type":"Note","attributedTo":"https://b.example/bea","to":["as:Public"],"cc":"https://a.example/users/ada","inReplyTo":"https://a.example/posts/7","content":"<p>Hi <a class='u-url mention' href='https://a.example/@ada'>@<span>ada</span></a> &amp; <!-- x --><br>you</p>","tag":[{"type":"Mention","href":"https://a.example/users/ada"}],"attachment":[{"type":"Image","url":"https://b.example/1.png"}]}"#
        let person =
            #"{"id":"https://b.example/bea","type":"Person","preferredUsername":"bea","inbox":"https://b.example/i","endpoints":{"sharedInbox":"https://b.example/inbox"},"name":"Bea","summary":"<ul><li>x</ul>","icon":{"url":[{"href":"https://b.example/1.png","mediaType":"image/png"}]},"attachment":[{"type":"PropertyValue","name":"a","value":"b"}],"publicKey":{"id":"https://b.example/bea#k","owner":"https://b.example/bea","publicKeyPem":"PEM"}}"#
        let activities = [
            #"{\#(head),"type":"Create","object":\#(note)}"#, #"{\#(head),"type":"Update","object":\#(person)}"#,
            #"{\#(head),"type":"Undo","object":{"type":"Follow","object":"https://a.example/users/ada"}}"#,
            #"{\#(head),"type":["Delete"],"object":{"id":"https://b.example/p/1","type":"Tombstone"}}"#,
            #"{\#(head),"type":"Like","object":["https://a.example/posts/7"]}"#,
            #"{\#(head),"type":"Announce","object":"https://c.example/p/1"}"#,
            #"{\#(head),"type":"Accept","object":{"id":"https://a.example/users/ada#follows/8","type":"Follow","actor":"https://a.example/users/ada","object":"https://b.example/bea"}}"#,
            #"{\#(head),"type":"Reject","object":"https://a.example/users/ada#follows/8"}"#,
            #"{\#(head),"type":"QuoteRequest","object":"https://a.example/posts/7","instrument":\#(note)}"#,
            #"{\#(head),"type":"Create","object":{"id":"https://b.example/p/2","type":"Question","anyOf":[{"name":"a","replies":{"totalItems":2}}],"attachment":{"type":"Video","url":"https://b.example/v.mp4","duration":"PT1M2.5S"}}}"#,
            #"{\#(head),"type":"Move","object":"https://b.example/bea","target":"https://c.example/bea"}"#,
            #"{\#(head),"type":"Flag","content":"x","object":["https://a.example/users/ada","https://a.example/posts/7"]}"#,
            #"{"id":"https://b.example/p/1/replies","type":"Collection","first":{"type":"CollectionPage","next":"https://b.example/p/1/replies?page=2","items":["https://b.example/p/2",\#(note)]}}"#,
            #"{"id":"https://b.example/outbox","type":"OrderedCollection","orderedItems":[{"type":"Create","object":\#(note)},{"type":"Announce","object":"https://c.example/1"}]}"#,
            #"{"subject":"acct:bea@b.example","links":[{"rel":"self","type":"application/activity+json","href":"https://b.example/bea"}]}"#,
        ]
        return ([person] + activities).map { Array($0.utf8) }
    }

    // MARK: Addresses

    /// Typed text yields a valid URL of a remote instance, and formatting it again keeps its meaning.
    private static func checkAddress(_ bytes: UnsafeRawBufferPointer, _ tamper: Tamper) throws -> Verdict {
        if let link = Documents.address(inPage: bytes, at: "https://b.example/x") {
            try require(RemoteURL.isValid(link), "a page's document at \(link)")
        }
        guard let site = SiteAddress("https://a.example"),
            let address = RemoteAddress(String(decoding: bytes, as: UTF8.self), at: site)
        else { return .refused }
        let written: String
        switch address {
        case .name(let name):
            try require(Handle(name)?.description == name, "the name \(name)")
            written = "@\(name)"
        case .url(let url):
            try require(RemoteURL.isValid(url), "the URL \(url)")
            written = url
        }
        try require(address.host != site.host && address.host.contains("."), "the host \(address.host)")
        // A sign at the end of a URL belongs to the sentence around it.
        guard let last = written.last, last.isLetter || last.isNumber || last == "/" else { return .accepted }
        let again = RemoteAddress(String(decoding: tamper(Array(written.utf8)), as: UTF8.self), at: site)
        try require(again == address, "\(written) is read as another address")
        return .accepted
    }

    private static func addressSeeds() -> [[UInt8]] {
        [
            "@bea@b.example", " acct:bea@B.example\n", "https://b.example/@bea?x#y", "b.example/users/bea/",
            "<https://c.example/@bea@b.example/7>", "web+ap://b.example/notes/1", "https://b\u{FC}cher.example/\u{FC}",
            #"<link rel="alternate" type="application/activity+json" href="/p/1">"#,
        ].map { Array($0.utf8) }
    }

    // MARK: Signatures

    private static func checkSignature(_ bytes: UnsafeRawBufferPointer, _ tamper: Tamper) throws -> Verdict {
        guard let signature = RequestSignature(String(decoding: bytes, as: UTF8.self)) else { return .refused }
        var parameters = [
            ("keyId", signature.keyID), ("headers", signature.headers.joined(separator: " ")),
            ("signature", Base64.encode(signature.signature)),
        ]
        if let algorithm = signature.algorithm { parameters.append(("algorithm", algorithm)) }
        if let created = signature.created { parameters.append(("created", "\(created)")) }
        if let expires = signature.expires { parameters.append(("expires", "\(expires)")) }
        let written = tamper(Array(parameters.map { "\($0)=\"\($1)\"" }.joined(separator: ",").utf8))
        let again = RequestSignature(String(decoding: written, as: UTF8.self))
        try require(again == signature, "a signature is read as another: \(signature)")
        let request = SignedRequest("POST", "/inbox?x", headers: [("Host", "a"), ("Date", "b"), ("Digest", "c")])
        _ = signature.problem(with: request, date: 1, now: 1)
        _ = signature.isValid(for: request, by: "-----BEGIN PUBLIC KEY-----AAAA", host: "a")
        return .accepted
    }

    private static func signatureSeeds() -> [[UInt8]] {
        [
            #"keyId="https://b.example/bea#k",algorithm="rsa-sha256",headers="(request-target) host date digest",signature="AAEC""#,
            #"keyId="k", created=1, expires=2 ,headers="(created) (expires)",signature="AA==""#, "sig1=:AAEC:",
        ].map { Array($0.utf8) }
    }
}

/// Answers every question at random, but the same one always in the same way.
private struct MadeUpState: KnownState {
    let seed: UInt64

    private func chance(_ question: String...) -> Bool {
        var hash = StableHash(seed)
        for text in question { Array(text.utf8).withUnsafeBytes { hash.mix($0) } }
        return hash.value & 3 != 0
    }

    func answer(to fetch: Fetch, with key: SigningKey) -> FetchResult {
        guard chance("found", fetch.url) else {
            return chance("gone", fetch.url) ? .gone : chance("missing", fetch.url) ? .missing : .silence
        }
        let id = fetch.kind == .document ? fetch.url : "https://b.example/bea"
        let link: JSON = ["rel": "self", "type": "application/activity+json", "href": .string(id)]
        let isNote = !chance("note", fetch.url)
        return .found(
            [
                "id": .string(id), "type": isNote ? "Note" : "Person", "preferredUsername": "bea", "inbox": .string(id),
                "publicKey": ["id": "https://b.example/bea#k", "publicKeyPem": .string(key.publicKey)],
                "content": "Hi", "to": ["https://a.example/users/ada"], "attributedTo": "https://b.example/bea",
                "subject": "acct:bea@b.example", "links": [link],
            ], url: fetch.url)
    }

    func person(id: String) -> RemotePerson? {
        guard chance("person", id) else { return nil }
        var person = RemotePerson(id: id, name: "bea@b.example", inbox: id)
        if chance("key", id) { person.key = FuzzTarget.publicKey }
        return person
    }
    func person(keyID: String) -> RemotePerson? { person(id: keyID) }
    func mayBeLocalUser(_ name: String) -> Bool { chance("here", name) }
    func post(uri: String) -> KnownPost? {
        guard chance("post", uri) else { return nil }
        return KnownPost(
            id: TupleID(1), author: chance("author", uri) ? "ada" : "bea@b.example", isForAll: chance("all", uri))
    }
    func isBlocked(host: String) -> Bool { !chance("host", host) }
    func isBlocked(_ name: String, _ other: String) -> Bool { !chance(name, other) }
    func isFollowed(_ name: String) -> Bool { chance("followed", name) }
    func hasAsked(_ name: String, toFollow other: String) -> Bool { chance("asked", name, other) }
    func mayRead(_ post: TupleID, _ name: String) -> Bool { chance("reads", name) }
    func aliases(of name: String) -> [String] { chance("aliases", name) ? ["https://b.example/bea"] : [] }
    var ownAddress: SiteAddress? { SiteAddress("https://a.example") }
}
