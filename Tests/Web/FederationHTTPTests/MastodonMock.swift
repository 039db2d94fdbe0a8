import Federation
import Sodium
import Synchronization
import TestReceiver
import Testing
import TupleJSON
import TupleSpace
import WebBasics

@testable import TestGateway

/// Two instances that behave as Mastodon 4.6 does. Bea lives at b.example, and forwards the activities of Carl at c.example.
///
/// - An inbox responds with 202, and stores the activity later, beside others. So a reply may lose its parent, and an edit its post.
/// - Documents come from a cache, which an edit does not clear.
/// - A forwarded activity without a signature inside is dropped.
/// - An activity is never repeated after 403 or 404.
final class MastodonMock: Sendable {
    struct Post: Equatable {
        var text: String
        var updated: UInt64?
        var isPinned = false
        /// For a copy: whether the parent was missing when the reply was stored.
        var isOrphan = false
    }

    struct State {
        /// The instances' own posts and their copies of other posts, by id.
        var own: [String: Post] = [:]
        var copies: [String: Post] = [:]
        var deleted: Set<String> = []
        var beaFollowsAda = false
        var adaFollowsBea = false
        var isCarlSuspended = false
        var isDown = false
        /// The `Follow`s that wait for their `Accept`.
        var requests: [JSON] = []
        /// The activities that were accepted and are not stored yet.
        var jobs = 0
        var key = ""
        var cache: [String: (document: JSON, end: ContinuousClock.Instant)] = [:]
    }

    static let (bea, carl) = (TestPeer.id(of: "bea"), TestPeer.id(of: "carl", at: "c.example"))
    static let ada = "https://blog.example/users/ada"
    /// This stands for three minutes.
    static let cacheTime = Duration.seconds(2)

    let state = Mutex(State())

    func start() async throws -> TestPeer {
        let peer = try await TestPeer.start { [self] request, host in
            if request.method == "POST" { return accept(request) }
            return request.target.hasPrefix("/users/") ? serve("https://\(host)\(request.target)") : nil
        }
        state.withLock { $0.key = peer.publicKey }
        return peer
    }

    // MARK: - Receiving

    private func accept(_ request: Receiver.Request) -> Receiver.Reply {
        if state.withLock({ $0.isDown }) { return .init(503, headers: [("Retry-After", "1")]) }
        guard let activity = Documents.parse(request.body) else { return .init(400) }
        let isForwarded = request.header("Signature")?.contains(activity.value(at: "actor") + "#") != true
        guard request.header("Host") == "b.example", !isForwarded || activity["signature"] != nil else {
            return .init(202)
        }
        state.withLock { $0.jobs += 1 }
        // Posts take longest, so that whatever follows them at once overtakes them.
        let isPost = activity.has(["type": "Create"])
        let parent = activity["object"]?["inReplyTo"]?.string
        let isOrphan = state.withLock { state in parent.map { state.copies[$0] == nil && !state.deleted.contains($0) } }
        guard isPost else { return store(activity, isOrphan: false) }
        Task {
            try? await Task.sleep(for: .milliseconds(400))
            _ = store(activity, isOrphan: isOrphan ?? false)
        }
        return .init(202)
    }

    private func store(_ activity: JSON, isOrphan: Bool) -> Receiver.Reply {
        let object: JSON = activity["object"] ?? .null
        let (id, text) = (object.id ?? "", object.value(at: "content"))
        let updated = object["updated"]?.string.flatMap(WrittenTime.milliseconds)
        state.withLock { state in
            state.jobs -= 1
            switch activity.value(at: "type") {
            case "Create" where !state.deleted.contains(id) && state.copies[id] == nil:
                state.copies[id] = Post(text: text, updated: updated, isOrphan: isOrphan)
            case "Update" where updated ?? 0 > state.copies[id]?.updated ?? 0:
                state.copies[id]?.text = text
                state.copies[id]?.updated = updated
            case "Delete":
                state.copies[id] = nil
                state.deleted.insert(id)
            case "Add": state.copies[id]?.isPinned = true
            case "Remove": state.copies[id]?.isPinned = false
            case "Follow":
                state.adaFollowsBea = true
                state.requests.append(activity)
            case "Undo" where object.has(["type": "Follow"]): state.adaFollowsBea = false
            case "Reject": state.beaFollowsAda = false
            default: break
            }
        }
        return .init(202)
    }

    // MARK: - Serving

    private func serve(_ url: String) -> Receiver.Reply {
        state.withLock { state in
            if state.isDown { return .init(503) }
            if state.deleted.contains(url) { return .init(404) }
            if let cached = state.cache[url], cached.end > .now { return TestPeer.json(cached.document) }
            guard let document = Self.document(url, state) else { return .init(404) }
            if !url.hasSuffix("synchronization") { state.cache[url] = (document, .now + Self.cacheTime) }
            return TestPeer.json(document)
        }
    }

    static func document(_ url: String, _ state: State) -> JSON? {
        func list(_ ids: [String]) -> JSON {
            ["id": .string(url), "type": "OrderedCollection", "orderedItems": .array(ids.map { .string($0) })]
        }
        switch url {
        case bea:
            return TestPeer.person("bea", at: "b.example", key: state.key).adding([
                "featured": .string("\(bea)/featured")
            ])
        case carl:
            return TestPeer.person("carl", at: "c.example", key: state.key).adding([
                "suspended": .bool(state.isCarlSuspended)
            ])
        case "\(bea)/featured": return list(state.own.filter(\.value.isPinned).keys.sorted())
        case "\(bea)/synchronization": return list(state.adaFollowsBea ? [ada] : [])
        default: break
        }
        guard let post = state.own[url] else { return nil }
        let note: JSON = [
            "id": .string(url), "type": "Note", "attributedTo": .string(author(of: url)), "content": .string(post.text),
            "to": "as:Public", "cc": .string(ada),
        ]
        return post.updated.map { note.adding(["updated": .string(Timestamp.precise(milliseconds: $0))]) } ?? note
    }

    static func author(of post: String) -> String { post.hasPrefix(bea) ? bea : carl }

    /// The header that comes with Bea's posts for followers.
    var synchronization: (name: String, value: String) {
        let sum = state.withLock { $0.adaFollowsBea } ? SHA256.hash(Self.ada) : [UInt8](repeating: 0, count: 32)
        let digest = sum.map { String(Int($0) + 256, radix: 16).dropFirst() }.joined()
        return (
            "Collection-Synchronization",
            #"collectionId="\#(Self.bea)/followers", digest="\#(digest)", url="\#(Self.bea)/synchronization""#
        )
    }
}
