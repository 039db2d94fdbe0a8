import BlogText
import Testing
import Waiting

@Suite("Parts of a message")
struct MessagePartTests {
    private func words(_ message: String) -> [String] {
        MessagePart.parts(of: message).compactMap { part in
            switch part {
            case .text: nil
            case .hashtag(let word): "#" + word
            case .mention(let name): "@" + name
            case .handle(let name, let host): "@\(name)@\(host)"
            case .link(let address): String(address)
            }
        }
    }

    @Test(
        "hashtags, mentions and links are recognized, and nothing else is",
        arguments: [
            ("#a and (#b), @alice: see https://x.example/#c.", ["#a", "#b", "@alice", "https://x.example/#c"]),
            ("mail a@b.example, C# and &#39; and x#y", []),
            ("@bob/@cleo&@dan", ["@bob", "@cleo", "@dan"]),
            ("@bob@b.example/@cleo&@dan@d.example", ["@bob@b.example", "@cleo", "@dan@d.example"]),
            ("x.example/@bob/@cleo @x.example/@cleo `@bob/@cleo`", []),
            ("@bob/x/@cleo @dan/#a @eve/", ["@bob", "@dan", "@eve"]),
            ("https://x.example/@bob/@cleo #a/@cleo", ["https://x.example/@bob/@cleo", "#a"]),
            (
                "https://a.example/52°31'N+13°24'E https://a.example°",
                ["https://a.example/52°31'N+13°24'E", "https://a.example"]
            ),
            ("#123 #1a #dist-sys- #-x ##z", ["#1a", "#dist-sys", "#z"]),
            ("`@media` @a `#include` #b", ["@a", "#b"]), ("```\n#if @x\n``` #c", ["#c"]), ("`` ` @x `` @a", ["@a"]),
            ("`open @a\n#b`", ["@a", "#b"]), ("it`s @a, isn`t it", ["@a"]),
            ("#käse #東京", ["#käse", "#東京"]), ("@" + String(repeating: "a", count: 33), []), ("", []), ("#", []),
        ] as [(String, [String])])
    func parts(_ message: String, _ expected: [String]) { #expect(words(message) == expected) }

    @Test(
        "a link excludes the punctuation of the surrounding sentence",
        arguments: [
            ("https://a.example/b_", ["https://a.example/b_"]), ("_https://a.example/b_", ["https://a.example/b"]),
            ("[https://a.example/b], `https://a.example/c`", ["https://a.example/b", "https://a.example/c"]),
            ("“https://a.example/b” «https://a.example/c»", ["https://a.example/b", "https://a.example/c"]),
            ("https://a.example/b… https://a.example!", ["https://a.example/b", "https://a.example"]),
            ("https://a.example's and https://a.example,b", ["https://a.example", "https://a.example"]),
            ("（https://a.example/b）、https://a.example/c。はい", ["https://a.example/b", "https://a.example/c"]),
            ("(see https://a.example/wiki/M_(planet))", ["https://a.example/wiki/M_(planet)"]),
            ("https://a.example/Manager#isReady()", ["https://a.example/Manager#isReady()"]),
            ("[a](https://a.example/b)", ["https://a.example/b"]), ("http://[::1]:80/x", ["http://[::1]:80/x"]),
            ("https://a.example:8080?q=1&r=-", ["https://a.example:8080?q=1&r=-"]),
            ("Https://A.example/B", ["Https://A.example/B"]), ("https://a.example/b\u{2069}", ["https://a.example/b"]),
            ("http://a.example/x(", ["http://a.example/x"]),
            (
                "https://a.example/b🎉 https://a.example❤️ https://a.example/c—so",
                ["https://a.example/b", "https://a.example", "https://a.example/c"]
            ),
            ("https://a.example/H–M_l’été", ["https://a.example/H–M_l’été"]),
            ("xhttp://a.example http://[ http://* http://-", []),
        ] as [(String, [String])])
    func addresses(_ message: String, _ expected: [String]) { #expect(words(message) == expected) }

    @Test(
        "scripts without spaces may stand right beside names and addresses",
        arguments: [
            ("詳しくはhttps://a.example/bをどうぞ", ["https://a.example/b"]), ("看https://a.example。", ["https://a.example"]),
            ("ดูที่https://a.example/cค่ะ", ["https://a.example/c"]), ("https://a.example/b를", ["https://a.example/b"]),
            ("https://ja.example/wiki/東京_2020年", ["https://ja.example/wiki/東京_2020年"]),
            ("http://日本語.example/レオナルド・ダ", ["http://日本語.example/レオナルド・ダ"]),
            ("смотриhttps://a.example/Русские_слова", ["https://a.example/Русские_слова"]),
            ("の@aliceに、@bob@b.exampleさん", ["@alice", "@bob@b.example"]),
            ("テスト。#東京 ＃ｔｅａ！ ＠alice #メ〜テレ #レオナルド・ダ・", ["#東京", "#ｔｅａ", "@alice", "#メ〜テレ", "#レオナルド・ダ"]),
            // As everywhere, only after a space or a sign.
            ("日本語#東京", []), ("#می‌خواهم #ดอกไม้ #हिन्दी #il·lusió", ["#می‌خواهم", "#ดอกไม้", "#हिन्दी", "#il·lusió"]),
        ] as [(String, [String])])
    func scripts(_ message: String, _ expected: [String]) { #expect(words(message) == expected) }

    @Test(
        "a remote name does not mention a local user",
        arguments: [
            ("find me at @bob@social.example.", ["@bob@social.example"]),
            ("@jo.doe@b.example:8443, @a@localhost, @_@, @a@b", ["@jo.doe@b.example:8443"]),
            ("jo_@bob.example jo.@bob.example jo-doe@bob.example @bob.example", []),
            ("@aliceìnheiro @http://a.example", ["http://a.example"]),
            (".@bob, @bob. @bob's @bob.See @bob:hi @bob:b.example", ["@bob", "@bob", "@bob", "@bob", "@bob"]),
            ("#https://a.example #1-2 #️⃣", ["https://a.example"]),
        ] as [(String, [String])])
    func elsewhere(_ message: String, _ expected: [String]) { #expect(words(message) == expected) }

    @Test(
        "a part of a name names nobody",
        arguments: [
            (#"@bob\_lee@b.example @bob\_ @bob&#95;lee @bob**by** \@bob #board\_only #board&#95;only"#, []),
            ("@bob%40b.example @bob--lee @bob&lowbar;lee #board&lowbar;only @a&b", ["@a"]),
            ("@bob-lee @bob-@b.example @bob+x@b.example @bob.Lée@b.example @bob東@b.example", []),
            ("@bob\u{AD}by @bob\u{200B}@b.example @bob＿lee", []), ("[@bob](https://c.example)", ["https://c.example"]),
            (#"@a@b.example_x @a@b.co\.uk @a@b.example@c.example"#, []), ("@a@b.co日本.jpさん", ["@a@b.co日本.jp"]),
            (
                "@a-@b _**@c**_ @d,e@b.example @f-- so @gと@h.i@b.example",
                ["@a", "@b", "@c", "@d", "@f", "@g", "@h.i@b.example"]
            ),
            ("#board\u{AD}room #a＿b #tea🏽", ["#board\u{AD}room", "#a＿b", "#tea"]),
        ] as [(String, [String])])
    func fragments(_ message: String, _ expected: [String]) { #expect(words(message) == expected) }

    @Test(
        "a handle has one spelling of its host",
        arguments: [
            "@amt@Bücher.example", "acct:amt@bu\u{308}cher.example.", "＠amt＠ｂüｃｈｅｒ。example",
            "amt@XN--bcher-kva.example",
        ])
    func handles(_ text: String) { #expect(Handle(written: text[...])?.description == "amt@xn--bcher-kva.example") }

    @Test("a megabyte of pathological text is parsed in bounded time", .timeLimit(.minutes(5)))
    func long() {
        for (start, repeated) in [
            ("@x http://a", ")"), ("", "http://?"), ("", "#"), ("", "#-"), ("", "@a"), ("", "http://a"), ("", "ä#"),
            ("#", "a"), ("", "@a@"), ("", "@a.b@c."), ("", "@a:b"), ("", "http://a/("), ("", "http://aあ"), ("@a@", "b"),
        ] {
            let message = start + String(repeating: repeated, count: 1_000_000 / repeated.utf8.count)
            let duration = processorTime { _ = MessagePart.parts(of: message) }
            // Read twice, it would be hours.
            #expect(duration < .seconds(20), "\(start)\(repeated)…")
        }
    }

    @Test("joining the parts gives the original message")
    func whole() {
        for message in [
            "#a @b http://c d", "no parts", "#a#b", "@a@b", "http://a.example)(", "a\n#b\n", "@a@b.example:1:2",
        ] {
            let joined = MessagePart.parts(of: message).map { part in
                switch part {
                case .text(let text), .link(let text): String(text)
                case .hashtag(let word): "#" + word
                case .mention(let name): "@" + name
                case .handle(let name, let host): "@\(name)@\(host)"
                }
            }.joined()
            #expect(joined == message)
        }
    }
}
