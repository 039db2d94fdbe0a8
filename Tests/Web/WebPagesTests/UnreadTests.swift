import BlogModel
import BlogIndexing
@testable import BlogOperations
import BlogStore
@testable import Microblog
@testable import TestGateway
import Testing
import TupleSpace

@Suite("Unread notifications")
struct UnreadTests {
    @discardableResult
    private func post(_ text: String, _ more: String = "", by app: Application) async throws -> String {
        let reply = try await app.ask("POST", "/api/v1/statuses", #"{"status":"\#(text)"\#(more)}"#)
        return String(try #require(reply.body.firstMatch(of: #/"id":"(\d+)"/#)?.1, "\(reply)"))
    }

    /// The numbers on bob's pages and in both versions of the API.
    private func counts(_ site: MailingSite, _ app: Application) async throws -> Set<Int?> {
        let tab = try #require(try await site.bob.get("/about").body.firstMatch(of: #/id="news">.*?</a>/#)?.0)
        var counts: Set<Int?> = [Int(tab.firstMatch(of: #/class="badge">(\d+)/#)?.1 ?? "0")]
        for version in ["v1", "v2"] {
            let reply = try await app.ask("GET", "/api/\(version)/notifications/unread_count")
            counts.insert(Int(reply.body.filter(\.isNumber)))
        }
        return counts
    }

    /// The texts that a newly started server would mail.
    private func mails(_ site: MailingSite) async throws -> [String] {
        let server = Microblog(store: site.queue.database.store)
        let following = Task { await server.database.index.follow(server.database.store) }
        defer { following.cancel() }
        try await eventually("it serves") { server.view.isServing }
        var (mail, bundle) = (QueuedMail(name: "bob", address: "", subject: "", time: .epoch), MailBundle(.hourly))
        bundle.ranges[.mention] = TupleID(1)...TupleID.max
        mail.bundle = bundle
        guard case .ready(_, let written) = try await server.mail.letters.draft(of: [mail]) else { return [] }
        return written.body.split(separator: "\n").filter { $0.hasPrefix("@ada: ") }.map(String.init)
    }

    @Test("are the same for pages, apps and mail, whichever way a mention was seen")
    func ways() async throws {
        try await MailingSite.use { site in
            let (ada, bob) = (try await site.ada.application(), try await site.bob.application())
            try await site.addAddress(of: site.bob)
            try await site.send("/account/email/options", [("missed", "yes")], as: site.bob)
            // This like stays unread, so the marker cannot move.
            _ = try await ada.ask("POST", "/api/v1/statuses/\(try await post("hello", by: bob))/favourite")
            let filter =
                #"{"title":"x","context":["notifications"],"filter_action":"hide","keywords_attributes":[{"keyword":"filter"}]}"#
            for way in ["tab", "page", "app", "reply", "quote", "favourite", "reblog", "bookmark", "filter"] {
                let id = try await post("@bob \(way)", by: ada)
                #expect(try await counts(site, bob) == [2], "before \(way)")
                switch way {
                case "tab": _ = try await site.bob.get("/notifications/mentions")
                case "page": _ = try await site.bob.get("/@ada/\(id)")
                case "app": _ = try await bob.ask("GET", "/api/v1/statuses/\(id)/context")
                case "reply": try await post("yes", #","in_reply_to_id":"\#(id)""#, by: bob)
                case "quote": try await post("look", #","quoted_status_id":"\#(id)""#, by: bob)
                case "filter": _ = try await bob.ask("POST", "/api/v2/filters", filter)
                default: _ = try await bob.ask("POST", "/api/v1/statuses/\(id)/\(way)")
                }
                #expect(try await counts(site, bob) == [1], "after \(way)")
            }
            // An answer to the last message is one to the whole conversation.
            let first = try await post("@bob lunch?", #","visibility":"direct""#, by: ada)
            let second = try await post("@bob at noon?", #","in_reply_to_id":"\#(first)""#, by: ada)
            // Only apps count messages among the notifications.
            #expect(try await counts(site, bob) == [1, 3])
            try await post("@ada yes", #","in_reply_to_id":"\#(second)""#, by: bob)
            #expect(try await counts(site, bob) == [1])
            let opened = try await post("@bob tea?", #","visibility":"direct""#, by: ada)
            #expect(try await bob.ask("GET", "/api/v1/conversations").body.contains(#""unread":true"#))
            _ = try await bob.ask("GET", "/api/v1/statuses/\(opened)/context")
            #expect(try await !bob.ask("GET", "/api/v1/conversations").body.contains(#""unread":true"#))
            #expect(try await mails(site).isEmpty)

            // Neither a preview nor a like from before the mention shows that bob has seen it.
            let missed = try await post("for nobody", by: ada)
            _ = try await bob.ask("POST", "/api/v1/statuses/\(missed)/favourite")
            _ = try await ada.ask("PUT", "/api/v1/statuses/\(missed)", #"{"status":"for @bob"}"#)
            _ = try await bob.ask("GET", "/api/v1/statuses/\(missed)")
            #expect(try await counts(site, bob) == [2])
            #expect(try await mails(site) == ["@ada: for @bob"])
            #expect(try await site.bob.get("/notifications").body.ranges(of: #"<li class="new">"#).count == 2)
            #expect(try await counts(site, bob) == [0])

            let future = #"{"notifications":{"last_read_id":"9000000000000000000"}}"#
            #expect(try await bob.ask("POST", "/api/v1/markers", future).status == 200)
            try await post("@bob later", by: ada)
            #expect(try await counts(site, bob) == [1])
        }
    }
}
