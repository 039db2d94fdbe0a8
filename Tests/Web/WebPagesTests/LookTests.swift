import Testing

@testable import TestGateway

@Suite("The layout of pages")
struct LookTests {
    @Test("Mute and Block are in a profile's menu, while Follow and Unmute are buttons on the page")
    func relations() async throws {
        try await withServer { client in
            let (alice, bob) = (TestBrowser(client, "alice"), TestBrowser(client, "bob"))
            try await alice.setUp()
            try await bob.signUp(invitedBy: alice)
            func labels(_ kind: Regex<(Substring, Substring)>) async throws -> [String] {
                try await alice.get("/@bob").body.matches(of: kind).map { String($0.1) }
            }
            let open = #/<button class="button small[^>]* name="set"[^>]*>([A-Z]\w+)/#
            let inMenu = #/name="set" value="yes">([A-Z]\w+)</button></form></li>/#
            #expect(try await labels(open) == ["Follow"])
            #expect(try await labels(inMenu) == ["Mute", "Block"])
            let form = [("set", "yes"), ("back", "/@bob"), ("token", try await alice.token())]
            #expect(try await alice.send("/users/bob/mute", form).status == 200)
            #expect(try await labels(open) == ["Follow", "Unmute"])
            #expect(try await labels(inMenu) == ["Block"])
            // Its words say what it does next: "Unfollow, pressed" would say the opposite.
            #expect(try await !alice.get("/@bob").body.contains(" aria-pressed=\"true\""))
            // One's own has neither.
            #expect(try await !bob.get("/@bob").body.contains("value=\"yes\">Mute"))
        }
    }

    @Test("in a thread, a reply names its parent's author only if its position does not, and repeats no topic")
    func answers() async throws {
        try await withServer { client in
            let alice = TestBrowser(client, "alice")
            try await alice.setUp()
            func post(_ message: String, _ topic: String, answers: String = "") async throws -> String {
                let key = String(UInt64.random(in: 1 << 60 ... .max), radix: 16)
                let form = [("message", message), ("topic", topic), ("answers", answers), ("key", key)]
                _ = try await alice.send("/posts", form + [("token", try await alice.token())])
                let page = try await alice.get("/@alice/with_replies").body
                return String(try #require(page.matches(of: #/id="post-(\d+)"/#).map(\.1).max()))
            }
            let first = try await post("Who bakes?", "bread")
            _ = try await post("I do", "bread", answers: first)
            let last = try await post("With rye", "rye", answers: first)
            let page = try await alice.get("/posts/\(first)").body
            #expect(page.matches(of: #/<div class="contexts unseen">/#).count == 2)
            #expect(page.matches(of: #/class="topic" href="[^"]*bread"/#).count == 1)
            #expect(page.matches(of: #/class="topic" href="[^"]*rye"/#).count == 1)
            #expect(try await alice.get("/posts/\(last)").body.contains("<div class=\"contexts\">"))
        }
    }
}
