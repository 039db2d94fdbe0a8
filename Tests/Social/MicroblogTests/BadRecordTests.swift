@testable import BlogFederation
@testable import BlogIndexing
@testable import BlogModel
@testable import BlogOperations
import BlogStore
import ByteCoding
@testable import Microblog
@testable import MicroblogFixtures
import Sodium
import TestIDs
import Testing
@testable import TupleSpace
import Waiting

@Suite("Bad records in restores and background work")
struct BadRecordTests {
    private static func filler(_ bytes: Int) -> Value { .string(String(repeating: "x", count: bytes)) }

    /// Preferences that hide their owner from searches.
    private static func preferences(of name: AccountName, padding: Int) -> [Value] {
        PersonalRecord(.preferences, by: name, [.map(["indexable": .bool(false), "wallpaper": filler(padding)])]).fields
    }

    private static func carried(_ fields: [Value], in space: String = BlogSpaces.own) -> [Value] {
        [.string("record"), .string(space)] + fields
    }

    /// Stores a tuple as release 0.3.0 let members do it.
    @discardableResult
    private func plant(_ fields: [Value], in space: String, _ test: TestMicroblog) async throws -> TupleID {
        let written = try await test.store.acting(as: .user(BlogSpaces.server)).write(
            Tuple(fields), to: space, key: nil)
        try await test.microblog.database.catchUp(.local)
        return written.id
    }

    /// The present state with further tuples, which release 0.3.0 added unchecked.
    private func state(of blog: Microblog, with tuples: [[Value]] = []) async throws -> [UInt8] {
        func encoded(_ fields: [Value]) -> [UInt8] {
            var (tuple, writer) = (ByteWriter(), ByteWriter())
            Tuple(fields).encode(into: &tuple)
            writer.writePrefixed(tuple.take())
            return writer.take()
        }
        let secret = try await blog.database.clusterSecret()
        func signature(_ bytes: [UInt8]) -> [UInt8] {
            encoded([.string("signature"), .bytes(SHA256.authenticationCode(of: bytes, key: secret))])
        }
        var bytes = try await blog.restoring.latestState().encoded(secret)
        bytes.removeLast(signature([0]).count)
        for fields in tuples { bytes += encoded(fields) }
        return bytes + signature(bytes)
    }

    private func listed(_ kind: UndoneAction.Kind, _ blog: Microblog) async throws -> [String] {
        try await blog.restoring.undoneActions().filter { $0.kind == kind }.map { "\($0.name) \($0.detail)" }
    }

    @Test("A state with a record of the largest size applies, and so do that record's choices")
    func oversizedInState() async throws {
        try await TestMicroblog.use { test in
            let backup = try await TestBackup(of: test.store)
            _ = try await test.microblog.accounts.change("mallory", byOperator: "a test", standing: .suspended)
            let padding = Limits.tupleBytes - 4 - Self.preferences(of: "bob", padding: 0).encodedBytes
            let policy = Value.map(["not_following": .string("drop"), "other": Self.filler(600_000)])
            let tuples = [
                Self.carried(Self.preferences(of: "bob", padding: padding)),
                Self.carried(PersonalRecord(.notificationPolicy, by: "bob", [policy]).fields),
                [.string("block"), .string("block"), .name("bob"), Self.filler(600_000)],
                [.string("block")] + Fact.block(by: "bob", "carol").fields,
            ]
            #expect(tuples[0].encodedBytes > Limits.tupleBytes)
            try await backup.restore(later: try await state(of: test.microblog, with: tuples)) { blog in
                let (stage, leftOut) = (try await blog.restoring.stage(), try await listed(.leftOutRecord, blog))
                #expect(stage == nil && leftOut == ["bob block", "bob notification-policy", "bob preferences"])
                #expect(blog.index.read { $0.accounts["mallory"]?.standing } == .suspended)
                #expect(
                    blog.index.read {
                        !$0.preferences(of: "bob").isIndexable && $0.blocks.areApartOrHostBlocked("bob", "carol")
                    })
                #expect(blog.index.read { $0.person("bob")?.attention.policies.current[.notFollowing] } == .drop)
            }
        }
    }

    @Test("Oversized and repeated records add little to the state, and their backup restores")
    func oversizedInBackup() async throws {
        try await TestMicroblog.use { test in
            // Otherwise a background job changes that space's policy between the two measurements.
            try await test.microblog.database.openLimited()
            let small = try await state(of: test.microblog).count
            for padding in Array(10_000..<10_020) + [600_000] {
                try await plant(Self.preferences(of: "bob", padding: padding), in: BlogSpaces.own, test)
            }
            try await plant([.string("mute"), .name("bob"), Self.filler(600_000)], in: BlogSpaces.own, test)
            let (backup, later) = (try await TestBackup(of: test.store), try await state(of: test.microblog))
            let growth = later.count - small
            #expect(growth < 100)
            #expect(test.microblog.log.leftOut.all.contains(.init("mute", of: "bob", from: .latestState)))
            try await backup.restore(later: later) { blog in
                let stage = try await blog.restoring.stage()
                #expect(stage == nil && blog.index.read { !$0.preferences(of: "bob").isIndexable })
            }
        }
    }

    @Test("If the cluster refuses a restriction, the others apply, and the site waits for its admin")
    func refusedRestriction() async throws {
        try await TestMicroblog.use { test in
            let tuples = [Self.filler(Limits.tupleBytes), .string("board")].map {
                Self.carried([.string(TopicRight.isPrivate), $0], in: BlogSpaces.topics)
            }
            let later = try await state(of: test.microblog, with: tuples)
            try await TestBackup(of: test.store).restore(later: later) { blog in
                let (stage, refused) = (try await blog.restoring.stage(), try await listed(.refusedRecord, blog))
                #expect(stage == .awaitsAdmin && refused == [" private"])
                #expect(blog.index.read { !$0.topicRules.isVisible("board", to: nil) })
                #expect(try await blog.restoring.reopen(by: .operator("a test")))
            }
        }
    }

    @Test("A deleted post that is too large to be withheld stays deleted")
    func largeDeletedPost() async throws {
        try await TestMicroblog.use { test in
            let bob = test.store.acting(as: .user("bob"))
            let post = Tuple([.name("bob"), .string("news"), Self.filler(Limits.tupleBytes - 20)])
            let id = try await bob.write(post, to: BlogSpaces.posts, key: nil).id
            let backup = try await TestBackup(of: test.store)
            _ = try await bob.take(id, from: BlogSpaces.posts)
            try await backup.restore(later: try await state(of: test.microblog)) { blog in
                let (stage, leftOut) = (try await blog.restoring.stage(), try await listed(.leftOutRecord, blog))
                #expect(stage == nil && leftOut == ["bob deleted post"])
                #expect(
                    try await blog.database.server.count(Timeline.everyone.template, in: BlogSpaces.posts).count == 0)
            }
        }
    }

    @Test("A flood of quote policies is cut, costs others nothing, and lets nobody quote more")
    func quotePolicies() async throws {
        try await TestMicroblog.use { test in
            let blog = test.microblog
            let users = [try await test.signIn("bob"), try await test.signIn("carol")]
            var posts: [TupleID] = []
            for user in users { posts.append(try await blog.posts.post(.init(message: "hello"), as: user)) }
            let (backup, newest) = (try await TestBackup(of: test.store), posts[1])
            try await eventually("a millisecond has passed") { blog.clock.now > blog.clock.time(of: newest) }
            for (post, user) in zip(posts, users) {
                try await blog.posts.setQuotePolicy(.followers, of: post, as: user)
            }
            for post in TupleID(1)...20 {
                try await plant(Fact.quotePolicy(by: "bob", post: post, .nobody).fields, in: BlogSpaces.relations, test)
            }
            var later = try await blog.restoring.latestState()
            var rights = try #require(later.rights)
            rights.records = CarriedRecords()
            try await CarriedQuotePolicies(database: blog.database, limits: (10, .max), perMember: 5).add(to: &rights)
            #expect(rights.records.all.count == 6)
            later.rights = rights
            try await backup.restore(later: later.encoded(try await blog.database.clusterSecret())) { restored in
                let found = restored.index.read { state in posts.map { state.quoteRules.quotePolicy(of: $0) } }
                let leftOut = try await listed(.leftOutRecord, restored)
                #expect(found == [.nobody, .followers] && leftOut == ["bob quote-policy"])
            }
        }
    }

    @Test("Beyond a member's share, the state carries only blocks of accounts that exist")
    func shares() async throws {
        try await TestMicroblog.use { test in
            let names = (0..<1_200).map { AccountName("\($0)" + String(repeating: "x", count: 1_900)) } + ["carol"]
            let blocks = names.map { Fact.block(by: "bob", $0) } + [.block(by: "carol", "nobody")]
            for steps in blocks.map({ [Transaction.Step.write($0.fields, to: $0.space)] }).joined(upTo: 200) {
                try await test.microblog.database.commit(BlogTransaction(steps))
            }
            let carried = try await test.microblog.restoring.latestState().blocks.all.map(\.fields)
            let (bytes, last) = (carried.reduce(0) { $0 + $1.encodedBytes }, Array(carried.suffix(2)))
            #expect(bytes <= CarriedShares.limits.bytes && last == blocks.suffix(2).map(\.fields))
        }
    }

    @Test("Batches end at their bytes or their steps, and split no group")
    func batches() {
        let groups = [1, 1, 1, 300_000, 300_000, 900_000, 1].map { bytes -> [Transaction.Step] in
            [.write([Self.filler(bytes)], to: "a"), .write([.null], to: "a")]
        }
        #expect(groups.joined(upTo: 5).map(\.count) == [4, 4, 2, 2, 2])
    }

    @Test("A member's large tuples about a remote post do not keep it from expiring")
    func remotePost() async throws {
        try await FederatedMicroblog.use { site in
            try await site.letFollow(FederatedMicroblog.person("bea"), as: site.alice)
            let post = try await site.deliver(try FederatedMicroblog.note("x"))
            for _ in 0..<2 {
                let fields: [Value] = [.string("sticker"), .name("bob"), .id(post), Self.filler(600_000)]
                try await plant(fields, in: BlogSpaces.relations, site.test)
            }
            try await site.federationMaintenance.sweepPosts(
                .init(quota: 0, count: 0, bytes: 0), at: site.blog.clock.now)
            #expect(site.blog.index.read { $0.posts[post] == nil })
            #expect(try await site.blog.database.facts(about: post).isEmpty)
        }
    }

    @Test("One member's unusable records do not keep another one's followers waiting")
    func acceptingFollowers() async throws {
        try await TestMicroblog.use { test in
            for _ in 0..<10 {
                try await plant(
                    PersonalRecord(.acceptingFollowers, by: "bob", [.null]).fields, in: BlogSpaces.own, test)
            }
            let record = PersonalRecord(.acceptingFollowers, by: "carol", [.int(1)])
            try await plant(record.fields, in: BlogSpaces.own, test)
            try await test.microblog.federationMaintenance.acceptWaitingFollowers()
            #expect(try await test.microblog.database.readAll(record.template, from: BlogSpaces.own).isEmpty)
        }
    }

    @Test("Only refusals are left out, and one member's reports do not hide another's")
    func reports() async throws {
        let leftOut = FailureLog().leftOut
        for number in 0..<2_000 { leftOut.report("kind \(number)", of: "bob", from: .index) }
        await #expect(throws: Failure.self) {
            try await leftOut.skipIfRefused("note", of: "alice", from: .job) { throw Failure(.busy, "") }
        }
        try await leftOut.skipIfRefused("note", of: "carol", from: .job) { throw Failure(.tupleTooLarge, "") }
        #expect(leftOut.all.map(\.owner) == Array(repeating: "bob", count: LeftOutRecords.limits.perOwner) + ["carol"])
    }
}
