import BlogFederation
import BlogModel
import Localization
import Testing

@Suite("Lists of refused words")
struct WordListTests {
    @Test(
        "have the same words however people save them",
        arguments: [
            "casino\nfree coins\n#crypto",
            "\u{FEFF}#\r\n# From May\r\n#\r\ncasino  # since May\r\n\r\n\"free coins\"\r\n#crypto\r\n",
            "word,reason\ncasino,May\n\"free coins\",\"a, b\"\n#crypto,", "casino;1\nfree coins;2\n#crypto;3",
            "casino\tMay\nfree coins\n#crypto", ##"["casino", "free coins", {"keyword": "#crypto"}]"##,
            "sep=;\nword;why\ncasino;May\nfree coins\n#crypto;coins", "why,Keyword\nMay,casino\n,free coins\n,#crypto",
            "word,why\ncasino,\"two\nlines, at least\"\nfree coins,\n#crypto,", "```\ncasino\nfree coins\n#crypto\n```",
            "// ours\n[\"casino\",\n\"free coins\", \"#crypto\"]",
        ])
    func forms(_ text: String) throws {
        #expect(try WordList(text).words == ["casino", "free coins", "#crypto"])
    }

    @Test("warn of signs and of short words in scripts without spaces")
    func warnings() throws {
        let list = try WordList("***\n奶\n🎰\nbuy now, pay later\nカジノゲーム")
        #expect(list.words == ["奶", "🎰", "buy now, pay later", "カジノゲーム"] && list.warnings.count == 2)
    }

    @Test("are refused if their JSON is damaged or has another form", arguments: [#"{"words": 1}"#, #"["a", "b",]"#])
    func damaged(_ text: String) {
        #expect(throws: BlogError.self) { try WordList(text) }
    }

    @Test("take no phrase for a header or for JSON")
    func phrases() throws {
        let phrases = ["[ad]", "text, call or write", "casino", "win, win"]
        #expect(try WordList(phrases.joined(separator: "\n")).words == phrases)
    }

    @Test(
        "keep phrases with commas whole, without a question",
        arguments: [
            "A\nB", "\"A\"\n“B”", "word\nA\nB", "- A\n• B", "1. A\n2) B", "A;;\nB;;", "word,why\n\"A\",x\n\"B\"",
        ])
    func commas(_ form: String) throws {
        let phrases = ["Hello, I am a prince", "Hi, claim your prize"]
        let list = try WordList(form.replacing("A", with: phrases[0]).replacing("B", with: phrases[1]))
        #expect(list.words == phrases && list.doubts.isEmpty)
    }

    @Test(
        "ask about each guess",
        arguments: [
            ("Banned words\n\ncasino", ["casino"]), ("Gambling:\n- casino", ["casino"]),
            ("May,\nword,why\ncasino,x", ["casino"]), ("Sperrliste\n\ncasino", ["Sperrliste", "casino"]),
            ("reason\nscam", ["reason", "scam"]), ("casino,gambling", ["casino,gambling"]),
            ("1\tcasino\tMay", ["casino"]), ("we are # 1", ["we are"]),
            ("word,why\nHello, I am a prince,x\ncasino,x", ["casino"]), ("word,why\nHello, I am a prince", ["Hello"]),
        ])
    func guesses(_ text: String, _ words: [String]) throws {
        let list = try WordList(text)
        #expect(list.words == words && list.doubts.count == 1)
    }

    @Test(
        "ask about wildcards and patterns",
        arguments: ["casino*", "*coin", "/casino/i", #"\bpill\b"#, "(a|b)", "v[i1]p", "c?sino", "-casino", "a) casino"])
    func patterns(_ entry: String) throws {
        #expect(try WordList(entry).doubts.count == 1)
        #expect(try WordList("", and: [entry]).doubts.isEmpty)
        for list in [try WordList(entry), try WordList("", and: [entry])] {
            #expect(list.words == [entry] && list.warnings.first?.description.contains("Wildcards") == true)
        }
    }

    @Test("are refused at once if they are far too long")
    func tooLong() {
        let error = #expect(throws: BlogError.self) { try WordList((1...5_000).map { "w\($0)\n" }.joined()) }
        #expect(error?.description.hasPrefix("A site can refuse") == true)
    }

    @Test("keep the entries that are refused already")
    func known() throws {
        let known = ["\"a\"", "b # c", "奶", "d,e", "f,g"]
        let list = try WordList(known.joined(separator: "\n"), known: known)
        #expect(list.words == known && list.warnings.isEmpty)
        for pasted in [#"["casino"]"#, "why,word\nMay,casino"] {
            #expect(try WordList((known + [pasted]).joined(separator: "\n"), known: known).words == known + ["casino"])
        }
    }
}
