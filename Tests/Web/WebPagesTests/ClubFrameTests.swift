import ByteCoding
import Foundation
import Synchronization
import Testing
import TupleSpace

@testable import TestGateway

extension Club.Member {
    fileprivate func send(_ path: String, _ fields: [String: String] = [:]) async throws {
        let reply = try await browser.send(path, fields.map { ($0, $1) } + [("token", try await browser.token())])
        try #require(reply.status == 200, "\(path): \(reply.status)")
    }

    /// - Returns: the id of the event's post.
    @discardableResult
    func plan(_ title: String, inDays days: Double, in group: String, _ more: [String: String] = [:])
        async throws -> String
    {
        let day = Date(timeIntervalSinceNow: days * 86_400).ISO8601Format().prefix(10)
        let address = try #require(
            try await browser.page(group).links.first { $0.address.hasPrefix("/events/new") }?.address)
        let form = try await browser.page(address).form(to: "/events/new")
        try await browser.submit(form, ["title": title, "start": "\(day)T19:30", "zone": "UTC"].merging(more) { $1 })
        return try #require(try await browser.page(group).posts.first { $0.text.contains(title) }?.id)
    }

    fileprivate func rename(_ name: String) async throws {
        let reply = try await app.ask("PATCH", "/api/v1/accounts/update_credentials", #"{"display_name":"\#(name)"}"#)
        try #require(reply.status == 200)
    }

    /// The links within the elements that have this name and class.
    fileprivate func links(on path: String, in name: String, _ kind: String) async throws -> [ParsedPage.Element] {
        try await browser.page(path).root.all(name).filter { $0["class"]?.hasPrefix(kind) == true }.flatMap {
            $0.all("li").flatMap { $0.all("a") }
        }
    }

    fileprivate func ownGroups(on path: String = "/home") async throws -> [String] {
        try await links(on: path, in: "li", "own-groups").compactMap { $0.all("span").last?.text }
    }

    fileprivate func dates(on path: String = "/home") async throws -> [String] {
        try await links(on: path, in: "aside", "dates").map(\.text)
    }
}

@Suite("The frame of a site for members")
struct ClubFrameTests {
    private func withClub(_ body: @escaping @Sendable (Club) async throws -> Void) async throws {
        try await Club.use { club in
            try await club.alice.send("/admin/access", ["access": "members"])
            try await body(club)
        }
    }

    @Test("lists one's own groups by title, marks the open one, and drops one that was left")
    func groups() async throws {
        try await withClub { club in
            let tenors = try await club.alice.found("Tenors <3", with: "bob")
            _ = try await club.alice.found("altos", with: "bob")
            #expect(try await club.bob.ownGroups() == ["All members", "altos", "Tenors <3"])
            #expect(try await club.carol.ownGroups() == ["All members"])
            let links = try await club.bob.links(on: tenors + "/members", in: "li", "own-groups")
            #expect(links.filter { $0["aria-current"] != nil }.map { $0["href"] } == [tenors])
            try await club.bob.send(tenors + "/leave")
            #expect(try await club.bob.ownGroups() == ["All members", "altos"])
        }
    }

    @Test("has the first four dates that one may read and has not declined, also beside older posts")
    func dates() async throws {
        try await withClub { club in
            let group = try await club.alice.found("Choir", with: "bob")
            for day in [6, 5, 4, 3] { try await club.alice.plan("Day \(day)", inDays: Double(day), in: group) }
            let first = try await club.alice.plan("<b>First", inDays: 2, in: group)
            for path in ["/home", "/home?before=\(first)", "/notifications", group] {
                #expect(try await club.bob.dates(on: path) == ["<b>First", "Day 3", "Day 4", "Day 5"], "\(path)")
            }
            #expect(try await club.carol.dates().isEmpty)
            #expect(try await club.bob.dates(on: "/events").isEmpty)
            try await club.bob.send("/posts/\(first)/vote", ["choice": "2"])
            #expect(try await club.bob.dates() == ["Day 3", "Day 4", "Day 5", "Day 6"])
        }
    }

    @Test("drops an event that is over, and marks its card as past")
    func past() async throws {
        let ahead = Mutex<UInt64>(0)
        let clock = ClusterClock { MachineClock.wallMilliseconds + ahead.withLock { $0 } }
        try await Club.use(store: InMemoryTupleStore(clock: clock)) { club in
            try await club.alice.send("/admin/access", ["access": "members"])
            let group = try await club.alice.found("Choir", with: "bob")
            try await club.alice.plan("Concert", inDays: 1, in: group)
            func cards() async throws -> [String] {
                try await club.bob.browser.page(group).root.all("div").compactMap { $0["class"] }
                    .filter { $0.hasPrefix("poll event") }
            }
            #expect(try await cards() == ["poll event"])
            #expect(try await club.bob.dates() == ["Concert"])
            ahead.withLock { $0 = 3 * 86_400_000 }
            #expect(try await cards() == ["poll event past"])
            #expect(try await club.bob.dates().isEmpty)
        }
    }

    @Test("a group's page begins with its next events, unless the only one is its first post")
    func nextEventsOfGroup() async throws {
        try await withClub { club in
            let group = try await club.alice.found("Choir", with: "bob")
            func listed() async throws -> [String] {
                try await club.bob.links(on: group, in: "ul", "next-events").map(\.text)
            }
            try await club.alice.plan("Party", inDays: 6, in: group)
            #expect(try await listed().isEmpty)
            try await club.alice.post("!choir Photos of the trip")
            #expect(try await listed() == ["Party"])
            try await club.alice.plan("Concert", inDays: 2, in: group)
            #expect(try await listed() == ["Concert", "Party"])
        }
    }

    @Test("gives an evening that passes midnight one date, and a weekend two", arguments: [1.0, 2])
    func night(days: Double) async throws {
        try await withClub { club in
            let group = try await club.alice.found("Choir", with: "bob")
            let end = Date(timeIntervalSinceNow: (3 + days) * 86_400).ISO8601Format().prefix(10)
            try await club.alice.plan("Party", inDays: 3, in: group, ["end": "\(end)T01:00"])
            let dates = try await club.bob.browser.page("/home").root.all("aside").map(\.text).joined()
            #expect(dates.contains("01:00") && dates.contains("19:30–01:00") == (days == 1), "\(dates)")
        }
    }

    @Test("has lists, likes and topics only in the menu, unlike that of an open site")
    func menu() async throws {
        try await withClub { club in
            try await club.alice.post("Hello #rowing")
            func counts() async throws -> [Int] {
                let page = try await club.bob.browser.page("/latest")
                let links = page.root.all("header", "aside").flatMap { $0.all("a") }
                return ["/lists", "/favourites", "/explore/tags", "/tags/rowing"].map { address in
                    links.count { $0["href"] == address }
                }
            }
            #expect(try await counts() == [1, 1, 1, 0])
            try await club.alice.send("/admin/access", ["access": "open"])
            #expect(try await counts() == [2, 2, 1, 1])
            #expect(try await club.bob.ownGroups().isEmpty)
        }
    }

    @Test("shows a handle in lists of people only while somebody else on the site has the same name")
    func names() async throws {
        try await withClub { club in
            let members = try await club.alice.found("Choir", with: "bob") + "/members"
            func handles() async throws -> [Bool] {
                var found: [Bool] = []
                for path in [members, "/search?q=bob"] {
                    let rows = try await club.alice.browser.page(path).root.all("li")
                    found.append(try #require(rows.first { $0.text.contains("Bob Ames") }).text.contains("@bob"))
                }
                return found
            }
            try await club.bob.rename("Bob Ames")
            #expect(try await handles() == [false, false])
            try await club.carol.rename("bob  Amés")
            #expect(try await handles() == [true, true])
            try await club.carol.rename("Carol")
            #expect(try await handles() == [false, false])
            try await club.alice.send("/admin/access", ["access": "open"])
            #expect(try await handles() == [true, true])
        }
    }
}
