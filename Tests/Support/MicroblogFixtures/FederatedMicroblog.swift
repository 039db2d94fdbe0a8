import BlogIndexing
import BlogStore
import Federation
@testable import Microblog
import Testing
import TupleJSON
import TupleSpace
import Waiting

/// A microblog at https://blog.example that other instances know.
struct FederatedMicroblog {
    static let address = "https://blog.example"
    static let endpoint = FederationEndpoint(address: address, cluster: "c1")

    let test: TestMicroblog
    let alice: SignedInUser
    let bob: SignedInUser
    var blog: Microblog { test.microblog }
    var federation: FederationService { blog.federation }
    var inbox: InboxService { blog.inbox }
    var outbox: OutboxService { blog.outbox }
    var federationAdmin: FederationAdmin { blog.federationAdmin }
    var federationMaintenance: FederationMaintenance { blog.federationMaintenance }

    /// Gives the body the people of `TestMicroblog`, with federation turned on.
    static func use(
        memoryLimit: UInt64 = 0, level: UInt32 = FeatureLevels.highest,
        _ body: (FederatedMicroblog) async throws -> Void
    )
        async throws
    {
        try await TestMicroblog.use(memoryLimit: memoryLimit, level: level, { $0.endpoint = { Self.endpoint } }) {
            test in
            let site = FederatedMicroblog(
                test: test, alice: try await test.signIn("alice"), bob: try await test.signIn("bob"))
            try await site.prepare()
            try await site.federationAdmin.turnOn(by: site.alice)
            try await site.federationMaintenance.runMaintenance()
            try await body(site)
        }
    }

    /// Gives the server its address, and the cluster a key, which would take some tenths of a second.
    func prepare() async throws {
        #expect(try await blog.site.remember(address: Self.address, of: "a"))
        let key: [Value] = [.string("federation key"), .bytes([1])]
        try await blog.database.commit(BlogTransaction([.write(key, to: BlogSpaces.settings)]))
    }

    /// The outbox entries, without those that this function returned before.
    func takeEntries() async throws -> [OutboxEntry] {
        let server = blog.database.server
        return try await server.takeAll(
            OutboxEntry.template, from: FederationSpaces.out, page: Page(limit: 100)
        ).tuples.compactMap { OutboxEntry($0) }
    }

    func post(_ message: String, _ visibility: Visibility = .public, answers: TupleID? = nil) async throws -> TupleID {
        var draft = Draft(message: message, inReplyTo: answers)
        draft.visibility = visibility
        return try await blog.posts.post(draft, as: bob)
    }

    // MARK: - Remote users

    static func person(_ name: String, at host: String = "b.example") -> RemotePerson {
        var person = RemotePerson(
            id: "https://\(host)/\(name)", name: "\(name)@\(host)", inbox: "https://\(host)/\(name)/inbox")
        person.sharedInbox = "https://\(host)/inbox"
        (person.keyID, person.key, person.fetched) = ("\(person.id)#key", "PEM", 1)
        (person.displayName, person.avatar) = (
            name.prefix(1).uppercased() + name.dropFirst(), "https://\(host)/\(name).png"
        )
        person.url = "https://\(host)/@\(name)"
        return person
    }

    /// Applies something that a remote user did. Each call has another digest.
    @discardableResult
    func receive(
        _ kind: VerifiedActivity.Kind, by person: RemotePerson = person("bea"), id: String = "https://b.example/a/1",
        digest: [UInt8]? = nil
    ) async -> InboxService.Outcome {
        let digest = digest ?? (0..<32).map { _ in UInt8.random(in: 0...255) }
        return await inbox.apply(VerifiedActivity(kind, by: person, id: id, digest: digest))
    }

    /// A note as another instance sends it.
    static func note(
        _ text: String, id: String = "https://b.example/p/1", to: [String] = ["as:Public"], updated: String? = nil,
        pictures: [JSON] = [], tags: [JSON] = []
    ) throws -> Note {
        var object: JSON = [
            "id": .string(id), "type": "Note", "content": .string("<p>\(text)</p>"),
            "to": .array(to.map { .string($0) }), "attributedTo": "https://b.example/bea",
            "attachment": .array(pictures), "tag": .array(tags),
        ]
        if let updated { object = object.adding(["updated": .string(updated)]) }
        return try #require(Note(in: ["object": object]))
    }

    func isLinked(_ name: String) -> Bool { blog.index.read { $0.federation.follows.isLinked(AccountName(name)) } }

    /// Prunes as if so many days had passed.
    func prune(afterDays days: UInt64) async throws {
        try await federationMaintenance.prune(at: blog.clock.now + .days(days))
    }

    func known(_ post: TupleID) throws -> KnownPost {
        try #require(federation.post(uri: "\(Self.address)/posts/\(post)"))
    }

    func notifications(of user: SignedInUser) async throws -> [ShownNotification] {
        try await blog.notifications.notifications(of: user, StatusPage())
    }
}

extension FederatedMicroblog {
    /// Lets a local user follow a remote user, who accepts.
    func letFollow(_ person: RemotePerson, as user: SignedInUser) async throws {
        let name = AccountName(person.name)
        try await federation.remember(person)
        let fact = Fact.follow(by: user.name, name)
        try await federation.database.run(Transaction([.init(.always, [.write(fact.fields, to: fact.space)])]))
        let record = RemoteFollow(of: person.name, by: user.name.text, id: "\(Self.address)/users/\(user.name)#1")
        try await federation.database.run(
            Transaction([.init(.always, [.write(record.fields, to: FederationSpaces.people)])]))
        try await eventually("the follow counts") {
            blog.index.read { $0.people.follows(user.name, name) }
        }
    }

    /// Receives a post by bea.
    func deliver(_ note: Note) async throws -> TupleID {
        let answered = note.inReplyTo.flatMap { federation.post(uri: $0) }
        #expect(await receive(.post(note, answers: answered), id: "\(note.id)#create") == .done)
        return try #require(federation.post(uri: note.id)).id
    }

    func home(of name: AccountName) async throws -> [TupleID] {
        try await blog.timelines.statuses(.home, StatusPage(), for: .member(name)).statuses.map(\.id)
    }
}
