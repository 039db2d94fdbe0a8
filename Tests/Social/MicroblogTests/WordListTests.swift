import Testing

@testable import Microblog

@Suite("Lists of refused words")
struct WordListTests {
    @Test(
        "have the same words however people save them",
        arguments: [
            "casino\nfree coins\n#crypto",
            "\u{FEFF}#\r\n# From May\r\n#\r\ncasino  # since May\r\n\r\n\"free coins\"\r\n#crypto\r\n",
            "word,reason\ncasino,May\n\"free coins\",\"a, b\"\n#crypto,", "casino;1\nfree coins;2\n#crypto;3",
            "casino\tMay\nfree coins\n#crypto", ##"["casino", "free coins", {"keyword": "#crypto"}]"##,
        ])
    func forms(_ text: String) throws {
        #expect(try WordList(text).words == ["casino", "free coins", "#crypto"])
    }

    @Test("warn of signs and of short words in scripts without spaces")
    func warnings() throws {
        let list = try WordList("***\n奶\n🎰\nbuy now, pay later\nカジノゲーム")
        #expect(list.words == ["奶", "🎰", "buy now, pay later", "カジノゲーム"] && list.warnings.count == 2)
        #expect(throws: BlogError.self) { try WordList(#"{"words": 1}"#) }
    }

    @Test("keep the entries that are refused already")
    func known() throws {
        let known = ["\"a\"", "b # c", "奶", "d,e", "f,g"]
        let list = try WordList(known.joined(separator: "\n"), known: known)
        #expect(list.words == known && list.warnings.isEmpty)
    }
}
