import Foundation
import Repository
import Microblog
import Testing
import TupleSpace

@testable import TestGateway

/// The tables of docs/reference/audience-rules.md, cell by cell.
@Suite("Who can read what")
struct WhoCanReadTests {
    private struct Row {
        var path: String
        var cells: [String]
    }

    /// The rows of the table whose second column has this title.
    private static func table(_ second: String) throws -> [Row] {
        let file = Repository.url("docs/reference/audience-rules.md")
        let lines = try String(contentsOf: file, encoding: .utf8).split(
            separator: "\n", omittingEmptySubsequences: false)
        let rows = lines.map { line in
            line.split(separator: "|").map { $0.trimmingCharacters(in: .whitespaces) }
        }
        let start = try #require(rows.firstIndex { $0.count > 1 && $0[1] == second })
        return try rows[(start + 2)...].prefix { !$0.isEmpty }.map { row in
            Row(path: String(try #require(row[0].firstMatch(of: /`(.+)`/)?.1)), cells: Array(row.dropFirst()))
        }
    }

    /// Somebody at a browser and in an app; without a name: a visitor.
    private struct Reader {
        var browser: TestBrowser
        var app: Application?

        func get(_ path: String) async throws -> String {
            if path.hasPrefix("/v1") {
                let template = #"{"template":[{"type":"string"},{"type":"string"},{"type":"string"}]}"#
                return try await browser.client.json(path, template).body
            }
            guard path.hasPrefix("/api"), let app else { return try await browser.get(path).body }
            return try await app.ask("GET", path).body
        }

        /// The events of a stream, up to a post that ends it.
        func listen(_ path: String) async throws -> RawConnection {
            let connection = try await browser.client.connect()
            let headers = app.map { ["Authorization": "Bearer \($0.token)"] } ?? [:]
            try await connection.send(RawClient.head("GET", path, headers: headers, body: nil))
            _ = await connection.read(until: app == nil && path.hasSuffix("user") ? "\r\n\r\n" : ":thump")
            return connection
        }
    }

    private func withReaders(_ names: [String], _ body: ([Reader]) async throws -> Void) async throws {
        try await withServer { client in
            let warden = TestBrowser(client, "warden")
            try await warden.setUp()
            var readers = [Reader(browser: TestBrowser(client, ""))]
            for name in names {
                let browser = TestBrowser(client, name)
                try await browser.signUp(invitedBy: warden)
                readers.append(Reader(browser: browser, app: try await browser.application()))
            }
            try await body(readers)
        }
    }

    /// - Returns: the post's id.
    private func post(_ text: String, _ more: String = "", by author: Reader) async throws -> String {
        let reply = try await #require(author.app).ask("POST", "/api/v1/statuses", #"{"status":"\#(text)"\#(more)}"#)
        return String(try #require(reply.body.firstMatch(of: /^\{"id":"(\d+)"/)?.1, "\(reply)"))
    }

    /// Somebody's list with one person on it.
    /// - Returns: its id; 0 if they may have none such.
    private func list(of reader: Reader, with account: String) async throws -> String {
        guard let app = reader.app else { return "0" }
        let made = try await app.ask("POST", "/api/v1/lists", #"{"title":"a list"}"#)
        let id = String(try #require(made.body.firstMatch(of: /"id":"(\d+)"/)?.1, "\(made)"))
        let added = try await app.ask("POST", "/api/v1/lists/\(id)/accounts", #"{"account_ids":["\#(account)"]}"#)
        return added.status == 200 ? id : "0"
    }

    private func filled(_ path: String, _ values: [String: String]) -> String {
        values.reduce(path) { $0.replacingOccurrences(of: $1.key, with: $1.value) }
    }

    @Test("each kind of post is visible at each endpoint to its audience, and to nobody else")
    func visibility() async throws {
        let table = try Self.table("not signed in")
        try await withReaders(["bob", "carol", "ann"]) { readers in
            let (bob, ann) = (readers[1], readers[3])
            let lookup = try await bob.get("/api/v1/accounts/lookup?acct=ann")
            let account = String(try #require(lookup.firstMatch(of: /"id":"(\d+)"/)?.1))
            let followed = try await bob.app?.ask("POST", "/api/v1/accounts/\(account)/follow")
            #expect(followed?.status == 200)
            var lists: [String] = []
            for reader in readers { lists.append(try await list(of: reader, with: account)) }
            var streams: [String: [RawConnection]] = [:]
            for row in table where row.path.contains("streaming") {
                for reader in readers {
                    let path = filled(row.path, ["TOPIC": "tea"])
                    streams[row.path, default: []].append(try await reader.listen(path))
                }
            }
            let first = try await post("the first", by: ann)
            var posts: [Visibility: String] = [:]
            for kind in Visibility.allCases {
                let more = #","in_reply_to_id":"\#(first)","visibility":"\#(kind)""#
                let id = try await post("word\(kind) findable for @carol #tea", more, by: ann)
                posts[kind] = id
                _ = try await ann.app?.ask("POST", "/api/v1/statuses/\(id)/pin")
            }
            _ = try await post("the end, @carol #tea", by: ann)
            let values = [
                "FIRST": first, "NAME": "ann", "TOPIC": "tea", "WORD": "findable", "ACCOUNT": account,
            ]
            try await eventually("the words are indexed") {
                try await ann.get("/search?q=findable").contains("worddirect")
            }
            for row in table {
                for (place, (reader, cell)) in zip(readers, row.cells).enumerated() {
                    var found: Set<Visibility> = []
                    if let stream = streams[row.path]?[place] {
                        let isOpen = reader.app != nil || !row.path.hasSuffix("user")
                        let text = isOpen ? await stream.read(until: "the end") ?? "" : ""
                        found = Set(Visibility.allCases.filter { text.contains("word\($0)") })
                    } else {
                        for (kind, id) in posts {
                            let text = try await reader.get(
                                filled(row.path, values.merging(["ID": id, "LIST": lists[place]]) { $1 }))
                            if text.contains("word\(kind)") { found.insert(kind) }
                        }
                    }
                    let wanted = Visibility.allCases.filter { cell == "all" || cell.contains($0.rawValue) }
                    #expect(found == Set(wanted), "\(row.path), column \(place + 1)")
                }
            }
        }
    }

    @Test("members-only posts and closed sites are hidden where the table says so", arguments: [false, true])
    func members(isClosed: Bool) async throws {
        let table = try Self.table("members only: visitor")
        // A heartbeat would end the visitor's streams while the site is closed.
        try await withServer(heartbeat: .seconds(3_600)) { client in
            let (admin, bob) = (TestBrowser(client, "ann"), TestBrowser(client, "bob"))
            try await admin.setUp()
            try await bob.signUp(invitedBy: admin)
            let ann = Reader(browser: admin, app: try await admin.application())
            let readers = [
                Reader(browser: TestBrowser(client, "")), Reader(browser: bob, app: try await bob.application()),
            ]
            let first = try await post("the first", by: ann)
            let more = #","in_reply_to_id":"\#(first)","local_only":\#(!isClosed)"#
            let id = try await post("findable #tea #findablesecret", more, by: ann)
            _ = try await ann.app?.ask("POST", "/api/v1/statuses/\(id)/pin")
            let account = try await ann.get("/api/v1/accounts/lookup?acct=ann").firstMatch(of: /"id":"(\d+)"/)?.1
            let values = [
                "FIRST": first, "NAME": "ann", "TOPIC": "tea", "WORD": "findable", "ID": id,
                "ACCOUNT": String(try #require(account)),
            ]
            try await eventually("the words are indexed") { try await ann.get("/search?q=findable").contains(id) }
            // Streams are open, and responses are cached, before the site closes.
            var streams: [String: [RawConnection]] = [:]
            for row in table {
                for reader in readers.reversed() {
                    let path = filled(row.path, values)
                    if path.contains("streaming") {
                        streams[row.path, default: []].insert(try await reader.listen(path), at: 0)
                    } else {
                        _ = try await reader.get(path)
                    }
                }
            }
            if isClosed { try await admin.setAccess(.closed) }
            _ = try await ann.app?.ask(
                "PUT", "/api/v1/statuses/\(id)", #"{"status":"findable #tea #findablesecret edited"}"#)
            func check(_ row: Row, _ place: Int, _ text: String) {
                let cell = row.cells[place + (isClosed ? 2 : 0)]
                #expect(text.contains("findablesecret") == (cell == "shown"), "\(row.path), reader \(place)")
            }
            for row in table {
                if let stream = streams[row.path]?[1] {
                    check(row, 1, await stream.read(until: "findablesecret") ?? "")
                    continue
                }
                for place in [1, 0] { check(row, place, try await readers[place].get(filled(row.path, values))) }
            }
            try await admin.setAccess(.open)
            _ = try await post("the end #tea", by: ann)
            for row in table {
                guard let stream = streams[row.path]?[0] else { continue }
                check(row, 0, try #require(await stream.read(until: "the end")))
            }
        }
    }

    @Test("muted, blocked and blocking users are hidden where the table says so")
    func blocking() async throws {
        let table = try Self.table("somebody you mute")
        for (place, column) in ["mute", "block", "blocked by"].enumerated() {
            try await withReaders(["ann", "bob"]) { readers in
                let (ann, bob) = (readers[1], readers[2])
                func act(_ reader: Reader, _ name: String, _ verb: String) async throws {
                    let id = try await reader.get("/api/v1/accounts/lookup?acct=\(name)").firstMatch(
                        of: /"id":"(\d+)"/)?.1
                    let reply = try await reader.app?.ask("POST", "/api/v1/accounts/\(#require(id))/\(verb)")
                    #expect(reply?.status == 200, "\(verb)")
                }
                try await act(ann, "bob", "follow")
                let first = try await post("the first", by: ann)
                let id = try await post("nonsense for @ann #tea", #","in_reply_to_id":"\#(first)""#, by: bob)
                _ = try await bob.app?.ask("POST", "/api/v1/statuses/\(first)/favourite")
                let account = try await ann.get("/api/v1/accounts/lookup?acct=bob").firstMatch(of: /"id":"(\d+)"/)?.1
                let list = try await list(of: ann, with: String(try #require(account)))
                let more = #","quoted_status_id":"\#(id)","visibility":"unlisted""#
                let values = [
                    "FIRST": first, "NAME": "bob", "TOPIC": "tea", "WORD": "nonsense", "ID": id, "LIST": list,
                    "QUOTE": try await post("look", more, by: ann),
                ]
                func isShown(_ row: Row) async throws -> Bool {
                    let text = try await ann.get(filled(row.path, values)).replacing("</mark>", with: "")
                    return text.contains(row.path.contains("favourited_by") ? #""username":"bob""# : "nonsense for")
                }
                for row in table {
                    try await eventually("it is there at first: \(row.path)") { try await isShown(row) }
                }
                if column == "blocked by" {
                    try await act(bob, "ann", "block")
                } else {
                    try await act(ann, "bob", column)
                }
                for row in table {
                    #expect(try await isShown(row) == (row.cells[place] == "shown"), "\(column): \(row.path)")
                }
            }
        }
    }
}
