import Federation
import Testing
import TupleJSON
import TupleSpace

@testable import TestGateway

/// A site and two Mastodons, and the random actions of their users.
final class ConvergenceWorld {
    typealias Mock = MastodonMock

    let site: RestorableSite
    let mock: MastodonMock
    private(set) var history: [String] = []
    private(set) var wantsRestore = false
    /// The ids of accounts in the site's API.
    private(set) var ids = (ada: "", bob: "", bea: "", carl: "")
    /// The posts that were written, edited or pinned after a backup that was restored. The site has lost these changes.
    private(set) var lost: Set<String> = []
    /// When an actor's document or post last changed, in milliseconds since 1970.
    private(set) var lastChange: UInt64 = 0
    private var random: SeededChoices
    private var backup: (data: StateMachine, changed: Set<String>)?
    /// The local ids of Ada's posts, oldest first.
    private var posts: [String] = []
    private var activities = 0

    init(seed: UInt64) async throws {
        site = try await RestorableSite()
        mock = MastodonMock(clock: site.clock, seed: seed)
        random = SeededChoices(seed: seed &* 0x9E37_79B9_7F4A_7C15)
        site.peer = try await mock.start()
    }

    var here: FederatedSite { get throws { try #require(site.running) } }
    private var text: String { "text\(site.clock.now)" }

    static func address(of post: String) -> String { "https://blog.example/posts/\(post)" }

    func begin() async throws {
        try await beaFollows()
        func id(_ name: String) async throws -> String {
            try await here.ask("GET", "/api/v1/accounts/lookup?acct=\(name)").value(at: "id")
        }
        let carl = try await here.ask("GET", "/api/v2/search?resolve=true&q=@carl@c.example").value(at: "accounts.0.id")
        ids = try await (id("ada"), id("bob"), id("bea@b.example"), carl)
    }

    func act() async throws {
        let action = random.number(below: 30)
        history.append("\(action)")
        switch action {
        case 0..<10: try await changeAdasPost(action)
        case 10..<14: try await changeRelation(action)
        case 14..<22: try await changeRemoteData(action - 14)
        default: try await disturb(action - 22)
        }
        try await acceptRequests()
        site.pass(milliseconds: [2, 2, 2, 700, 2_500, 30_000][random.number(below: 6)])
    }

    func restore() async throws {
        let backup = try #require(backup)
        try await site.restore(backup.data)
        lost.formUnion(backup.changed)
        posts.removeAll { lost.contains(Self.address(of: $0)) }
        (self.backup, wantsRestore) = (nil, false)
    }

    // MARK: - Ada

    /// Most actions concern the latest post, because those that follow each other closely are the hard ones.
    private func changeAdasPost(_ action: Int) async throws {
        site.pass(milliseconds: 2)
        let chosen = random.isOne(in: 3) ? random.any(of: posts) : posts.last
        guard action >= 4, let id = chosen else {
            let parent = action < 2 ? "" : chosen.map { #","in_reply_to_id":"\#($0)""# } ?? ""
            let visibility = #","visibility":"\#(random.isOne(in: 3) ? "private" : "public")""#
            posts.append(try await here.post(text, parent + visibility))
            backup?.changed.insert(Self.address(of: posts[posts.count - 1]))
            return
        }
        switch action {
        case 4, 5: _ = try await here.ask("PUT", "/api/v1/statuses/\(id)", #"{"status":"\#(text)"}"#)
        case 6:
            _ = try await here.ask("DELETE", "/api/v1/statuses/\(id)")
            return posts.removeAll { $0 == id }
        default:
            let isPinned = try await here.ask("GET", "/api/v1/statuses/\(id)")["pinned"]?.isTrue == true
            // The site refuses more pins than its limit.
            let reply = try await here.app.ask("POST", "/api/v1/statuses/\(id)/\(isPinned ? "unpin" : "pin")")
            try #require([200, 422].contains(reply.status), "\(reply)")
        }
        backup?.changed.insert(Self.address(of: id))
    }

    private func changeRelation(_ action: Int) async throws {
        switch action {
        case 10, 11:
            for _ in 0...random.number(below: 3) {
                let follows = try await here.ask("GET", "/api/v1/accounts/relationships?id[]=\(ids.bea)").elements
                    .contains { $0["following"]?.isTrue == true || $0["requested"]?.isTrue == true }
                _ = try await here.ask("POST", "/api/v1/accounts/\(ids.bea)/\(follows ? "unfollow" : "follow")")
            }
        case 12:
            let path = "/api/v1/admin/accounts/\(ids.bob)"
            for _ in 0...random.number(below: 2) {
                let isSuspended = try await here.ask("GET", "/api/v1/accounts/\(ids.bob)")["suspended"]?.isTrue == true
                _ = try await here.ask("POST", path + (isSuspended ? "/unsuspend" : "/action"), #"{"type":"suspend"}"#)
            }
        default:
            guard let post = anyRemotePost(by: [Mock.bea]) else { return }
            let found = try await here.ask("GET", "/api/v2/search?resolve=true&q=\(post)").value(at: "statuses.0.id")
            for verb in ["favourite", "unfavourite", "favourite"].prefix(1 + random.number(below: 3)) {
                _ = try await here.ask("POST", "/api/v1/statuses/\(found)/\(verb)")
            }
            backup?.changed.insert(post)
        }
    }

    // MARK: - Bea and Carl

    private func anyRemotePost(by authors: [String]) -> String? {
        random.any(
            of: mock.use { Array($0.own.keys) }.filter { authors.contains(Mock.author(of: $0)) && !lost.contains($0) })
    }

    private func changeRemoteData(_ action: Int) async throws {
        site.pass(milliseconds: 2)
        lastChange = site.clock.now
        let authors = mock.use { $0.isCarlSuspended } ? [Mock.bea] : [Mock.bea, Mock.carl]
        let (text, now) = (text, site.clock.now)
        switch (action, anyRemotePost(by: action == 5 ? [Mock.bea] : authors)) {
        case (2, let id?), (3, let id?):
            mock.use { $0.own[id] = .init(text: text, updated: now, isPinned: $0.own[id]?.isPinned == true) }
            try await send("Update", id)
        case (4, let id?): try await delete(id)
        case (5, let id?):
            let isPinned = mock.use { $0.own[id]?.isPinned == true }
            mock.use { $0.own[id]?.isPinned = !isPinned }
            backup?.changed.insert(id)
            try await send(isPinned ? "Remove" : "Add", .string(id), ["target": .string("\(Mock.bea)/featured")])
            // This makes the site fetch the list of pins, which comes from the cache.
            try await send("Update", Mock.bea)
        case (6, _), (7, _):
            mock.use { $0.isCarlSuspended.toggle() }
            // Somebody else looks at the actor, which fills the cache.
            if random.isOne(in: 2) { mock.fillCache(with: Mock.carl) }
            try await send("Update", Mock.carl)
        default:
            let id = "\(random.any(of: authors) ?? Mock.bea)/statuses/\(now)"
            mock.use { $0.own[id] = .init(text: text) }
            try await send("Create", id)
        }
    }

    private func beaFollows() async throws {
        mock.use { $0.beaFollowsAda = true }
        try await send("Follow", JSON.string(Mock.ada))
    }

    private func beaUnfollows() async throws {
        mock.use { $0.beaFollowsAda = false }
        try await send("Undo", ["type": "Follow", "actor": .string(Mock.bea), "object": .string(Mock.ada)] as JSON)
    }

    private func delete(_ id: String) async throws {
        mock.use { $0.own[id] = nil }
        backup?.changed.insert(id)
        try await send("Delete", .string(id), by: Mock.author(of: id))
    }

    // MARK: - Faults

    private func disturb(_ action: Int) async throws {
        switch action {
        case 0: try await loseEndOfFollow()
        case 1:
            for _ in 0..<2 { try await changeAdasPost(random.number(below: 10)) }
            try await during(outageOf: Mock.beaHost) { try await changeAdasPost(random.number(below: 10)) }
        case 2: try await during(outageOf: Mock.carlHost) { try await changeRemoteData(random.number(below: 8)) }
        case 3: try await endThingsDuringBlock()
        case 4:
            // Bea's instance keeps its copies, and shows them to her again when she returns.
            try await expectAgreement()
            try await beaUnfollows()
            if !posts.isEmpty { try await changeAdasPost(4 + random.number(below: 3)) }
            try await beaFollows()
        default:
            if backup == nil { backup = (try await site.backUp(), []) } else { wantsRestore = true }
        }
    }

    private func during(outageOf host: String, _ act: () async throws -> Void) async throws {
        mock.use { $0.down = [host] }
        for _ in 0..<3 {
            try await act()
            site.pass(milliseconds: [2, 2_500, 70_000][random.number(below: 3)])
            // Nothing tells whether the site has an attempt to make. The outcome must be the same without one.
            try await Task.sleep(for: .milliseconds(25))
        }
        mock.use { $0.down = [] }
        lastChange = site.clock.now
    }

    /// Either Bea's `Reject` or Ada's `Undo` gets lost. Bea's next post for followers shows the difference.
    private func loseEndOfFollow() async throws {
        _ = try await here.ask("POST", "/api/v1/accounts/\(ids.bea)/follow")
        try await expectAgreement()
        let follow = mock.use { $0.adasFollow }
        if random.isOne(in: 2) {
            mock.use { $0.adasFollow = nil }
        } else {
            _ = try await here.ask("POST", "/api/v1/accounts/\(ids.bea)/unfollow")
            try await expectAgreement()
            mock.use { $0.adasFollow = follow }
        }
        let note: JSON = [
            "id": .string("\(Mock.bea)/private/\(history.count)"), "type": "Note", "attributedTo": .string(Mock.bea),
            "content": "secret", "to": .string("\(Mock.bea)/followers"),
        ]
        try await send("Create", note, headers: [mock.synchronization])
        try await expectAgreement()
    }

    private func endThingsDuringBlock() async throws {
        try await expectAgreement()
        let isOff = random.isOne(in: 2)
        try await here.administer(isOff ? "off" : "block", [("host", Mock.beaHost), ("confirmed", "yes")])
        if let post = anyRemotePost(by: [Mock.bea]) { try await delete(post) }
        try await beaUnfollows()
        if let follow = mock.use({ $0.adasFollow }) {
            mock.use { $0.adasFollow = nil }
            try await send("Reject", follow)
        }
        try await here.administer(isOff ? "on" : "unblock", [("host", Mock.beaHost)])
        try await expectAgreement()
        try await beaFollows()
    }

    // MARK: - Deliveries to the site

    func acceptRequests() async throws {
        let requests = mock.use { state in
            defer { state.requests = [] }
            return state.requests
        }
        for request in requests { try await send("Accept", request) }
    }

    /// Sends the present document of a post or actor.
    private func send(_ type: String, _ id: String) async throws {
        backup?.changed.insert(id)
        try await send(type, try #require(mock.use { $0.document(id) }), by: Mock.author(of: id))
    }

    /// Bea's instance delivers everything. It repeats an activity after 401 and 503, but not after 403 or 404.
    private func send(
        _ type: String, _ object: JSON, _ more: JSON = [:], by actor: String = Mock.bea,
        headers: [(name: String, value: String)] = []
    ) async throws {
        activities += 1
        let activity: JSON = [
            "id": .string("\(actor)#\(activities)"), "type": .string(type), "actor": .string(actor), "object": object,
        ]
        let peer = try #require(site.peer)
        try await eventually("the site takes the \(type)") {
            let reply = try await peer.send(
                activity.adding(more), by: Mock.bea, to: here.client, date: site.clock.now / 1_000, headers: headers)
            return ![401, 503].contains(reply.status)
        }
    }
}
