import Federation
import Localization
import Microblog
import MicroblogHTTP
import TupleSpace
import WebBasics
import WebPages

/// A moderator's search, as addresses and forms carry it.
struct SpamSearch: Sendable {
    var query = SpamWave.Query()
    var selectsAll: Bool

    init(_ sent: Parameters) {
        query.text = String((sent["q"] ?? "").prefix(200))
        query.instance = String((sent["instance"] ?? "").prefix(255))
        query.accountDays = sent["age"].flatMap { Int($0) }
        query.postDays = sent["days"].flatMap { Int($0) } ?? 1
        query.state = sent["state"].flatMap(SpamWave.State.init) ?? .active
        selectsAll = sent["all"] != nil
    }

    var page: SpamPage { query.state == .held ? .held : .find }

    var fields: [(String, String)] {
        let age = query.accountDays.map { String($0) } ?? ""
        return [
            ("q", query.text), ("instance", query.instance), ("age", age), ("days", String(query.postDays)),
            ("state", query.state.rawValue),
        ]
        .filter { !$0.1.isEmpty }
    }

    var address: String {
        page.rawValue + "?" + fields.map { "\($0)=\(PercentCoding.encode($1))" }.joined(separator: "&")
    }
}

/// The view for `spam.mustache`.
struct SpamWaveView: FramedView {
    struct Excerpt: Encodable, Sendable {
        var id: String
        var text: String
        var time: String
    }

    struct Author: Encodable, Sendable {
        var key: String
        var handle: String
        var url: String
        var details: String
        var posts: [Excerpt]
    }

    struct Instance: Encodable, Sendable {
        var host: String
        var accounts: String
        var url: String
    }

    var frame: Frame
    var head: SpamHead
    let action, sought, instance, allURL, noneURL, total: String
    let isHeld, isSuspended, selectsAll, isPartial, hasAuthors, isNarrowed: Bool
    var isFederated = false
    let ages, periods, states: [Choice]
    let search: [FormPage.Hidden]
    let authors: [Author]
    /// The instances with the most accounts in the result.
    let instances: [Instance]
    let reasonLength = BlogLimits.suspensionReasonLength

    init(frame: Frame, head: SpamHead, _ search: SpamSearch, _ wave: SpamWave, _ clock: BlogClock, _ viewer: Viewer) {
        let (say, query) = (viewer.say, search.query)
        self.frame = frame
        self.head = head
        action = search.page.rawValue
        sought = query.text
        instance = query.instance
        allURL = search.address + "&all=yes#found"
        noneURL = search.address + "#found"
        isHeld = query.state == .held
        isSuspended = query.state == .suspended
        selectsAll = search.selectsAll
        isPartial = wave.isPartial
        hasAuthors = !wave.authors.isEmpty
        isNarrowed =
            !query.instance.isEmpty || query.accountDays != nil || query.postDays != 1 || query.state == .suspended
        total = say("Accounts found: \(wave.authors.count)")
        let spans = [(1, say("In the last day")), (7, say("In the last week")), (30, say("In the last month"))]
        ages =
            [Choice(value: "", label: say("At any time"))]
            + spans.map { Choice(value: String($0), label: $1, isChosen: $0 == query.accountDays) }
        periods = spans.map { Choice(value: String($0), label: $1, isChosen: $0 == query.postDays) }
        states = [
            Choice(value: "active", label: say("Active accounts")),
            Choice(value: "suspended", label: say("Suspended accounts"), isChosen: query.state == .suspended),
        ]
        self.search = search.fields.map { .init(name: $0, value: $1) }
        authors = wave.authors.map { Author($0, clock, say) }
        let hosts = Dictionary(grouping: wave.authors.compactMap { $0.account.remote?.host }) { $0 }.mapValues(\.count)
        instances = hosts.sorted { ($1.value, $0.key) < ($0.value, $1.key) }.prefix(5).map { host, count in
            var narrowed = search
            narrowed.query.instance = host
            return Instance(host: host, accounts: say.number(count), url: narrowed.address)
        }
    }
}

extension SpamWaveView.Author {
    fileprivate init(_ author: SpamWave.Author, _ clock: BlogClock, _ say: Language) {
        let account = author.account
        key = account.name.text
        handle = String(account.handle.text.prefix(400))
        url = "\(AdminPage.people.rawValue)/\(PercentCoding.encode(account.name.text))"
        details = [
            account.displayName, author.created.map { say("since") + " " + say.date($0) },
            author.privatePosts > 0 ? say("Private posts: \(author.privatePosts)") : nil,
        ].compactMap { $0 }.joined(separator: " · ")
        posts = author.posts.map {
            .init(id: $0.description, text: $1, time: say.time(clock.time(of: $0), now: clock.now))
        }
    }
}
