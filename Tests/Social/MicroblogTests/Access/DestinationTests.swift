import BlogModel
import Localization
import Testing

@Suite("The rules that decide a post's audience")
struct DestinationTests {
    private typealias Sign = @Sendable (inout AudienceSigns, AudienceSigns.Topic) -> Void
    private static let topicSigns: [Sign] = [
        { $0.chosenTopic = $1 }, { $0.namedTopics = [$1] }, { $0.decidedTopic = $1 },
        { $0.parent = .init(by: "bob", for: Audience(.public), in: $1) },
        { $0.quoted = .init(by: "ada", for: Audience(.public), in: $1) },
    ]

    @Test("Each sign of a private topic wins over open topics, and any two that differ are refused")
    func topics() throws {
        for (place, sign) in Self.topicSigns.enumerated() {
            var signs = AudienceSigns(by: "ada", choosing: Audience(.public))
            signs.chosenTopic = .init("tea")
            signs.hashtag = .init("cake")
            sign(&signs, .init("board", isPrivate: true))
            #expect(try Destination(signs).audience == Audience(.public, privateTopic: "board"))
            for other in Self.topicSigns[..<place] {
                var both = signs
                other(&both, .init("staff", isPrivate: true))
                #expect(throws: AudienceRefusal.self) { try Destination(both) }
            }
        }
    }

    @Test("No new post is both for a group and for followers or named people", arguments: Visibility.allCases)
    func oneAudience(_ visibility: Visibility) throws {
        for sign in Self.topicSigns {
            for name in ["board", "!0123456789abcdef"] {
                var signs = AudienceSigns(by: "ada", choosing: Audience(visibility))
                signs.mentioned = ["bob"]
                sign(&signs, .init(PostTopic(name), isPrivate: true, readers: ["ada", "bob"]))
                let audience = try Destination(signs).audience
                #expect(audience.label == (visibility == .direct ? Phrase("Mentioned people only") : Phrase("Group")))
                #expect((audience.privateTopic == nil) == (visibility == .direct))
            }
        }
    }

    @Test("A post for the followers within a topic gains no readers when it is published or answered")
    func earlierRelease() throws {
        let topic = AudienceSigns.Topic("board", isPrivate: true, readers: ["ada", "bob"])
        var (scheduled, reply) = (
            AudienceSigns(by: "ada", choosing: Audience(.private)),
            AudienceSigns(by: "ada", choosing: Audience(.private))
        )
        (scheduled.isStored, scheduled.chosenTopic) = (true, topic)
        #expect(try Destination(scheduled).audience == Audience(.private, privateTopic: "board"))
        reply.parent = .init(by: "bob", for: Audience(.private), in: topic)
        #expect(try Destination(reply).audience == Audience(.direct, people: ["bob"]))
    }

    @Test("A scheduled post keeps each of its limits", arguments: Visibility.allCases)
    func copies(_ visibility: Visibility) throws {
        var signs = AudienceSigns(by: "ada", choosing: Audience(visibility))
        signs.mentioned = ["bob", "carol"]
        signs.decided = Audience(.direct, isMembersOnly: true, people: ["carol"])
        #expect(try Destination(signs).audience == signs.decided)
        signs.decidedTopic = .init("board")
        #expect(throws: AudienceRefusal.topicWasOpened("board")) { try Destination(signs) }
    }

    @Test(
        "A private topic is found by its whole name, outside code and links",
        arguments: [
            ("plans (#2027).", ["2027"]), ("＃２０２７", ["2027"]), ("#R&D, today", ["r&d"]), ("#r #r&d", ["r", "r&d"]),
            ("\\#r", ["r"]), ("\\#r\\_d", ["r_d"]), ("\\#c\\+\\+", ["c++"]),
            ("#c++ #c#!", ["c++", "c#"]), ("#🎉", ["🎉"]), ("#a*b*c", ["a*b*c"]), ("**#2027**", ["2027"]),
            ("#20270 #2027_b #rd 2027 a#2027", []), ("`#2027` https://a.example/#2027", []),
        ] as [(String, Set<String>)], [false, true])
    func names(_ example: (text: String, keys: Set<String>), isMarkdown: Bool) {
        var details = PostDetails()
        details.isMarkdown = isMarkdown
        let names = PrivateTopicNames(keys: ["2027", "r", "r_d", "r&d", "c++", "c#", "🎉", "a*b*c"])
        #expect(Set(names.keys(in: example.text, details)) == example.keys)
    }
}
