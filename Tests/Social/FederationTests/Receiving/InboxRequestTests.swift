import Foundation
import Sodium
import TestIDs
import Testing
import TupleJSON
import TupleSpace

@testable import Federation

@Suite("Requests to an inbox")
struct InboxRequestTests {
    private static let (now, ada, bea) = (TestInbox.now, TestInbox.ada, TestInbox.bea)

    private static func person(_ user: String, at host: String, key: SigningKey) -> RemotePerson {
        TestInbox.person(user, at: host, key: key)
    }

    /// Sends an activity that a person signs.
    private func send(
        _ activity: String, by signer: RemotePerson = Self.bea, with key: SigningKey = TestKey.bea,
        at time: UInt64 = Self.now, _ state: TestState, _ web: TestWeb = TestWeb(),
        change: (inout SignedRequest) -> Void = { _ in }
    ) throws -> TestInbox.Result {
        try TestInbox.send(activity, by: signer, with: key, at: time, state, web, change: change)
    }

    private func activity(_ type: String, _ object: String, by actor: String = Self.bea.id, _ more: String = "")
        -> String
    {
        #"{"id":"\#(actor)/\#(type)/1","type":"\#(type)","actor":"\#(actor)","object":\#(object)\#(more)}"#
    }

    private func note(_ members: String, id: String = "https://b.example/p/1", by author: String = Self.bea.id)
        -> String
    {
        #"{"id":"\#(id)","type":"Note","attributedTo":"\#(author)","content":"Hi","to":["as:Public"]\#(members)}"#
    }

    private static let reply = #","inReplyTo":"https://a.example/posts/7""#

    private var acquainted: TestState {
        var state = TestState()
        state.people = [Self.bea]
        state.posts["https://b.example/p/2"] = KnownPost(id: 2, author: "bea@b.example", isForAll: true)
        return state
    }

    // MARK: - Applied

    @Test("a stranger's follow is applied after the profile and the name were fetched")
    func follow() throws {
        var web = TestWeb()
        web.add(Self.bea)
        let follow = activity("Follow", "\"\(Self.ada)\"")
        let result = try send(follow, TestState(), web)
        let verified = try #require(result.verified)
        guard case .follow("ada") = verified.kind else { throw Unexpected(verified) }
        #expect(verified.person.name == "bea@b.example" && verified.person.key == Self.bea.key && result.fetches == 2)
        #expect(verified.id == "https://b.example/bea/Follow/1" && verified.digest == Sodium.SHA256.hash(follow))
        #expect(try send(follow, acquainted).fetches == 0)
    }

    @Test("posts, reactions, changes and deletions by people who are known need no fetch")
    func kinds() throws {
        func kind(_ activity: String) throws -> String {
            let result = try send(activity, acquainted)
            #expect(result.fetches == 0)
            return result.verified.map { "\($0.kind)".prefix { $0 != "(" }.lowercased() } ?? "\(result.status)"
        }
        let (post, own) = (#""https://a.example/posts/7""#, "https://b.example/p/2")
        #expect(try kind(activity("Create", note(Self.reply))) == "post")
        #expect(try kind(activity("Create", note(#","cc":"\#(Self.ada)""#))) == "post")
        #expect(try kind(activity("Create", note(#","inReplyTo":"\#(own)""#))) == "post")
        #expect(try kind(activity("Update", note("", id: own))) == "edit")
        #expect(try kind(activity("Delete", #"{"id":"\#(own)","type":"Tombstone"}"#)) == "delete")
        // The deletion may be faster than the post.
        #expect(try kind(activity("Delete", "\"https://b.example/p/3\"")) == "delete")
        #expect(try kind(activity("Like", post)) == "like" && kind(activity("Announce", post)) == "boost")
        #expect(try kind(activity("Block", "\"\(Self.ada)\"")) == "block")
        #expect(try kind(activity("Delete", "\"\(Self.bea.id)\"")) == "deleteaccount")
        #expect(try kind(activity("Undo", activity("Like", post))) == "undo")
        #expect(try kind(activity("Undo", #"{"type":"Follow","object":"\#(Self.ada)"}"#)) == "undo")
        let profile =
            #"{"id":"\#(Self.bea.id)","type":"Person","preferredUsername":"bea","inbox":"https://b.example/i","name":"B"}"#
        let change = try send(activity("Update", profile), acquainted)
        #expect(change.verified?.person.displayName == "B" && change.verified?.person.name == "bea@b.example")
        #expect(change.verified?.person.key == Self.bea.key && change.verified?.person.keyID == Self.bea.keyID)
    }

    // MARK: - Refused without a fetch

    @Test("an activity that concerns no local user gets its response at once, also from strangers")
    func unconcerned() throws {
        let activities = [
            activity("Follow", "\"https://a.example/users/nobody\""), activity("Follow", "\"https://c.example/x\""),
            activity("Create", note("")), activity("Create", note(#","inReplyTo":"https://a.example/posts/8""#)),
            activity("Create", "\"https://b.example/p/1\""), activity("Like", "\"https://c.example/1\""),
            activity("Like", "\"https://a.example/posts/8\""), activity("Announce", "\"https://b.example/p/2\""),
            activity("Delete", "\"https://b.example/p/9\""), activity("Delete", "\"\(Self.bea.id)\""),
            activity("Undo", "\"https://b.example/bea/Like/1\""), activity("Move", "\"https://b.example/x\""),
            activity("Update", note("", id: "https://a.example/posts/7")),
            activity("Update", #"{"id":"\#(Self.bea.id)"}"#),
        ]
        for activity in activities {
            let result = try send(activity, TestState())
            #expect(result.status == 202 && result.fetches == 0, "\(activity)")
        }
        let known = note("", id: "https://b.example/p/2")
        #expect(try send(activity("Create", known), acquainted).status == 202)
    }

    @Test("forged, old and broken requests are refused before anything is fetched")
    func refused() throws {
        let follow = activity("Follow", "\"\(Self.ada)\"")
        func status(_ activity: String? = nil, at time: UInt64 = Self.now, _ change: (inout SignedRequest) -> Void)
            throws -> Int
        {
            let result = try send(activity ?? follow, at: time, TestState(), change: change)
            #expect(result.fetches == 0)
            return result.status
        }
        #expect(try status { $0.headers.removeLast() } == 401)
        #expect(try status { $0.headers[$0.headers.count - 1].value = "sig1=:AA==:" } == 401)
        #expect(try status { $0.body.append(32) } == 401)
        for broken in ["", "[]", "{}", "{\"type\":\"Follow\"}", activity("Follow", "[]"), "{\"a\":1,\"a\":2}"] {
            #expect(try status(broken) { _ in } == 400, "\(broken)")
        }
        // An id at another instance is somebody else's.
        #expect(
            try status(follow.replacing("https://b.example/bea/Follow/1", with: "https://c.example/1")) { _ in } == 400)
        #expect(try status(activity("Follow", "\"\(Self.ada)\"", by: "https://a.example/users/carl")) { _ in } == 403)
    }

    @Test("blocked instances and actors get 403, and activities for a user who blocks the actor have no effect")
    func blocked() throws {
        let follow = activity("Follow", "\"\(Self.ada)\"")
        for host in ["b.example", "bea@b.example"] {
            var state = acquainted
            state.blockedHosts = [host]
            let result = try send(follow, state)
            #expect(result.status == 403 && result.fetches == 0)
        }
        var state = acquainted
        state.blocks = [["ada", "bea@b.example"]]
        let refused = try send(follow, state)
        guard case .refusedFollow("ada") = refused.verified?.kind else { throw Unexpected(refused) }
        #expect(try send(activity("Like", "\"https://a.example/posts/7\""), state).status == 202)
        #expect(try send(activity("Create", note(Self.reply)), state).status == 202)
        let both = Self.reply + #","cc":["https://a.example/users/carl"]"#
        #expect(try send(activity("Create", note(both)), state).verified != nil)
        #expect(try send(activity("Undo", follow), state).verified != nil)
    }

    // MARK: - Keys

    @Test("a forged signature costs one fetch, and then none for an hour")
    func forged() throws {
        var web = TestWeb()
        web.add(Self.bea)
        let follow = activity("Follow", "\"\(Self.ada)\"")
        let stranger = try send(follow, with: TestKey.ada, TestState(), web)
        #expect(stranger.status == 401 && stranger.fetches == 1 && stranger.refreshed == nil)
        let later = Self.now + FederationLimits.keyMilliseconds
        #expect(try send(follow, with: TestKey.ada, at: later - 1, acquainted, web).fetches == 0)
        let known = try send(follow, with: TestKey.ada, at: later, acquainted, web)
        #expect(known.status == 401 && known.fetches == 1 && known.refreshed?.fetched == later)
    }

    @Test("a new key is fetched, and a profile is fetched again after a day")
    func newKeys() throws {
        var (web, state) = (TestWeb(), acquainted)
        var changed = Self.bea
        (changed.key, changed.displayName) = (TestKey.ada.publicKey, "New")
        web.add(changed)
        let follow = activity("Follow", "\"\(Self.ada)\"")
        let later = Self.now + FederationLimits.keyMilliseconds
        let result = try send(follow, with: TestKey.ada, at: later, state, web)
        #expect(result.verified?.person.key == changed.key && result.fetches == 1)
        let nextDay = Self.now + FederationLimits.profileMilliseconds
        let refreshed = try send(follow, at: nextDay, state, web)
        #expect(refreshed.verified?.person.displayName == "New" && refreshed.fetches == 1)
        // The old profile is good enough if the instance is unreachable now.
        web.pages[Self.bea.id] = .silence
        #expect(try send(follow, at: nextDay, state, web).verified?.person == Self.bea)
        state.people = []
        #expect(try send(follow, state, web).status == 503)
    }

    @Test("a deleted account's key is gone, which proves the deletion")
    func deletedAccounts() throws {
        var web = TestWeb()
        web.pages[Self.bea.id] = .gone
        let deletion = activity("Delete", "\"\(Self.bea.id)\"")
        let later = Self.now + FederationLimits.keyMilliseconds
        let result = try send(deletion, with: TestKey.ada, at: later, acquainted, web)
        guard case .deleteAccount = result.verified?.kind else { throw Unexpected(result) }
        #expect(try send(activity("Follow", "\"\(Self.ada)\""), TestState(), web).status == 202)
    }

    // MARK: - Forwarded

    @Test("a forwarded activity is fetched from its origin, if this instance knows the forwarder")
    func forwarded() throws {
        let (carol, id) = (Self.person("carol", at: "c.example", key: TestKey.ada), "https://c.example/p/1")
        var web = TestWeb()
        web.add(carol)
        let forged = activity("Create", note(Self.reply, id: id, by: carol.id), by: carol.id)
        #expect(try send(forged, TestState(), web).fetches == 0)
        #expect(try send(forged, acquainted, web).status == 202)
        web[id] = note(Self.reply + #","summary":"real""#, id: id, by: carol.id)
        let result = try send(forged, acquainted, web)
        guard case .post(let note, let answered) = result.verified?.kind else { throw Unexpected(result) }
        #expect(note.warning == "real" && answered?.id == 7 && result.verified?.person.name == "carol@c.example")
        #expect(result.fetches == 3)
        // The other instance only redirects to this document.
        let copy = try #require(Documents.parse(Array(self.note(Self.reply, id: id, by: carol.id).utf8)))
        web.pages[id] = .found(copy, url: "https://evil.example/p/1")
        #expect(try send(forged, acquainted, web).status == 202)
        // A forwarded follow or like has no effect: it needs its actor's own signature.
        #expect(try send(activity("Follow", "\"\(Self.ada)\"", by: carol.id), acquainted, web).status == 202)
    }

    @Test("a forwarded deletion counts only if the post is gone")
    func forwardedDeletion() throws {
        let (carol, id) = (Self.person("carol", at: "c.example", key: TestKey.ada), "https://c.example/p/1")
        var (web, state) = (TestWeb(), acquainted)
        state.people.append(carol)
        state.posts[id] = KnownPost(id: 3, author: "carol@c.example", isForAll: true)
        let deletion = activity("Delete", "\"\(id)\"", by: carol.id)
        web[id] = note("", id: id, by: carol.id)
        // The origin may serve the post from a cache, so the claim is checked again.
        #expect(try send(deletion, state, web).status == 503)
        web.pages[id] = .gone
        let result = try send(deletion, state, web)
        guard case .delete(id) = result.verified?.kind else { throw Unexpected(result) }
        #expect(result.verified?.person == carol)
    }

    @Test("nobody changes or deletes what others wrote on the same instance")
    func othersPosts() throws {
        var state = acquainted
        state.posts["https://b.example/p/4"] = KnownPost(id: 4, author: "dan@b.example", isForAll: true)
        #expect(try send(activity("Update", note("", id: "https://b.example/p/4")), state).status == 202)
        #expect(try send(activity("Delete", "\"https://b.example/p/4\""), state).status == 202)
        let like =
            #"{"id":"https://b.example/1","type":"Like","actor":"https://b.example/dan","object":"https://a.example/posts/7"}"#
        #expect(try send(activity("Undo", like), state).status == 202)
    }
}

private struct Unexpected: Error {
    let found: String

    init(_ found: Any) { self.found = "\(found)" }
}
