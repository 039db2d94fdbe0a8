import BlogText
import Testing

@Suite("The rules of posts")
struct PostRulesTests {
    @Test(
        "take names of 1 to 32 letters, digits and underscores",
        arguments: ["a", "Alice_99", String(repeating: "x", count: 32)])
    func users(name: String) {
        #expect(PostRules.problem(user: name) == nil)
    }

    @Test("refuse any other name", arguments: ["", "a b", "ümlaut", "a-b", "a\n", "а"])
    func notUsers(name: String) {
        #expect(PostRules.problem(user: name)?.field == .user)
    }

    @Test(
        "take topics without spaces, slashes and control characters",
        arguments: ["x", "distsys", "C++", "日本", "a.b", "..."])
    func topics(name: String) {
        #expect(PostRules.problem(topic: name) == nil)
    }

    @Test("refuse any other topic", arguments: ["", "a b", "a/b", ".", "..", "a\u{0}", "a\u{a0}b", "a\u{2028}"])
    func notTopics(name: String) {
        #expect(PostRules.problem(topic: name)?.field == .topic)
    }

    @Test("name the limit and the actual length")
    func lengths() {
        #expect(
            PostRules.problem(user: String(repeating: "x", count: 33))?.description
                == "a user name has at most 32 characters; this one has 33")
        #expect(
            PostRules.problem(topic: String(repeating: "é", count: 65))?.description
                == "a topic has at most 64 characters; this one has 65")
        #expect(
            PostRules.problem(message: String(repeating: "👩‍👩‍👧", count: 501))?.description
                == "a post has at most 500 characters; this one has 501")
    }

    @Test("count characters as people do")
    func clusters() {
        #expect(PostRules.problem(message: String(repeating: "👩‍👩‍👧", count: 500)) == nil)
        #expect(PostRules.problem(message: String(repeating: "e\u{301}", count: 500)) == nil)
    }

    @Test("count 23 characters of an address, as all clients do, and of a remote user only the name")
    func addresses() {
        let address = "https://a.example/" + String(repeating: "a", count: 182)
        #expect(PostRules.length(of: address) == 23 && PostRules.length(of: "http://a.b") == 10)
        #expect(PostRules.length(of: "@bob@social.example!") == 5)
        let text = String(repeating: "x", count: 476)
        #expect(PostRules.problem(message: "\(text) \(address)") == nil)
        #expect(
            PostRules.problem(message: "\(text)x \(address)")?.description
                == "a post has at most 500 characters; this one has 501")
    }

    @Test("bound bytes too, since one character may have any number of them")
    func bytes() {
        let tower = "e" + String(repeating: "\u{301}", count: 16_000)
        #expect(tower.count == 1)
        #expect(
            PostRules.problem(message: tower)?.description == "a post has at most 32000 bytes; this one has 32001")
    }

    @Test("refuse blank messages, and control characters other than newline and tab")
    func messages() {
        #expect(PostRules.problem(message: "") != nil)
        #expect(PostRules.problem(message: " \n\t\u{a0}") != nil)
        #expect(PostRules.problem(message: "\u{200b}\u{2800}") != nil && PostRules.problem(topic: "\u{3164}") != nil)
        #expect(PostRules.problem(message: "a\r\nb") != nil)
        #expect(PostRules.problem(message: "a\u{85}b") != nil)
        #expect(PostRules.problem(message: "a\n\tb") == nil)
    }

    @Test("name the invalid character and its position")
    func places() {
        #expect(
            PostRules.problem(message: "one\nt\u{e9}\u{1b}[31m")?.description
                == "a post has no control characters except newline and tab: remove character 3 of line 2, U+001B (escape)"
        )
        #expect(
            PostRules.problem(message: "a\u{85}")?.description.hasSuffix("remove character 2, U+0085") == true)
        for (topic, sign) in [
            ("two words", "4, a space"), ("a/b", "2, a slash"), ("a\u{a0}b", "2, U+00A0 (no-break space)"),
        ] {
            #expect(
                PostRules.problem(topic: topic)?.description
                    == "a topic has no spaces, slashes or control characters: remove character \(sign)")
        }
    }

    @Test("check the normalized input, not the raw input")
    func given() {
        #expect(PostRules.problems(user: "@alice", topic: "#tea ", message: "a\r\nb").isEmpty)
        #expect(PostRules.problems(user: "@", topic: "#", message: "\u{feff}\r\n").count == 3)
    }

    @Test("report the problems of all fields at once")
    func all() {
        #expect(PostRules.problems(user: "", topic: "", message: "").map(\.field) == [.user, .topic, .message])
    }
}
