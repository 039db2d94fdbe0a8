import Federation
import Testing
import TupleSpace

@testable import BlogModel

@Suite("The coding of a post")
struct PostCodingTests {
    @Test("tells the three kinds of topics apart")
    func kindsOfTopics() {
        let group = GroupID.random()
        #expect(PostTopic("general") == .none)
        #expect(PostTopic(group.topic) == .group(group))
        #expect(PostTopic("!everybody") == .group(.everybody))
        for name in ["tea", "General", "!choir", "!Everybody", "!0123456789abcdeg"] {
            #expect(PostTopic(name) == .hashtag(name))
        }
    }

    @Test(
        "keeps whatever topic a program wrote, and puts no such post in a group",
        arguments: ["", "general", "General", "e\u{301}", "!everybody", "!0123456789abcdef"])
    func topicOfProgram(topic: String) throws {
        let tuple = PostTuple.plain(user: "ann", topic: topic, message: "Hello")
        let post = try #require(Post(StoredTuple(id: TupleID(1), tuple: tuple)))
        #expect(post.fields == tuple.fields)
        #expect(post.group == nil)
    }

    @Test("keeps every field of an event, and never reads it as a poll")
    func event() throws {
        let start = EventTime(.epoch + .days(20_000), offsetMinutes: 60)
        let end = EventTime(.epoch + .days(20_001), offsetMinutes: 120)
        var details = PostDetails()
        let occasion = Occasion(start: start, end: end, zone: "Europe/Oslo", place: "Hall", isWeekly: true)
        var plan = EventPlan(occasion).date(at: occasion, following: TupleID(1))
        plan.setDays(off: [20_007, 20_021], on: [], because: "Holidays")
        plan.cancel(because: "Snow")
        plan.chase = .init(at: start.moment, by: "ann")
        details.question = .event(plan)
        let entries = try #require(details.value.entries)
        #expect(entries.map(\.key) == ["event"])
        #expect(PostDetails(entries, mayBeEvent: true) == details)
        #expect(PostDetails(entries, mayBeEvent: false).question == nil)
        #expect(details.poll == nil)
    }

    @Test("reads a later release's kind of attachment as unknown")
    func unknownKind() throws {
        for (name, kind) in [("audio", MediaKind.audio), ("hologram", .unknown)] {
            let stored = Value.map(["id": .id(TupleID(1)), "width": .int(1), "height": .int(1), "kind": .string(name)])
            let entries = try #require(stored.entries)
            #expect(AttachedPicture(entries)?.kind == kind)
            #expect(Recording(entries).kind == kind)
        }
    }
}
