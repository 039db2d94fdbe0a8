import Federation
import Sodium
import Synchronization
import TestReceiver
import Testing
import TupleJSON
import TupleSpace
import WebBasics

@testable import TestGateway

/// Two instances that behave as Mastodon 4.6 does. Bea lives at b.example, and Carl at c.example. Bea's instance forwards Carl's
/// activities to our site, and our posts to Carl's instance.
///
/// - An inbox responds with 202, and stores the activity up to 1.5 seconds later, beside others. So a reply may lose its parent, and an
///   edit its post.
/// - Documents come from a cache of three minutes, which an edit does not clear.
/// - A forwarded activity without a signature inside is dropped.
/// - An activity is never repeated after 403 or 404: see `ConvergenceWorld.send`.
final class MastodonMock: Sendable {
    struct Post: Equatable {
        var text: String
        var updated: UInt64?
        var isPinned = false
        /// For a copy: whether the parent was missing when the reply was stored.
        var isOrphan = false
    }

    /// What an instance knows of our site.
    struct Copies {
        var posts: [String: Post] = [:]
        var deleted: Set<String> = []
        var suspended: Set<String> = []
        var liked: Set<String> = []
    }

    struct Job {
        var due: UInt64
        var host: String
        var activity: JSON
    }

    struct State {
        var random: SeededChoices
        /// The instances' own posts, by id.
        var own: [String: Post] = [:]
        var copies = [beaHost: Copies(), carlHost: Copies()]
        var beaFollowsAda = false
        /// Ada's `Follow`, while she follows Bea.
        var adasFollow: JSON?
        var isCarlSuspended = false
        /// The hosts that respond with 503.
        var down: Set<String> = []
        /// The `Follow`s that wait for their `Accept`.
        var requests: [JSON] = []
        /// The activities that were accepted and are not stored yet.
        var jobs: [Job] = []
        var key = ""
        var cache: [String: (document: JSON, end: UInt64)] = [:]
    }

    static let (beaHost, carlHost) = ("b.example", "c.example")
    static let (bea, carl) = (TestPeer.id(of: "bea"), TestPeer.id(of: "carl", at: carlHost))
    static let ada = "https://blog.example/users/ada"
    static let cacheMilliseconds: UInt64 = 180_000
    private static let storingMilliseconds = 1_500

    private let clock: ClusterClock
    private let state: Mutex<State>

    init(clock: ClusterClock, seed: UInt64) {
        self.clock = clock
        state = Mutex(State(random: SeededChoices(seed: seed)))
    }

    func start() async throws -> TestPeer {
        let peer = try await TestPeer.start { [self] request, host in
            if use({ $0.down.contains(host) }) { return .init(503) }
            if request.method == "POST" { return accept(request, at: host) }
            return request.target.hasPrefix("/users/") ? serve("https://\(host)\(request.target)") : nil
        }
        use { $0.key = peer.publicKey }
        return peer
    }

    /// Reads or changes the state, after the jobs whose time has come.
    @discardableResult
    func use<Result: Sendable>(_ body: (inout State) -> Result) -> Result {
        state.withLock { state in
            let now = clock.now
            let due = state.jobs.filter { $0.due <= now }.sorted { $0.due < $1.due }
            state.jobs.removeAll { $0.due <= now }
            for job in due { state.store(job.activity, at: job.host) }
            return body(&state)
        }
    }

    private func accept(_ request: Receiver.Request, at host: String) -> Receiver.Reply {
        guard let activity = Documents.parse(request.body) else { return .init(400) }
        let isForwarded = request.header("Signature")?.contains(activity.value(at: "actor") + "#") != true
        guard !isForwarded || activity["signature"] != nil else { return .init(202) }
        use { state in
            let due = clock.now + UInt64(state.random.number(below: Self.storingMilliseconds))
            state.jobs.append(Job(due: due, host: host, activity: activity))
        }
        return .init(202)
    }

    private func serve(_ url: String) -> Receiver.Reply {
        use { state in
            guard let document = state.document(url) else { return .init(404) }
            if let cached = state.cache[url], cached.end > clock.now { return TestPeer.json(cached.document) }
            if !url.hasSuffix("synchronization") { state.cache[url] = (document, clock.now + Self.cacheMilliseconds) }
            return TestPeer.json(document)
        }
    }

    func fillCache(with url: String) { _ = serve(url) }

    static func author(of post: String) -> String { post.hasPrefix(bea) ? bea : carl }

    /// The header that comes with Bea's posts for followers.
    var synchronization: (name: String, value: String) {
        let sum = use { $0.adasFollow != nil } ? SHA256.hash(Self.ada) : [UInt8](repeating: 0, count: 32)
        let digest = sum.map { String(Int($0) + 256, radix: 16).dropFirst() }.joined()
        return (
            "Collection-Synchronization",
            #"collectionId="\#(Self.bea)/followers", digest="\#(digest)", url="\#(Self.bea)/synchronization""#
        )
    }
}

extension MastodonMock.State {
    private typealias Mock = MastodonMock

    fileprivate mutating func store(_ activity: JSON, at host: String) {
        let object: JSON = activity["object"] ?? .null
        let id = object.id ?? ""
        switch (activity.value(at: "type"), object.value(at: "type")) {
        case ("Create", _):
            guard host == Mock.carlHost || beaFollowsAda else { return }
            add(object, at: host)
            if host == Mock.beaHost, activity["signature"] != nil { store(activity, at: Mock.carlHost) }
        case ("Update", "Person"):
            copies[host]?.suspended.remove(id)
            if object["suspended"]?.isTrue == true { copies[host]?.suspended.insert(id) }
        case ("Update", _):
            // Recent versions of Mastodon take an edit in place of its post. Bea's is older.
            if host == Mock.carlHost { add(object, at: host) }
            guard Self.version(of: object) ?? 0 > copies[host]?.posts[id]?.updated ?? 0 else { return }
            copies[host]?.posts[id]?.text = object.value(at: "content")
            copies[host]?.posts[id]?.updated = Self.version(of: object)
        case ("Delete", _):
            copies[host]?.posts[id] = nil
            copies[host]?.deleted.insert(id)
        case ("Add", _): copies[host]?.posts[id]?.isPinned = true
        case ("Remove", _): copies[host]?.posts[id]?.isPinned = false
        case ("Like", _): copies[host]?.liked.insert(id)
        case ("Undo", "Like"): copies[host]?.liked.remove(object.value(at: "object"))
        case ("Follow", _):
            adasFollow = activity
            requests.append(activity)
        case ("Undo", "Follow"): adasFollow = nil
        case ("Reject", _): beaFollowsAda = false
        default: break
        }
    }

    private mutating func add(_ note: JSON, at host: String) {
        guard let id = note.id, let known = copies[host], !known.deleted.contains(id), known.posts[id] == nil else {
            return
        }
        let isOrphan = note["inReplyTo"]?.string.map { parent in
            known.posts[parent] == nil && !known.deleted.contains(parent)
        }
        copies[host]?.posts[id] = Mock.Post(
            text: note.value(at: "content"), updated: Self.version(of: note), isOrphan: isOrphan ?? false)
    }

    private static func version(of note: JSON) -> UInt64? { note["updated"]?.string.flatMap(WrittenTime.milliseconds) }

    /// The present document, whatever the cache has.
    func document(_ url: String) -> JSON? {
        func list(_ ids: [String]) -> JSON {
            ["id": .string(url), "type": "OrderedCollection", "orderedItems": .array(ids.map { .string($0) })]
        }
        switch url {
        case Mock.bea:
            return TestPeer.person("bea", at: Mock.beaHost, key: key).adding(["featured": .string("\(url)/featured")])
        case Mock.carl:
            return TestPeer.person("carl", at: Mock.carlHost, key: key).adding(["suspended": .bool(isCarlSuspended)])
        case "\(Mock.bea)/featured": return list(own.filter(\.value.isPinned).keys.sorted())
        case "\(Mock.bea)/synchronization": return list(adasFollow == nil ? [] : [Mock.ada])
        default: break
        }
        guard let post = own[url] else { return nil }
        let note: JSON = [
            "id": .string(url), "type": "Note", "attributedTo": .string(Mock.author(of: url)),
            "content": .string(post.text), "to": "as:Public", "cc": .string(Mock.ada),
        ]
        return post.updated.map { note.adding(["updated": .string(Timestamp.precise(milliseconds: $0))]) } ?? note
    }
}

/// Random choices that follow from a seed.
struct SeededChoices {
    var seed: UInt64

    mutating func number(below limit: Int) -> Int {
        seed = seed &* 6_364_136_223_846_793_005 &+ 1_442_695_040_888_963_407
        return Int((seed >> 33) % UInt64(limit))
    }

    mutating func isOne(in count: Int) -> Bool { number(below: count) == 0 }

    mutating func any(of ids: some Collection<String>) -> String? {
        ids.isEmpty ? nil : ids.sorted()[number(below: ids.count)]
    }
}
