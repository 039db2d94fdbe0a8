import TestIDs
import TupleJSON
import TupleSpace

@testable import Federation

/// The responses of other instances.
struct TestWeb {
    var pages: [String: FetchResult] = [:]
    private(set) var fetched: [String] = []

    subscript(url: String) -> String? {
        get { nil }
        set { pages[url] = newValue.flatMap { Documents.parse(Array($0.utf8)) }.map { .found($0, url: url) } }
    }

    mutating func get(_ fetch: Fetch) -> FetchResult {
        fetched.append(fetch.url)
        return pages[fetch.url] ?? .missing
    }

    /// Serves a document also at another URL, without a redirect.
    mutating func copy(_ url: String, to other: String) throws {
        guard case .found(let document, _)? = pages[url] else { throw Missing(url: url) }
        pages[other] = .found(document, url: other)
    }

    private struct Missing: Error { let url: String }

    /// Adds a person with a document and a response of WebFinger.
    mutating func add(_ person: RemotePerson, as type: String = "Person") {
        let user = person.name.prefix { $0 != "@" }
        let aliases = JSON.array(person.aliases.map { .string($0) }).text
        self[person.id] = """
            {"id":"\(person.id)","type":"\(type)","preferredUsername":"\(user)","inbox":"\(person.inbox)","name":"\(person.displayName)",
            "alsoKnownAs":\(aliases),
            "publicKey":{"id":"\(person.keyID)","owner":"\(person.id)","publicKeyPem":\(JSON.string(person.key).text)}}
            """
        name(person.name, at: person.host, person.id)
    }

    /// - Parameter name: the subject of the response.
    mutating func name(_ name: String, at host: String, _ id: String, asked: String? = nil) {
        let user = name.split(separator: "@")[0]
        self["https://\(host)/.well-known/webfinger?resource=acct:\(asked ?? "\(user)@\(host)")"] = """
            {"subject":"acct:\(name)","links":[{"rel":"http://webfinger.net/rel/profile-page","type":"text/html","href":"https://\(host)/x"},
            {"rel":"self","type":"application/activity+json","href":"\(id)"}]}
            """
    }
}

/// The local state of a test instance.
struct TestState: KnownState {
    var people: [RemotePerson] = []
    var here: Set = ["ada", "carl"]
    var posts: [String: KnownPost] = [
        "https://a.example/posts/7": KnownPost(id: 7, author: "ada", isForAll: true),
        "https://a.example/posts/8": KnownPost(id: 8, author: "ada", isForAll: false),
    ]
    var blockedHosts: Set<String> = []
    var blocks: Set<[String]> = []
    /// The full names of remote users whom a local user follows.
    var followed: Set<String> = []
    /// Follows of remote users, by the names of the local and the remote user, with the ids of their tuples.
    var asked: [[String]: TupleID] = [:]
    /// Remote users who may read the posts that are not for all.
    var readers: Set<String> = []
    var aliases: [String: [String]] = [:]
    var ownAddress: SiteAddress? { SiteAddress("https://a.example") }

    func person(id: String) -> RemotePerson? { people.first { $0.id == id } }
    func person(keyID: String) -> RemotePerson? { people.first { $0.keyID == keyID } }
    func mayBeLocalUser(_ name: String) -> Bool { here.contains(name) }
    func post(uri: String) -> KnownPost? { posts[uri] }
    func isBlocked(host: String) -> Bool { blockedHosts.contains(host) }
    func isBlocked(_ name: String, _ other: String) -> Bool { blocks.contains([name, other].sorted()) }
    func isFollowed(_ name: String) -> Bool { followed.contains(name) }
    func hasAsked(_ name: String, toFollow other: String) -> Bool { asked[[name, other]] != nil }
    func follow(of other: String, by name: String) -> TupleID? { asked[[name, other]] }
    func mayRead(_ post: TupleID, _ name: String) -> Bool { readers.contains(name) }
    func aliases(of name: String) -> [String] { aliases[name] ?? [] }
}
