@testable import BlogIndexing
import BlogStore
import ByteCoding
import Federation
@testable import Microblog
@testable import MicroblogFixtures
import TestIDs
import Testing
import TupleSpace
import Waiting

@Suite("Federation on busy servers")
struct FederationLoadTests {
    private typealias Site = FederatedMicroblog

    @Test("a delivered reply counts as delivered, even if this server learns late that another one fetched it")
    func lateOfPosts() async throws {
        try await Site.use { site in
            let store = LateStore(site.test.store, late: BlogSpaces.limited)
            let (other, bea) = (Microblog(store: store), Site.person("bea"))
            let answered = try site.known(try await site.post("hello"))
            var note = try Site.note("hi")
            note.inReplyTo = "\(Site.address)/posts/\(answered.id)"
            try await site.test.following(other, store) {
                store.gate.open(false)
                _ = try await site.inbox.store([FetchedNote(note, by: bea)])
                store.gate.closeUntilAwaited()
                let activity = VerifiedActivity(.post(note, answers: answered), by: bea, id: note.id, digest: [1])
                #expect(await other.inbox.apply(activity) == .done)
                try await eventually("the reply is news") { site.federation.post(uri: note.id)?.isFetched == false }
            }
        }
    }

    @Test("before a server ignores an activity, it waits for the latest writes of the other servers")
    func lateOfFollows() async throws {
        try await Site.use { site in
            let store = LateStore(site.test.store, late: BlogSpaces.relations)
            let (other, name) = (Microblog(store: store), "bea@b.example")
            try await site.federation.remember(Site.person("bea"))
            try await site.test.following(other, store) {
                store.gate.open(false)
                try await site.blog.relationships.relate(AccountName(name), .follow, true, as: site.alice)
                #expect(!other.federation.hasAsked("alice", toFollow: name))
                store.gate.closeUntilAwaited()
                try await other.database.catchUp(.linearizable)
                #expect(other.federation.hasAsked("alice", toFollow: name))
            }
        }
    }

    @Test("an edit that arrives as a new post updates the stored post, and an older version does not undo it")
    func editAsPost() async throws {
        try await Site.use { site in
            let answered = try site.known(try await site.post("hello"))
            let edited = try Site.note("new", updated: "2030-01-01T00:00:00Z")
            for note in [try Site.note("old"), edited, try Site.note("old")] {
                #expect(await site.receive(.post(note, answers: answered)) == .done)
            }
            let post = try #require(site.federation.post(uri: edited.id)).id
            #expect(try await site.blog.timelines.status(post, for: "bob").original.post.message == "new")
        }
    }

    // MARK: - The index

    private func change(_ index: FederationIndex, _ fields: [Value], _ id: UInt64, isPresent: Bool) {
        let tuple = StoredTuple(id: TupleID(id), tuple: Tuple(fields))
        index.change(FederationSpaces.people, tuple, isPresent: isPresent, nil)
    }

    @Test("an instance is linked only while an actor there has a follow, in any tuple order", arguments: UInt64(1)...4)
    func links(seed: UInt64) {
        var random = SplitMix(seed: seed)
        let index = FederationIndex()
        let people = (0..<6).map { Site.person("p\($0)", at: "\($0 % 2).example") }
        for _ in 0..<500 {
            let (number, isPresent) = (Int.random(in: 0..<6, using: &random), Bool.random(using: &random))
            let name = people[number].name
            switch Int.random(in: 0..<3, using: &random) {
            case 0: _ = index.setWanted(AccountName(name), isPresent)
            case 1: change(index, people[number].fields, UInt64(number) + 1, isPresent: isPresent)
            default:
                let follow = RemoteFollow(of: "ada", by: name, id: "1")
                change(index, follow.fields, UInt64(number) + 11, isPresent: isPresent)
            }
            for host in ["0.example", "1.example"] {
                let isLinked = index.actors.inboxes.groups(at: host).joined().contains { index.follows.isLinked($0) }
                #expect(index.follows.isLinked(host: host) == isLinked)
            }
        }
    }

}
