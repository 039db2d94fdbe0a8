import Federation
import Sodium
import Synchronization
import TestReceiver
import Testing
import TupleJSON
import TupleSpace
import WebBasics

@testable import TestGateway

/// Two instances that behave as Mastodon 4.6 does, except for their `PeerTraits`. Carl lives at c.example, and Bea and all others at b.example.
/// Bea's instance forwards Carl's activities to our site, and our posts to Carl's instance.
///
/// - An inbox responds with 202, and stores the activity up to 1.5 seconds later, beside others. So a reply may lose its parent, and an
///   edit its post.
/// - Documents come from a cache of three minutes, which an edit does not clear.
/// - A forwarded activity without a signature inside is dropped.
/// - An activity is never repeated after 403 or 404: see `ConvergenceWorld.send`.
final class InstanceMock: Sendable {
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
        /// The ids of the `Announce` activities.
        var boosts: Set<String> = []
    }

    struct Job {
        var due: UInt64
        var host: String
        var activity: JSON
    }

    struct State {
        let traits: PeerTraits
        var random: SeededChoices
        var ledger = DeliveryLedger()
        /// By host, the period of the rate limit and its deliveries.
        var periods: [String: (end: UInt64, count: Int)] = [:]
        /// The instances' own posts, by id.
        var own: [String: Post] = [:]
        var copies = [beaHost: Copies(), carlHost: Copies()]
        var beaFollowsAda = false
        /// Ada's `Follow`, while she follows Bea.
        var adasFollow: JSON?
        /// The id of Ada's `Block`, while she blocks Gus.
        var adasBlock: String?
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
    static let origin = "https://blog.example"
    static let ada = "\(origin)/users/ada"
    /// The people who get Ada's direct messages. They are more than the lowest rate limit.
    static let group = ["dan", "dee", "dom", "dot", "dru"]
    /// The people whom the site knows, and whom nothing concerns.
    static let bystanders = ["eve", "fay"]
    static let cacheMilliseconds: UInt64 = 180_000
    private static let storingMilliseconds = 1_500

    let traits: PeerTraits
    let keyring: PeerKeyring
    private let clock: ClusterClock
    private let state: Mutex<State>

    init(clock: ClusterClock, seed: UInt64, _ traits: PeerTraits) {
        self.traits = traits
        keyring = PeerKeyring(keepsFirstKey: traits.keepsFirstKey)
        self.clock = clock
        state = Mutex(State(traits: traits, random: SeededChoices(seed: seed)))
    }

    func start() async throws -> TestPeer {
        let peer = try await TestPeer.start { [self] request, host in
            if request.method == "POST" { return receive(request, at: host) }
            if use({ $0.down.contains(host) }) { return .init(503) }
            guard request.target.hasPrefix("/users/") else { return nil }
            if traits.keepsFirstKey, keyring.signer(of: request, at: host) == nil {
                use { $0.ledger.story.append("    \(clock.now) 401 \(host)\(request.target)") }
                return .init(401)
            }
            return serve("https://\(host)\(request.target)")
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
            for job in due {
                state.store(job.activity, at: job.host)
                keyring.learn(from: job.activity, at: job.host)
            }
            return body(&state)
        }
    }

    private func receive(_ request: Receiver.Request, at host: String) -> Receiver.Reply {
        guard let activity = Documents.parse(request.body) else { return .init(400) }
        let status = accept(activity, in: request, at: host)
        use { $0.ledger.note(activity, to: host + request.target, status: status, at: clock.now) }
        return .init(status)
    }

    /// - Returns: the status of the response.
    private func accept(_ activity: JSON, in request: Receiver.Request, at host: String) -> Int {
        if use({ $0.down.contains(host) }) { return 503 }
        if use({ $0.isBeyondRateLimit(at: host, clock.now) }) { return 429 }
        guard let signer = keyring.signer(of: request, at: host) else { return 401 }
        if use({ $0.failsOn(activity) }) { return 500 }
        guard signer == activity.value(at: "actor") || activity["signature"] != nil else { return 202 }
        use { state in
            var due = clock.now + UInt64(state.random.number(below: Self.storingMilliseconds))
            // The site's pauses around a new key are in real time, so tests have none. Keeping the order has their effect.
            for job in state.jobs where job.host == host && job.activity["object"]?.id == activity["object"]?.id {
                let isAboutKey = [job.activity, activity].contains { $0.value(at: "id").contains("#keys/") }
                if isAboutKey { due = max(due, job.due + 1) }
            }
            state.jobs.append(Job(due: due, host: host, activity: activity))
        }
        return 202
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

extension InstanceMock.State {
    private typealias Mock = InstanceMock

    private static let knownTypes: Set = [
        "Accept", "Add", "Announce", "Application", "Block", "Create", "Delete", "Follow", "Like", "Note", "Person",
        "Reject", "Remove", "Service", "Tombstone", "Undo", "Update",
    ]

    /// Counts a delivery. The period begins with its first one.
    fileprivate mutating func isBeyondRateLimit(at host: String, _ now: UInt64) -> Bool {
        if periods[host]?.end ?? 0 <= now { periods[host] = (now + 300_000, 0) }
        periods[host]?.count += 1
        return periods[host]?.count ?? 0 > traits.rateLimit ?? .max
    }

    fileprivate func failsOn(_ activity: JSON) -> Bool {
        let types = [activity["type"]?.string, activity["object"]?["type"]?.string].compactMap { $0 }
        if traits.failsOnUnknownTypes, !Self.knownTypes.isSuperset(of: types) { return true }
        return traits.undoesByID && types == ["Block"] && adasBlock != nil
    }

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
        case ("Update", "Note"):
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
        case ("Undo", "Follow"): if !traits.undoesByID || adasFollow?.id == id { adasFollow = nil }
        case ("Block", _): adasBlock = activity.id
        case ("Undo", "Block"): if !traits.undoesByID || adasBlock == id { adasBlock = nil }
        case ("Announce", _): copies[host]?.boosts.insert(activity.value(at: "id"))
        case ("Undo", "Announce"): copies[host]?.boosts.remove(id)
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
        func person(_ name: String, at host: String = Mock.beaHost) -> JSON {
            let person = TestPeer.person(name, at: host, key: key)
            guard traits.lacksSharedInbox, case .object(let members) = person else { return person }
            return .object(members.filter { $0.value["sharedInbox"] == nil })
        }
        if let name = (Mock.group + Mock.bystanders + ["gus"]).first(where: { TestPeer.id(of: $0) == url }) {
            return person(name)
        }
        switch url {
        case Mock.bea:
            return person("bea").adding(["featured": .string("\(url)/featured")])
        case Mock.carl:
            return person("carl", at: Mock.carlHost).adding(["suspended": .bool(isCarlSuspended)])
        case "\(Mock.bea)/featured": return list(own.filter(\.value.isPinned).keys.sorted())
        case "\(Mock.bea)/synchronization": return list(adasFollow == nil ? [] : [Mock.ada])
        default: break
        }
        guard let post = own[url] else { return nil }
        let note: JSON = [
            "id": .string(url), "type": "Note", "attributedTo": .string(Mock.author(of: url)),
            "content": .string(post.text), "to": "as:Public", "cc": .string(Mock.ada),
        ]
        guard let updated = post.updated else { return note }
        let time = Timestamp.precise(milliseconds: updated)
        return note.adding(["updated": .string(traits.hasWholeSeconds ? "\(time.prefix(19))Z" : time)])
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

    mutating func one<Choice>(of choices: [Choice]) -> Choice { choices[number(below: choices.count)] }

    mutating func any(of ids: some Collection<String>) -> String? {
        ids.isEmpty ? nil : ids.sorted()[number(below: ids.count)]
    }
}
