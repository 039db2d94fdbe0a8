import Federation
import Synchronization
import Testing
import TupleJSON
import TupleSpace

@testable import TestGateway

/// A site and two other instances, and the actions of their users.
final class ConvergenceWorld {
    typealias Mock = InstanceMock

    let site: RestorableSite
    let mock: InstanceMock
    /// The ids of accounts in the site's API.
    private(set) var ids = (ada: "", bob: "", bea: "", carl: "", gus: "")
    /// The local id of the post that Ada boosts. Nothing else changes it.
    private(set) var boosted = ""
    /// The addresses of Ada's messages to the group since the last restore.
    private(set) var messages: [String] = []
    /// The posts that were written, edited or pinned after a backup that was restored. The site has lost these changes.
    private(set) var lost: Set<String> = []
    /// When an actor's document or post last changed, in milliseconds since 1970.
    private(set) var lastChange: UInt64 = 0
    private var random: SeededChoices
    private var backup: (data: StateMachine, changed: Set<String>)?
    /// The local ids of Ada's posts, oldest first.
    private var posts: [String] = []
    private var activities = 0
    /// After a 401, the site tries all former keys. More would not fit into the lowest rate limit.
    private var keysLeft = 3
    private var wantsRestore = false

    init(seed: UInt64, _ traits: PeerTraits) async throws {
        site = try await RestorableSite()
        mock = InstanceMock(clock: site.clock, seed: seed, traits)
        random = SeededChoices(seed: seed &* 0x9E37_79B9_7F4A_7C15)
        site.peer = try await mock.start()
    }

    var here: FederatedSite { get throws { try #require(site.running) } }
    /// With a shared inbox, more people would only cost time.
    private var group: [String] { mock.traits.lacksSharedInbox ? Mock.group : [Mock.group[0]] }
    private var text: String { "text\(site.clock.now)" }

    static func address(of post: String) -> String { "https://blog.example/posts/\(post)" }

    /// - Throws: `Disagreement` if the sides differ at the end, or before a restore.
    func play(_ actions: [ConvergenceAction]) async throws {
        var rest = actions[...]
        repeat {
            if wantsRestore { try await restore() }
            try await site.run {
                let client = try here.client
                mock.keyring.site.withLock { $0 = client }
                defer { mock.keyring.site.withLock { $0 = nil } }
                if boosted.isEmpty { try await begin() }
                while !wantsRestore, let action = rest.popFirst() { try await act(action) }
                try await expectAgreement()
            }
        } while wantsRestore
    }

    /// Adds a line to the story that a failure prints.
    func tell(_ line: String) {
        let line = "\(site.clock.now) \(line)"
        mock.use { $0.ledger.story.append(line) }
    }

    private func begin() async throws {
        try await beaFollows()
        func id(_ name: String) async throws -> String {
            try await here.ask("GET", "/api/v1/accounts/lookup?acct=\(name)").value(at: "id")
        }
        func find(_ name: String, at host: String = Mock.beaHost) async throws -> String {
            try await here.ask("GET", "/api/v2/search?resolve=true&q=@\(name)@\(host)").value(at: "accounts.0.id")
        }
        ids = try await (id("ada"), id("bob"), id("bea@b.example"), find("carl", at: Mock.carlHost), find("gus"))
        for name in group + (mock.traits.lacksSharedInbox ? Mock.bystanders : []) { _ = try await find(name) }
        boosted = try await here.post(text)
    }

    private func act(_ action: ConvergenceAction) async throws {
        switch action {
        case .ada, .remote: break
        default: tell("\(action)")
        }
        switch action {
        case .ada(let change): try await changeAdasPost(change)
        case .remote(let change): try await changeRemoteData(change)
        case .follow(let times): try await toggle("follow", ids.bea, shownAs: ["following", "requested"], times)
        case .block(let times): try await toggle("block", ids.gus, shownAs: ["blocking"], times)
        case .boost(let times): for _ in 0..<times { try await toggleBoost() }
        case .suspendBob(let times): for _ in 0..<times { try await toggleSuspension() }
        case .like: try await like()
        case .messageGroup: try await messageGroup()
        case .withdrawQuote: try await withdrawQuote()
        case .loseEndOfFollow: try await loseEndOfFollow()
        case .outageAtBeas:
            let changes = ConvergenceAction.Local.weighted
            for _ in 0..<2 { try await changeAdasPost(random.one(of: changes)) }
            try await during(outageOf: Mock.beaHost) { try await changeAdasPost(random.one(of: changes)) }
        case .outageAtCarls:
            let changes = ConvergenceAction.Remote.weighted
            try await during(outageOf: Mock.carlHost) { try await changeRemoteData(random.one(of: changes)) }
        case .endThingsDuringBlock: try await endThingsDuringBlock()
        case .leaveAndReturn: try await leaveAndReturn()
        case .replaceKey: try await replaceKey()
        case .backUpOrRestore: if backup == nil { backup = (try await site.backUp(), []) } else { wantsRestore = true }
        case .agree: try await expectAgreement()
        }
        try await acceptRequests()
        site.pass(milliseconds: random.one(of: [2, 2, 2, 700, 2_500, 30_000]))
    }

    private func restore() async throws {
        tell("restore")
        mock.use { $0.ledger.allowRepetitions() }
        messages = []
        let backup = try #require(backup)
        try await site.restore(backup.data)
        lost.formUnion(backup.changed)
        posts.removeAll { lost.contains(Self.address(of: $0)) }
        (self.backup, wantsRestore) = (nil, false)
    }

    // MARK: - Ada

    /// Most actions concern the latest post, because those that follow each other closely are the hard ones.
    private func changeAdasPost(_ action: ConvergenceAction.Local) async throws {
        site.pass(milliseconds: 2)
        let chosen = random.isOne(in: 3) ? random.any(of: posts) : posts.last
        tell("Ada: \(action) \(chosen ?? "")")
        guard action != .post, action != .reply, let id = chosen else {
            let parent = action == .post ? "" : chosen.map { #","in_reply_to_id":"\#($0)""# } ?? ""
            let visibility = #","visibility":"\#(random.isOne(in: 3) ? "private" : "public")""#
            posts.append(try await here.post(text, parent + visibility))
            backup?.changed.insert(Self.address(of: posts[posts.count - 1]))
            return
        }
        switch action {
        case .edit: _ = try await here.ask("PUT", "/api/v1/statuses/\(id)", #"{"status":"\#(text)"}"#)
        case .delete:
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

    private func toggle(_ verb: String, _ account: String, shownAs flags: [String], _ times: Int) async throws {
        for _ in 0..<times {
            let relation = try await relation(to: account)
            let isSet = flags.contains { relation?[$0]?.isTrue == true }
            _ = try await here.ask("POST", "/api/v1/accounts/\(account)/\(isSet ? "un" : "")\(verb)")
        }
    }

    private func toggleBoost() async throws {
        _ = try await here.ask("POST", "/api/v1/statuses/\(boosted)/\(isBoosted() ? "unreblog" : "reblog")")
        backup?.changed.insert(boosted)
    }

    private func toggleSuspension() async throws {
        let verb = try await isSuspended(ids.bob) ? "unsuspend" : "action"
        _ = try await here.ask("POST", "/api/v1/admin/accounts/\(ids.bob)/\(verb)", #"{"type":"suspend"}"#)
    }

    private func like() async throws {
        guard let post = anyRemotePost(by: [Mock.bea]) else { return }
        let found = try await localID(of: post)
        for verb in ["favourite", "unfavourite", "favourite"].prefix(1 + random.number(below: 3)) {
            _ = try await here.ask("POST", "/api/v1/statuses/\(found)/\(verb)")
        }
        backup?.changed.insert(post)
    }

    private func localID(of post: String) async throws -> String {
        try await here.ask("GET", "/api/v2/search?resolve=true&q=\(post)").value(at: "statuses.0.id")
    }

    private func messageGroup() async throws {
        let names = group.map { "@\($0)@\(Mock.beaHost) " }.joined()
        let message = Self.address(of: try await here.post(names + text, #","visibility":"direct""#))
        messages.append(message)
        backup?.changed.insert(message)
    }

    /// Dan quotes a new post, and Ada withdraws her approval. Not every instance knows the types in these activities.
    private func withdrawQuote() async throws {
        let post = try await here.post(text, #","quote_approval_policy":"public""#)
        let (address, dan) = (Self.address(of: post), TestPeer.id(of: Mock.group[0]))
        posts.append(post)
        backup?.changed.insert(address)
        let quote: JSON = [
            "id": .string("\(dan)/statuses/\(post)"), "type": "Note", "attributedTo": .string(dan), "content": "Look",
            "to": "as:Public", "quote": .string(address),
        ]
        try await send("QuoteRequest", .string(address), ["instrument": quote], by: dan)
        _ = try await here.ask("POST", "/api/v1/statuses/\(post)/quotes/\(localID(of: quote.value(at: "id")))/revoke")
    }

    // MARK: - Bea and Carl

    private func anyRemotePost(by authors: [String]) -> String? {
        random.any(
            of: mock.use { Array($0.own.keys) }.filter { authors.contains(Mock.author(of: $0)) && !lost.contains($0) })
    }

    private func changeRemoteData(_ action: ConvergenceAction.Remote) async throws {
        site.pass(milliseconds: 2)
        lastChange = site.clock.now
        let authors = mock.use { $0.isCarlSuspended } ? [Mock.bea] : [Mock.bea, Mock.carl]
        let (text, now) = (text, site.clock.now)
        switch (action, anyRemotePost(by: action == .pin ? [Mock.bea] : authors)) {
        case (.editTwice, _):
            let (id, second) = ("\(random.one(of: authors))/statuses/\(now)", now - now % 1_000)
            for (version, updated) in [nil, second - 2, second - 1].enumerated() {
                mock.use { $0.own[id] = .init(text: "\(text)v\(version)", updated: updated) }
                try await send(updated == nil ? "Create" : "Update", id)
                if version == 0 { mock.use { $0.cache[id] = nil } }
                // Somebody else looks at the first edit, which fills the cache.
                if version == 1, random.isOne(in: 2) { mock.fillCache(with: id) }
            }
        case (.edit, let id?):
            mock.use { $0.own[id] = .init(text: text, updated: now, isPinned: $0.own[id]?.isPinned == true) }
            try await send("Update", id)
        case (.delete, let id?): try await delete(id)
        case (.pin, let id?):
            let isPinned = mock.use { $0.own[id]?.isPinned == true }
            mock.use { $0.own[id]?.isPinned = !isPinned }
            backup?.changed.insert(id)
            try await send(isPinned ? "Remove" : "Add", .string(id), ["target": .string("\(Mock.bea)/featured")])
            // This makes the site fetch the list of pins, which comes from the cache.
            try await send("Update", Mock.bea)
        case (.suspend, _):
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

    private func replaceKey() async throws {
        guard keysLeft > 0 else { return }
        keysLeft -= 1
        let old = await mock.keyring.publishedKey(of: Mock.ada)
        try await site.replaceSecrets()
        try await eventually("the site has a new key") { await mock.keyring.publishedKey(of: Mock.ada) ?? old != old }
    }

    /// Bea's instance keeps its copies, and shows them to her again when she returns.
    private func leaveAndReturn() async throws {
        try await expectAgreement()
        try await beaUnfollows()
        if !posts.isEmpty { try await changeAdasPost(random.one(of: [.edit, .edit, .delete])) }
        try await beaFollows()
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
        // The site cannot name the id of a follow that it no longer has.
        if random.isOne(in: 2) || mock.traits.undoesByID {
            mock.use { $0.adasFollow = nil }
        } else {
            _ = try await here.ask("POST", "/api/v1/accounts/\(ids.bea)/unfollow")
            try await expectAgreement()
            mock.use { $0.adasFollow = follow }
        }
        let note: JSON = [
            "id": .string("\(Mock.bea)/private/\(activities)"), "type": "Note", "attributedTo": .string(Mock.bea),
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
        let (peer, signer) = (try #require(site.peer), actor == Mock.carl ? Mock.bea : actor)
        tell("\(actor) sends \(type) \(object.id ?? "")")
        try await eventually("the site takes the \(type)") {
            let reply = try await peer.send(
                activity.adding(more), by: signer, to: here.client, date: site.clock.now / 1_000, headers: headers)
            return ![401, 503].contains(reply.status)
        }
    }
}
