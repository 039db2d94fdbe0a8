import BlogModel
import Testing

@Suite("The types of notifications that apps get")
struct AppTypesTests {
    private static let basic = ["mention", "favourite", "reblog", "follow", "poll"]
    private static let mastodon =
        basic + [
            "status", "update", "follow_request", "quote", "quoted_update", "admin.report", "severed_relationships",
            "moderation_warning", "added_to_collection", "collection_update",
        ]

    /// The alerts that each app offers. The two desktop apps read the list and the stream instead.
    private static let alerts: [String: [String]] = [
        "Mastodon for iOS": basic + [AppTypes.groupAlert], "Ice Cubes": basic + ["status"],
        "Mastodon for Android": basic + ["status", "quote"], "Tusky": basic + ["status", "update", "follow_request"],
        "Tuba": [], "Tokodon": [],
    ]

    @Test(
        "No app gets a type of our own, and all get the club's news", arguments: NotificationKind.allCases,
        alerts.keys.sorted())
    func types(_ kind: NotificationKind, app: String) throws {
        let alerts = try #require(Self.alerts[app])
        let (usual, asking) = (AppTypes.Selection(), AppTypes.Selection(types: [kind.apiName]))
        #expect(usual.kinds.contains(kind) && Self.mastodon.contains(usual.type(of: kind)))
        #expect(asking.kinds.contains(kind) && asking.type(of: kind) == kind.apiName)
        let mentions = AppTypes.Selection(types: ["mention"], takesFallbacks: true)
        #expect(mentions.kinds.contains(kind) == (usual.type(of: kind) == "mention"))
        #expect(!AppTypes.Selection(excluding: [kind.apiName]).kinds.contains(kind))
        let pushed = AppTypes.pushed(kind, alerts: alerts)
        #expect(pushed.map { alerts.contains($0) && Self.mastodon.contains($0) } ?? true)
        if Hearing(of: kind).channels.contains(.mail) || kind == .accountNotice {
            #expect((pushed == nil) == alerts.isEmpty)
        }
    }

    @Test("Exactly the kinds that are mailed have a pace", arguments: NotificationKind.allCases)
    func pace(kind: NotificationKind) {
        #expect(Hearing(of: kind).channels.contains(.mail) == (MailPace(kind, isOfEvent: false) != nil))
    }

    @Test("A guest hears of news whatever they mute, but never of what they may not read")
    func guests() {
        var hearing = Hearing(of: .eventChange)
        (hearing.isChosen, hearing.mutesSender, hearing.mutesThread) = (false, true, true)
        #expect(hearing.channels.isEmpty)
        hearing.isGuest = true
        #expect(hearing.channels == [.page, .apps, .mail])
        hearing.mayRead = false
        #expect(hearing.channels.isEmpty)
    }
}
