import BlogIndexing
import ByteCoding
import Federation
@testable import Microblog
@testable import MicroblogFixtures
import Testing
import TupleJSON
import TupleSpace

@Suite("The people to whom a post may come", .timeLimit(.minutes(5)))
struct PostCandidateTests {
    /// A site on which people act at random.
    private struct Story {
        static let topics = ["tea", "Tea", "café", "cafe", "CAFÉ", "straße", "strasse", "ılık", "cars"]

        let site: FederatedMicroblog
        var random: SplitMix
        var users: [SignedInUser] = []
        var lists: [AccountName: TupleID] = [:]
        var groups: [GroupID] = []
        /// The posts and boosts, each with the person who made it.
        var published: [(id: TupleID, by: AccountName)] = []
        var blog: Microblog { site.blog }

        mutating func pick<Element>(_ all: [Element]) -> Element { all[Int.random(in: all.indices, using: &random)] }
        mutating func chance(_ percent: Int) -> Bool { Int.random(in: 0..<100, using: &random) < percent }

        mutating func begin() async throws {
            for name in ["dora", "emil", "finn", "gus"] as [AccountName] {
                _ = try await blog.accounts.create(
                    name: name, password: TestMicroblog.password, role: .user, by: "a test")
            }
            for name in ["alice", "bob", "carol", "mallory", "dora", "emil", "finn", "gus"] as [AccountName] {
                let user = try await site.test.signIn(name)
                users.append(user)
                lists[name] = try await blog.relationships.add(UserList(title: "Friends"), as: user).id
            }
            try await site.letFollow(FederatedMicroblog.person("bea"), as: site.bob)
            for (title, isOpen) in [("Choir", false), ("Hikers", true)] {
                let id = try await blog.groups.create(
                    GroupSettings(title: title, isOpen: isOpen), by: .user(site.alice))
                try await blog.groups.add(["@carol", "@dora"], to: id, by: .user(site.alice))
                groups.append(id)
            }
        }

        mutating func changeRelations() async throws {
            let (user, other, topic, group) = (pick(users), pick(users).name, pick(Self.topics), pick(groups))
            let (isSet, isRare) = (chance(70), chance(25))
            switch pick(Array(0..<12)) {
            case 0, 1: try await blog.relationships.relate(other, .follow, isSet, as: user)
            case 2:
                try await blog.relationships.relate(other, .follow, true, as: user)
                if let list = lists[user.name] { try await blog.relationships.add([other], toList: list, as: user) }
            case 3, 4, 5: try await blog.relationships.follow(topic: topic, isSet, as: user)
            case 6: try await blog.groups.add([AccountName("@\(other)")], to: group, by: .user(site.alice))
            case 7: try await blog.groups.remove(other, from: group, by: .user(site.alice))
            case 8: try await blog.relationships.relate(other, isSet ? .mute : .block, isRare, as: user)
            case 9: if user.name != site.alice.name { try await blog.groups.leave(.everybody, as: user) }
            case 10: try await blog.site.change("cars", .isPrivate(isSet), by: "a test")
            default: try await blog.groups.join(.everybody, as: user)
            }
        }

        mutating func publish() async throws {
            let (user, topic) = (pick(users), pick(Self.topics))
            let earlier = published.isEmpty ? nil : pick(Array(published.suffix(10))).id
            if let earlier, chance(20) {
                let boost = try await blog.posts.mark(earlier, .boost, true, as: user)
                if let boost { published.append((boost, user.name)) }
            } else if chance(15) {
                let tag: JSON = ["type": "Hashtag", "name": .string("#\(topic)")]
                let note = try FederatedMicroblog.note(
                    "far away", id: "https://b.example/p/\(random.next())", tags: [tag])
                published.append((try await site.deliver(note), "bea@b.example"))
            } else {
                let words = [
                    pick(["", "", "", "", "!choir", "!hikers", "!everybody"]), "hello",
                    chance(50) ? "#\(pick(Self.topics))" : "", chance(40) ? "@\(pick(users).name)" : "",
                ]
                var draft = Draft(
                    message: words.filter { !$0.isEmpty }.joined(separator: " "), topic: chance(30) ? topic : nil,
                    inReplyTo: chance(25) ? earlier : nil)
                draft.visibility = pick(Visibility.allCases + [.public, .public])
                if chance(25) { draft.choice = draft.choice.keptOnSite() }
                published.append((try await blog.posts.post(draft, as: user), user.name))
            }
        }

        /// The ways in which streams bring a post to somebody, if they ask everybody.
        func ways(of id: TupleID, by publisher: AccountName, to name: AccountName) async throws -> [String] {
            let timelines = blog.timelines
            let isOnList = lists[name].map {
                blog.relationships.isOnList(id, by: publisher, list: $0, of: name)
                    || timelines.contains(id, in: .list($0), for: .member(name))
            }
            let conversation = try await timelines.conversation(withLast: id, for: name)
            let ways = [
                "home": timelines.isAtHome(id, by: publisher, for: name), "list": isOnList == true,
                "group": blog.notifications.groups.isNews(id, to: name), "mention": timelines.mentions(name, in: id),
                "message": conversation != nil,
            ]
            return ways.filter(\.value).keys.sorted()
        }
    }

    @Test("include everybody whom a look at all members finds", arguments: UInt64(1)...2)
    func includeAll(seed: UInt64) async throws {
        try await FederatedMicroblog.use { site in
            var story = Story(site: site, random: SplitMix(seed: seed))
            try await story.begin()
            var (seen, spared) = (Set<String>(), 0)
            for step in 0..<400 {
                // Many random actions are refused, such as a post to a group by an outsider.
                do {
                    if story.chance(50) { try await story.changeRelations() } else { try await story.publish() }
                } catch is BlogError {}
                guard let newest = story.published.last else { continue }
                // Streams also hear of the edits of old posts.
                for (id, publisher) in [newest, story.pick(story.published)] {
                    guard let names = site.blog.timelines.candidates(for: id, by: publisher, upTo: .max) else {
                        continue
                    }
                    for name in story.users.map(\.name) {
                        let ways = try await story.ways(of: id, by: publisher, to: name)
                        seen.formUnion(ways)
                        guard !names.contains(name) else { continue }
                        try #require(ways.isEmpty, "step \(step): a post by \(publisher) misses \(name)")
                        spared += 1
                    }
                }
            }
            #expect(seen == ["home", "list", "group", "mention", "message"] && spared > 500)
        }
    }

    @Test("are not listed if they are more than the caller wants, or all members")
    func limit() async throws {
        try await TestChoir.use { (choir) async throws in
            func count(_ text: String, upTo limit: Int) async throws -> Int? {
                let post = try await choir.post(text, as: choir.bob)
                return choir.blog.timelines.candidates(for: post, by: "bob", upTo: limit).map { Set($0).count }
            }
            #expect(try await count("!choir hi", upTo: 10) == 2)
            #expect(try await count("!choir hi", upTo: 1) == nil)
            #expect(try await count("!everybody hi", upTo: 10) == nil)
        }
    }
}
