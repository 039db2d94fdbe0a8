import Foundation
import Testing

@testable import TestGateway

extension Club.Member {
    /// Sends a form, and follows its redirect.
    @discardableResult
    fileprivate func submit(_ path: String, _ fields: [String: String] = [:]) async throws -> RawClient.Reply {
        try await browser.send(path, fields.map { ($0, $1) } + [("token", try await browser.token())])
    }

    /// - Returns: the path of the group's page.
    func found(_ title: String, access: String = "private", with names: String? = nil) async throws
        -> String
    {
        try await submit("/groups/new", ["title": title, "access": access])
        let path = String(try #require(browser.ledTo.firstMatch(of: #/^\/groups\/\w+/#)?.0))
        if let names { try #require(try await submit(path + "/add", ["names": names]).status == 200) }
        return path
    }
}

@Suite("The pages of groups")
struct GroupPageTests {
    private func option(of path: String) -> String { path.replacing("/groups/", with: "group:") }

    @Test("the first steps lead to a group's link and event, whose card has a title, a linked place and no label")
    func firstEvent() async throws {
        try await Club.use { club in
            let path = try await club.alice.found("Choir")
            let steps = try await club.alice.page("/admin")
            #expect(steps.contains("href=\"\(path)/link\"") && !steps.contains("/steps/group/skip"))
            let address = try #require(steps.firstMatch(of: #/\/events\/new\?group=[^"]+/#)).0
            let form = try await club.alice.page(String(address))
            let audience = try #require(form.firstMatch(of: #/value="(group-[^"]+)" selected/#)).1
            let day = Date(timeIntervalSinceNow: 7 * 86_400).ISO8601Format().prefix(10)
            try await club.alice.submit(
                "/events/new",
                [
                    "title": "Tenors <3", "start": "\(day)T19:30", "zone": "UTC", "place": "https://call.example/choir",
                    "audience": String(audience),
                ])
            let page = try await club.alice.page(path)
            #expect(page.contains("<bdi>Tenors &lt;3</bdi></h3>") && page.contains("day 19:30"))
            #expect(page.contains("href=\"https://call.example/choir\"") && page.contains(">0 coming<"))
            #expect(try await club.alice.page("/home").contains("class=\"audience\""))
            #expect(!page.contains("class=\"audience\"") && page.ranges(of: "Tenors").count == 1)
            #expect(try await !club.alice.page("/admin").contains("/steps/event/skip"))
        }
    }

    @Test("a post from the menu of audiences reaches the members, and is unread until they open the group")
    func posting() async throws {
        try await Club.use { club in
            let path = try await club.alice.found("Choir <3", with: "@Bob,")
            #expect(try await club.alice.page("/home").contains("value=\"\(option(of: path))\">Group: Choir &lt;3<"))
            try await club.alice.submit(
                "/posts", ["message": "Sing", "part2": "Louder", "visibility": option(of: path), "readers": ""])
            let home = try await club.bob.page("/home")
            #expect(home.contains("Louder") && home.contains("class=\"audience\" href=\"\(path)\""))
            #expect(!home.contains("class=\"topic\"") && home.contains("Groups</span> <strong class=\"badge\">1<"))
            #expect(try await club.bob.page("/groups").contains("Unread posts:"))
            let page = try await club.bob.page(path)
            #expect(page.contains("Unread posts:") && !page.contains("Groups</span> <strong"))
            #expect(page.contains("Only the members of “Choir &lt;3”") && page.contains("href=\"/compose?topic="))
            #expect(try await !club.bob.page("/groups").contains("Unread posts:"))
            #expect(try await !club.carol.page("/@alice/with_replies").contains("Louder"))
        }
    }

    @Test("outsiders get the same response as for a group that does not exist")
    func outsiders() async throws {
        try await Club.use { club in
            let path = try await club.alice.found("Choir")
            for group in [path, "/groups/0123456789abcdef", "/groups/nonsense"] {
                for page in ["", "/members", "/add", "/settings"] {
                    let reply = try await club.carol.browser.get(group + page)
                    #expect(reply.status == 404 && !reply.body.contains("Choir"), "\(group)\(page)")
                    #expect(try await club.visitor.get(group + page).status == 303)
                }
                for button in ["join", "leave", "delete"] {
                    let reply = try await club.carol.submit("\(group)/\(button)")
                    #expect(reply.status == 303 && reply.headers["location"] == "/groups")
                }
                for form in [
                    "settings", "notifications", "add", "add/carol", "members/alice",
                ] {
                    #expect(try await club.carol.submit("\(group)/\(form)").status == 404, "\(group)/\(form)")
                }
            }
            #expect(try await !club.carol.page("/groups").contains("Choir"))
            #expect(try await club.alice.page(path + "/members").contains("Choir"))
        }
    }

    @Test("a form for a group that its author has lost is refused, and does not fall back to more readers")
    func lostGroup() async throws {
        try await Club.use { club in
            let path = try await club.alice.found("Choir", with: "bob")
            try await club.alice.submit(path + "/members/bob", ["role": "none"])
            let refused = try await club.bob.submit("/posts", ["message": "Off key", "visibility": option(of: path)])
            let form = try #require(refused.page.form(to: "/posts"))
            #expect(refused.status >= 400 && form["message"] == "Off key")
            #expect(form["visibility"] == option(of: path) && form.options(of: "visibility").contains("public"))
            try await club.bob.submit("/posts", ["message": "Off key", "visibility": "group:?"])
            let shown = try await club.bob.post("In tune")
            #expect(try await club.carol.browser.page("/@bob").posts.map(\.id) == [shown])
        }
    }

    @Test("an error stands at its field, and the form keeps what was typed")
    func errors() async throws {
        try await Club.use { club in
            let (path, long) = (try await club.alice.found("Choir"), String(repeating: "la", count: 300))
            for address in ["/groups/new", path + "/settings"] {
                let reply = try await club.alice.submit(
                    address, ["title": " ", "description": long, "posting": "owners"])
                #expect(reply.status == 422 && reply.body.contains(long + "</textarea>"))
                #expect(
                    reply.body.contains("id=\"title-error\"") && reply.body.contains("id=\"description-error\""))
                #expect(reply.body.contains("name=\"posting\" value=\"owners\" checked"))
            }
            let reply = try await club.alice.submit(path + "/add", ["names": "bob nobody"])
            #expect(reply.status == 422 && reply.body.contains("bob nobody</textarea>"))
            #expect(reply.body.contains("id=\"names-error\" role=\"alert\""))
        }
    }

    @Test("an admin brings a deleted group back, without learning its title")
    func bringingBack() async throws {
        try await Club.use { club in
            try await club.alice.submit("/admin/groups", ["members": "yes"])
            let path = try await club.bob.found("Chess", with: "carol")
            let id = path.replacing("/groups/", with: "")
            try await club.bob.post("!chess gambit")
            #expect(try await club.bob.page(path + "/settings").contains("For 30 days, an admin can bring it back."))
            try await club.bob.submit(path + "/delete")
            let list = try await club.alice.page("/admin/groups")
            #expect(list.contains("name=\"restore\" value=\"\(id)\"") && list.contains("Deleted by bob on "))
            #expect(list.contains("Private group") && !list.contains("Chess"))
            #expect(try await club.bob.submit("/admin/groups", ["restore": id]).status == 403)
            #expect(try await club.carol.browser.get(path).status == 404)
            let done = try await club.alice.submit("/admin/groups", ["restore": id]).body
            #expect(done.contains("The group is back") && done.contains("No group can be brought back."))
            #expect(try await club.carol.page(path).contains("gambit"))
            #expect(try await club.carol.page("/notifications").contains("brought back the deleted group"))
            #expect(try await club.alice.browser.get(path).status == 404)
            #expect(try await club.bob.page("/groups").contains("/groups/new"))
        }
    }

    @Test("members create groups only if an admin allows it, and one for a form that is sent twice")
    func creating() async throws {
        try await Club.use { club in
            #expect(try await !club.bob.page("/groups").contains("/groups/new"))
            #expect(try await club.bob.submit("/groups/new", ["title": "Chess"]).status == 422)
            #expect(try await club.bob.submit("/admin/groups", ["members": "yes"]).status == 403)
            try await club.alice.submit("/admin/groups", ["members": "yes"])
            #expect(try await club.bob.page("/groups").contains("/groups/new"))
            let path = try await club.bob.found("Chess", access: "open")
            #expect(try await club.bob.found("Chess", access: "open") == path)
            try await club.bob.post("!chess e4")
            #expect(try await club.bob.found("Chess", access: "open") != path)
            #expect(try await club.carol.page("/groups").contains("action=\"\(path)/join\""))
            #expect(try await club.carol.submit(path + "/join").body.contains("Write to the group"))
            #expect(try await club.bob.submit(path + "/delete").body.contains("The group is deleted."))
            #expect(try await club.carol.browser.get(path).status == 404)
        }
    }

    @Test("somebody who has left is only invited back")
    func leaving() async throws {
        try await Club.use { club in
            let path = try await club.alice.found("Choir", with: "bob")
            try await club.alice.post("!choir Rehearsal")
            #expect(try await club.bob.page(path).contains("Rehearsal"))
            try await club.bob.submit(path + "/leave")
            #expect(try await club.alice.submit(path + "/add", ["names": "bob"]).body.contains("Invited back: @bob"))
            let page = try await club.bob.page(path)
            #expect(page.contains("No, thanks") && !page.contains("Rehearsal"))
            #expect(try await club.bob.submit(path + "/join").body.contains("Rehearsal"))
        }
    }

    @Test("where only owners post, a member has no form, and replies in private")
    func ownersOnly() async throws {
        try await Club.use { club in
            let path = try await club.alice.found("News", with: "bob")
            #expect(try await club.bob.page(path).contains("Write to the group"))
            #expect(try await club.bob.page("/home").contains(option(of: path)))
            try await club.alice.submit(path + "/settings", ["posting": "owners"])
            let id = try await club.alice.post("!news Fees are due")
            #expect(try await !club.bob.page(path).contains("Write to the group"))
            #expect(try await !club.bob.page("/home").contains(option(of: path)))
            for form in ["/posts/\(id)", "/compose?answers=\(id)"] {
                #expect(try await club.bob.page(form).contains("your reply is a private message"))
            }
            try await club.alice.submit(path + "/members/bob", ["role": "owner"])
            #expect(try await club.bob.page(path).contains("Write to the group"))
        }
    }

    @Test("the list of members can be searched, and begins at any place")
    func members() async throws {
        try await Club.use { club in
            #expect(try await club.bob.page("/groups/everybody/members").contains(">@alice<"))
            for query in ["q=%40CAR", "offset=2"] {
                let page = try await club.bob.page("/groups/everybody/members?\(query)")
                #expect(page.contains(">@carol<") && !page.contains(">@alice<") && !page.contains("Add people"))
            }
        }
    }

    @Test("the button of earlier releases that follows everybody still works")
    func followingEverybody() async throws {
        try await Club.use { club in
            let page = try await club.bob.submit("/account/steps/follows/all")
            #expect(page.body.contains("you now follow, too: 2"))
        }
    }
}
