import Federation
import ByteCoding
import FederationHTTP
import Foundation
import Gateways
import Synchronization
import Testing
import TupleJSON
import TupleSpace

@testable import TestGateway

@Suite("A site and Mastodon end up with the same")
struct ConvergenceTests {
    /// `STARLING_SEEDS=1-500` runs others.
    private static let seeds: ClosedRange<UInt64> = {
        let ends = ProcessInfo.processInfo.environment["STARLING_SEEDS"]?.split(separator: "-").compactMap {
            UInt64($0)
        }
        return ends?.count == 2 ? (ends?[0] ?? 1)...(ends?[1] ?? 1) : 1...4
    }()

    @Test("after random actions on both sides, with outages, blocks and lost activities", arguments: seeds)
    func randomActions(seed: UInt64) async throws {
        let mock = MastodonMock()
        let peer = try await mock.start()
        try await FederatedSite.use(
            peer, hosts: ["b.example", "c.example"],
            configured: {
                $0.limitsRequests = false
                $0.federationTimes.thirdInstance = Array(repeating: .seconds(1), count: 60)
            }
        ) { site in
            var world = World(mock: mock, peer: peer, site: site, seed: seed)
            try await world.begin()
            for _ in 0..<40 { try await world.act() }
            try await world.expectAgreement()
        }
    }
}

private struct World {
    typealias Mock = MastodonMock

    let mock: MastodonMock
    let peer: TestPeer
    let site: FederatedSite
    var seed: UInt64
    private var history: [String] = []
    private var (beaID, carlID) = ("", "")
    /// Ada's posts that Mastodon must have, by their local ids.
    private var posts: [String: Mock.Post] = [:]

    init(mock: MastodonMock, peer: TestPeer, site: FederatedSite, seed: UInt64) {
        (self.mock, self.peer, self.site, self.seed) = (mock, peer, site, seed)
    }

    private mutating func random(below limit: Int) -> Int {
        seed = seed &* 6_364_136_223_846_793_005 &+ 1_442_695_040_888_963_407
        return Int((seed >> 33) % UInt64(limit))
    }

    private mutating func any(of ids: some Collection<String>) -> String? {
        ids.isEmpty ? nil : ids.sorted()[random(below: ids.count)]
    }

    private var state: Mock.State { mock.state.withLock { $0 } }
    private var text: String { "text\(history.count)" }

    mutating func begin() async throws {
        try await beaFollows()
        beaID = try await site.ask("GET", "/api/v1/accounts/lookup?acct=bea@b.example").value(at: "id")
        carlID = try await site.ask("GET", "/api/v2/search?resolve=true&q=@carl@c.example").value(at: "accounts.0.id")
        _ = try await site.ask("POST", "/api/v1/accounts/\(beaID)/follow")
        try await expectAgreement()
    }

    mutating func act() async throws {
        let action = random(below: 20)
        history.append("\(action)")
        if action < 9 { try await actHere(action) } else { try await actThere(action) }
        try await acceptRequests()
    }

    // MARK: - Ada

    private mutating func actHere(_ action: Int) async throws {
        guard action >= 2, let id = any(of: posts.keys) else {
            return posts[try await site.post(text)] = .init(text: text)
        }
        switch action {
        case 2, 3: posts[try await site.post(text, #","in_reply_to_id":"\#(id)""#)] = .init(text: text)
        case 4, 5:
            _ = try await site.ask("PUT", "/api/v1/statuses/\(id)", #"{"status":"\#(text)"}"#)
            let new = text
            posts[id]?.text = new
        case 6:
            _ = try await site.ask("DELETE", "/api/v1/statuses/\(id)")
            posts[id] = nil
        case 7 where posts.values.count(where: \.isPinned) < 4:
            let isPinned = posts[id]?.isPinned == true
            _ = try await site.ask("POST", "/api/v1/statuses/\(id)/\(isPinned ? "unpin" : "pin")")
            posts[id]?.isPinned = !isPinned
        default:
            _ = try await site.ask("POST", "/api/v1/accounts/\(beaID)/\(random(below: 3) == 0 ? "unfollow" : "follow")")
        }
    }

    // MARK: - Bea and Carl

    private mutating func actThere(_ action: Int) async throws {
        let state = state
        let post = any(of: state.own.keys.filter { !state.isCarlSuspended || Mock.author(of: $0) == Mock.bea })
        switch (action, post) {
        case (11...13, let id?):
            let (text, now) = (text, MachineClock.wallMilliseconds)
            mock.state.withLock { $0.own[id] = .init(text: text, updated: now, isPinned: $0.own[id]?.isPinned == true) }
            try await send("Update", id)
        case (14, let id?): try await delete(id)
        case (15, let id?) where Mock.author(of: id) == Mock.bea:
            let isPinned = state.own[id]?.isPinned == true
            mock.state.withLock { $0.own[id]?.isPinned = !isPinned }
            try await send(isPinned ? "Remove" : "Add", .string(id), ["target": .string("\(Mock.bea)/featured")])
            // This makes the site fetch the list of pins, which comes from the cache.
            try await send("Update", Mock.bea)
        case (16, _):
            mock.state.withLock { $0.isCarlSuspended.toggle() }
            try await send("Update", Mock.carl)
        case (17, _):
            // Bea removes Ada from her followers, and the `Reject` gets lost.
            try await expectAgreement()
            mock.state.withLock { $0.adaFollowsBea = false }
            try await postForFollowers()
        case (18, _):
            mock.state.withLock { $0.isDown = true }
            for _ in 0..<3 { try await actHere(random(below: 7)) }
            try await Task.sleep(for: .milliseconds(300))
            mock.state.withLock { $0.isDown = false }
        case (19, _): try await endThingsDuringBlock(post)
        default:
            let author = state.isCarlSuspended || random(below: 2) == 0 ? Mock.bea : Mock.carl
            let (id, text) = ("\(author)/statuses/\(history.count)", text)
            mock.state.withLock { $0.own[id] = .init(text: text) }
            try await send("Create", id)
        }
    }

    private mutating func endThingsDuringBlock(_ post: String?) async throws {
        try await expectAgreement()
        let isOff = random(below: 2) == 0
        try await site.administer(isOff ? "off" : "block", [("host", "b.example"), ("confirmed", "yes")])
        if let post, Mock.author(of: post) == Mock.bea { try await delete(post) }
        mock.state.withLock { ($0.beaFollowsAda, $0.adaFollowsBea) = (false, false) }
        try await send("Undo", ["type": "Follow", "actor": .string(Mock.bea), "object": .string(Mock.ada)] as JSON)
        try await send("Reject", ["type": "Follow", "actor": .string(Mock.ada), "object": .string(Mock.bea)] as JSON)
        try await site.administer(isOff ? "on" : "unblock", [("host", "b.example")])
        try await expectAgreement()
        try await beaFollows()
    }

    private func beaFollows() async throws {
        mock.state.withLock { $0.beaFollowsAda = true }
        try await send("Follow", JSON.string(Mock.ada))
    }

    private func delete(_ id: String) async throws {
        mock.state.withLock {
            $0.own[id] = nil
            $0.deleted.insert(id)
        }
        try await send("Delete", .string(id), by: Mock.author(of: id))
    }

    private func postForFollowers() async throws {
        let note: JSON = [
            "id": .string("\(Mock.bea)/private/\(history.count)"), "type": "Note", "attributedTo": .string(Mock.bea),
            "content": "secret", "to": .string("\(Mock.bea)/followers"),
        ]
        try await send("Create", note, headers: [mock.synchronization])
    }

    private func acceptRequests() async throws {
        let requests = mock.state.withLock { state in
            defer { state.requests = [] }
            return state.requests
        }
        for request in requests { try await send("Accept", request) }
    }

    /// Sends the present document of a post or actor.
    private func send(_ type: String, _ id: String) async throws {
        try await send(type, try #require(Mock.document(id, state)), by: Mock.author(of: id))
    }

    /// Bea's instance delivers everything. It repeats an activity after 401 and 503.
    private func send(
        _ type: String, _ object: JSON, _ more: JSON = [:], by actor: String = Mock.bea,
        headers: [(name: String, value: String)] = []
    ) async throws {
        let activity: JSON = [
            "id": .string("\(actor)#\(UUID())"), "type": .string(type), "actor": .string(actor), "object": object,
        ]
        try await eventually("the site takes the \(type)") {
            let reply = try await peer.send(activity.adding(more), by: Mock.bea, to: site.client, headers: headers)
            return ![401, 503].contains(reply.status)
        }
    }

    // MARK: - Agreement

    func expectAgreement() async throws {
        let end = ContinuousClock.now + .seconds(90)
        var differences = try await differences()
        while !differences.isEmpty, ContinuousClock.now < end {
            // Nothing tells when the last retry on either side is over.
            try await Task.sleep(for: .milliseconds(300))
            try await acceptRequests()
            differences = try await self.differences()
        }
        try #require(differences.isEmpty, "after the actions \(history.joined(separator: " "))")
    }

    private func differences() async throws -> [String] {
        var differences: [String] = []
        func compare<Value: Equatable>(_ what: String, _ here: Value, _ there: Value) {
            if here != there { differences.append("\(what): \(here) here, and \(there) there") }
        }
        let relation = try await site.ask("GET", "/api/v1/accounts/relationships?id[]=\(beaID)")
        let carl = try await site.ask("GET", "/api/v1/accounts/\(carlID)")
        let state = state
        compare("jobs", 0, state.jobs)
        compare("Ada follows", relation.value(at: "0.following"), "\(state.adaFollowsBea)")
        compare("Ada waits", relation.value(at: "0.requested"), "false")
        compare("Bea follows", relation.value(at: "0.followed_by"), "\(state.beaFollowsAda)")
        compare("Carl is suspended", carl["suspended"]?.isTrue == true, state.isCarlSuspended)
        let expected = posts.map {
            "https://blog.example/posts/\($0.key) <p>\($0.value.text)</p> \($0.value.isPinned) false"
        }
        let copies = state.copies.map { "\($0.key) \($0.value.text) \($0.value.isPinned) \($0.value.isOrphan)" }
        compare("Ada's posts", Set(expected).subtracting(copies), Set(copies).subtracting(expected))
        for (id, author) in [(beaID, Mock.bea)] + (state.isCarlSuspended ? [] : [(carlID, Mock.carl)]) {
            // The first page of a profile would make the site fetch it.
            let list = try await site.ask("GET", "/api/v1/accounts/\(id)/statuses?limit=40&max_id=\(Int64.max)")
            let here = list.elements.filter { $0.value(at: "visibility") == "public" }
                .map { "\($0.value(at: "uri")) \($0.value(at: "content"))" }
            let there = state.own.filter { Mock.author(of: $0.key) == author }.map {
                "\($0.key) <p>\($0.value.text)</p>"
            }
            compare("the posts of \(author)", here.sorted(), there.sorted())
        }
        let pins = try await site.ask("GET", "/api/v1/accounts/\(beaID)/statuses?pinned=true").elements
        compare("Bea's pins", Set(pins.map { $0.value(at: "uri") }), Set(state.own.filter(\.value.isPinned).keys))
        return differences
    }
}
