import BlogIndexing
import BlogStore
import ByteCoding
import Federation
@testable import Microblog
@testable import MicroblogFixtures
import TupleJSON
import TupleSpace
import WebBasics

/// Sends signed activities through `InboxRequest` and `InboxService` at random servers of one site. After each step, it
/// compares a server with the model.
final class InboxSimulation {
    private struct Mismatch: Error, CustomStringConvertible {
        var description: String
    }

    private enum Action: CaseIterable {
        case follow, post, like, rename, swapHandles, move, resend
        case suspendByInstance, suspendByRule, blockHost
        case localFollow, localBlock, localMute
    }

    private static let hosts = ["b.example", "c.example"]
    /// There are few names, so that actors often take the former handles of others.
    private static let names = ["ann", "bea", "cy", "dan", "eve"]
    private static let mostActors = 8

    private let servers: [Microblog]
    private let admin: SignedInUser
    private let users: [SignedInUser]
    /// A post of the first user, which actors like.
    private let localPost: TupleID
    private let key: SigningKey
    private var random: SplitMix
    private var actors: [ModelActor] = []
    /// Applied activities, which may arrive again at any later time.
    private var applied: [SignedRequest] = []
    private var lastID = 0
    private(set) var history: [String] = []

    init(seed: UInt64, servers: [Microblog], admin: SignedInUser, users: [SignedInUser], post: TupleID, key: SigningKey)
    {
        self.servers = servers
        self.admin = admin
        self.users = users
        self.key = key
        localPost = post
        random = SplitMix(seed: seed)
    }

    func run(steps: Int) async throws {
        for number in 0..<4 {
            let remote = ModelActor(number: number, user: Self.names[number], host: Self.hosts[number % 2])
            actors.append(remote)
            try await toggleFollow(of: pick(users).name, by: remote)
            try await noteKey(of: remote)
            try await relate(remote, .follow, true, as: pick(users))
        }
        try await settle()
        let actions: [Action] = Action.allCases + [.post, .post, .resend, .localFollow]
        for _ in 0..<steps {
            try await perform(pick(actions), pick(actors), pick(users))
            try await settle()
            try await check(anyServer())
        }
    }

    private func pick<Element>(_ list: [Element]) -> Element { list[Int(random.next() % UInt64(list.count))] }

    private func anyServer() async throws -> Microblog {
        let server = pick(servers)
        _ = try await server.database.catchUp(.linearizable)
        return server
    }

    private func noteKey(of remote: ModelActor) async throws {
        let server = try await anyServer()
        guard let person = server.federation.person(id: remote.id) else {
            throw Mismatch(description: "\(remote.id) is not stored")
        }
        remote.key = AccountName(person.name)
    }

    // MARK: - Steps

    private func perform(_ action: Action, _ remote: ModelActor, _ user: SignedInUser) async throws {
        // Restrictions are lifted more often than set. Otherwise, most actors would be hidden most of the time.
        let restricts = pick([true, false, false])
        history.append("\(action): \(remote.id) (\(remote.handle)), \(user.name), restricts: \(restricts)")
        switch action {
        case .follow, .post, .like, .rename, .swapHandles, .move:
            if !remote.isSuspendedByInstance { try await act(action, as: remote, toward: user.name) }
        case .resend: if !applied.isEmpty { _ = try await deliver(pick(applied)) }
        case .suspendByInstance:
            guard !remote.isRefused else { return }
            remote.isSuspendedByInstance = restricts
            try await sendProfile(of: remote)
        case .suspendByRule:

            try await anyServer().federationAdmin.suspend(remote.key, restricts, reason: "", by: admin)
            remote.isSuspendedByRule = restricts
            if restricts, !remote.isHostBlocked { remote.follows = [:] }
        case .blockHost:
            let rules = try await anyServer().federationAdmin
            if restricts {
                try await rules.set(HostRule(.block, remote.host), by: admin)
            } else {
                try await rules.removeRule(for: remote.host, by: admin)
            }
            for other in actors where other.host == remote.host {
                other.isHostBlocked = restricts
                if !restricts, other.isSuspendedByRule { other.follows = [:] }
            }
        case .localFollow: try await relate(remote, .follow, !restricts, as: user)
        case .localBlock: try await relate(remote, .block, restricts, as: user)
        case .localMute: try await relate(remote, .mute, restricts, as: user)
        }
    }

    private func act(_ action: Action, as remote: ModelActor, toward name: AccountName) async throws {
        switch action {
        case .follow: try await toggleFollow(of: name, by: remote)
        case .post: try await post(as: remote)
        case .like: try await toggleLike(by: remote)
        case .rename: try await rename(remote)
        case .swapHandles: try await swapHandles(remote, pick(actors.filter { $0.host == remote.host }))
        case .move: try await move(remote)
        default: break
        }
    }

    private func relate(_ remote: ModelActor, _ relation: Relation, _ isSet: Bool, as user: SignedInUser) async throws {
        switch (relation, isSet) {
        case (.follow, true):
            guard !remote.isHidden, remote.successor == nil, !remote.blockedBy.contains(user.name) else { return }
            if !remote.followedBy.contains(user.name) { remote.askedBy.insert(user.name) }
        case (.follow, false): remote.unfollow(by: user.name)
        case (.block, true): remote.block(by: user.name)
        case (.block, false): remote.blockedBy.remove(user.name)
        case (.mute, true): remote.mutedBy.insert(user.name)
        case (.mute, false): remote.mutedBy.remove(user.name)
        }
        try await anyServer().relationships.relate(remote.key, relation, isSet, as: user)
    }

    private func toggleFollow(of name: AccountName, by remote: ModelActor) async throws {
        let follow = try await toggle("Follow", local("users/\(name)"), remote.follows[name], by: remote, toward: name)
        remote.follows[name] = follow
    }

    private func toggleLike(by remote: ModelActor) async throws {
        remote.like = try await toggle(
            "Like", local("posts/\(localPost)"), remote.like, by: remote, toward: users[0].name)
    }

    /// Sends an activity, or undoes the former one.
    /// - Returns: the activity that must be in effect afterwards.
    private func toggle(
        _ type: String, _ object: JSON, _ former: JSON?, by remote: ModelActor, toward name: AccountName
    ) async throws -> JSON? {
        if let former, let id = former["id"] {
            try await send("Undo", pick([former, id]), by: remote)
        } else {
            let activity = try await send(type, object, by: remote)
            if !remote.isRefused, !remote.blockedBy.contains(name) { return activity }
        }
        return .none
    }

    private func post(as remote: ModelActor) async throws {
        let id = "\(remote.id)/notes/\(remote.notes.count)"
        let note: JSON = [
            "id": .string(id), "type": "Note", "attributedTo": .string(remote.id), "content": "hi", "to": ["as:Public"],
        ]
        try await send("Create", note, by: remote)
        remote.notes.append((id: id, isStored: !remote.isRefused && !remote.followedBy.isEmpty))
    }

    private func freeName(at host: String) -> String? {
        let free = Self.names.filter { name in !actors.contains { $0.host == host && $0.user == name } }
        if free.isEmpty { return nil }
        let name = pick(free)
        return name
    }

    private func rename(_ remote: ModelActor) async throws {
        guard !remote.isRefused, let name = freeName(at: remote.host) else { return }
        remote.user = name
        try await sendProfile(of: remote)
    }

    private func swapHandles(_ first: ModelActor, _ second: ModelActor) async throws {
        guard first !== second, !first.isRefused, !second.isRefused else { return }
        (first.user, second.user) = (second.user, first.user)
        // The first actor takes a handle that the site still knows as the second's, so it inherits the blocks.
        for name in second.blockedBy { first.block(by: name) }
        try await sendProfile(of: first)
        try await sendProfile(of: second)
    }

    private func move(_ old: ModelActor) async throws {
        let neighbour = pick(actors)
        guard actors.count < Self.mostActors, old.successor == nil, !old.isHostBlocked, !neighbour.isHostBlocked,
            let name = freeName(at: neighbour.host)
        else { return }
        let new = ModelActor(number: actors.count, user: name, host: neighbour.host)
        new.alias = old.id
        (new.blockedBy, new.mutedBy, new.isSuspendedByRule) = (old.blockedBy, old.mutedBy, old.isSuspendedByRule)
        old.successor = new
        actors.append(new)
        try await send("Move", .string(old.id), by: old, more: ["target": .string(new.id)])
        try await noteKey(of: new)
    }

    /// Runs the maintenance, and lets the actors accept the follows that wait.
    private func settle() async throws {
        try await anyServer().federationMaintenance.runMaintenance()
        for remote in actors { remote.moveFollowers() }
        for remote in actors where !remote.isHidden {
            for name in remote.askedBy.sorted() {
                let follow: JSON = ["type": "Follow", "actor": local("users/\(name)"), "object": .string(remote.id)]
                try await send("Accept", follow, by: remote)
                remote.followedBy.insert(name)
            }
            remote.askedBy = []
        }
    }

    // MARK: - Deliveries

    private func local(_ path: String) -> JSON { .string("\(FederatedMicroblog.address)/\(path)") }

    private func sendProfile(of remote: ModelActor) async throws {
        try await send("Update", remote.document(publicKey: key.publicKey), by: remote)
    }

    @discardableResult
    private func send(_ type: String, _ object: JSON, by remote: ModelActor, more: JSON = [:]) async throws -> JSON {
        lastID += 1
        let common: JSON = [
            "id": .string("\(remote.id)/activities/\(lastID)"), "type": .string(type), "actor": .string(remote.id),
            "object": object,
        ]
        let activity = common.adding(more)
        let date = Timestamp.http(seconds: servers[0].clock.now.seconds)
        let headers: [(name: String, value: String)] = [("Host", "blog.example"), ("Date", date)]
        var request = SignedRequest("POST", "/inbox", headers: headers, body: activity.bytes)
        let signature = RequestSignature.headers(signing: request, with: key, id: "\(remote.id)#key")
        request.headers += signature
        history.append("  \(type) \(lastID) by \(remote.id) (\(remote.handle))")
        let isApplied = try await deliver(request)
        // A late copy of a `Follow` counts as a new follow.
        if isApplied, type != "Follow" { applied.append(request) }
        return activity
    }

    /// Delivers up to three copies. All are verified before any is applied, as if they arrived at the same time.
    /// - Returns: whether the activity reached `InboxService`.
    private func deliver(_ request: SignedRequest) async throws -> Bool {
        var verified: [(Microblog, VerifiedActivity)] = []
        let copies: Int = pick([1, 2, 3])
        for _ in 0..<copies {
            let server = try await anyServer()
            if let activity = try verify(request, at: server) { verified.append((server, activity)) }
        }
        for (server, activity) in verified {
            history.append("    applying \(activity.id)")
            _ = try await server.database.catchUp(.linearizable)
            let outcome = await server.inbox.apply(activity)
            try expect(outcome, InboxService.Outcome.done, "the outcome")
        }
        return !verified.isEmpty
    }

    private func verify(_ request: SignedRequest, at server: Microblog) throws -> VerifiedActivity? {
        guard let site = server.federation.ownAddress else { throw Mismatch(description: "federation is off") }
        let now = server.clock.now.milliseconds
        var inbox = InboxRequest(request, at: site, date: now / 1_000, now: now)
        var step = inbox.begin(server.federation)
        if inbox.isUncertain { step = inbox.begin(server.federation) }
        while case .fetch(let fetch) = step { step = inbox.resume(response(to: fetch.url), server.federation) }
        if case .apply(let activity) = step { return activity }
        guard case .answer(let status) = step, status == 202 || status == 403 else {
            throw Mismatch(description: "the inbox ends with \(step)")
        }
        history.append("    answered with \(status)")
        return nil
    }

    private func response(to url: String) -> FetchResult {
        for remote in actors {
            if url == remote.id { return .found(remote.document(publicKey: key.publicKey), url: url) }
            if url.hasSuffix("acct:\(remote.handle)") { return .found(remote.webFinger, url: url) }
        }
        return .notFound
    }

    // MARK: - Checks

    private func expect<Found: Equatable>(_ found: Found, _ wanted: Found, _ what: @autoclosure () -> String) throws {
        if found != wanted { throw Mismatch(description: "\(what()): \(found), but the model has \(wanted)") }
    }

    private func check(_ server: Microblog) async throws {
        let liked = localPost
        let likes = server.index.read { $0.marks.count(.favourite, on: liked) }
        try expect(likes, actors.compactMap(\.like).count, "likes")
        for remote in actors {
            let holder = server.accounts.account(handle: AccountName(remote.handle))
            try expect(holder?.remote?.id, remote.id, "the holder of \(remote.handle)")
            try expect(holder?.name.text, remote.key.text, "the key of \(remote.id)")
        }
        for user in users {
            var wanted: [TupleID] = []
            for remote in actors {
                try checkRelationship(of: user.name, to: remote, at: server)
                let readable = try checkNotes(of: remote, for: user.name, at: server)
                if remote.followedBy.contains(user.name), !remote.mutedBy.contains(user.name) { wanted += readable }
            }
            let home = try await server.timelines.statuses(.home, StatusPage(limit: 80), for: user.reader).statuses
            let found = home.map(\.id).filter { $0 != liked }
            try expect(found.sorted(), wanted.sorted(), "the home timeline of \(user.name)")
        }
    }

    private func checkRelationship(of name: AccountName, to remote: ModelActor, at server: Microblog) throws {
        let found = server.relationships.relationship(of: name, to: remote.key)
        try expect(found.isFollowing, remote.followedBy.contains(name), "\(name) follows \(remote.id)")
        try expect(found.hasAsked, remote.askedBy.contains(name), "\(name) asks to follow \(remote.id)")
        try expect(found.isFollowedBy, remote.follows.keys.contains(name), "\(remote.id) follows \(name)")
        try expect(found.isBlocking, remote.blockedBy.contains(name), "\(name) blocks \(remote.id)")
        try expect(found.isMuting, remote.mutedBy.contains(name), "\(name) mutes \(remote.id)")
    }

    /// - Returns: the ids of the actor's posts that the user can read.
    private func checkNotes(of remote: ModelActor, for name: AccountName, at server: Microblog) throws -> [TupleID] {
        var readable: [TupleID] = []
        for note in remote.notes {
            let stored = server.federation.post(uri: note.id)
            try expect(stored != nil, note.isStored, "\(note.id) is stored")
            guard let id = stored?.id else { continue }
            let canRead: Bool = server.index.read { $0.access(for: .member(name)).allows(id) }
            try expect(canRead, !remote.isHidden && !remote.blockedBy.contains(name), "\(name) reads \(note.id)")
            if canRead { readable.append(id) }
        }
        return readable
    }
}
