import HTTPServer
import MicroblogHTTP
import Localization
import Testing

@testable import WebPages

@Suite("Languages")
struct LanguageTests {
    private static let german = Language(
        code: "de", name: "Deutsch", separator: ".", plural: PluralForm.single,
        texts: [
            "Reply": [.other: "Antworten"], "{1} posts": [.one: "Ein Beitrag", .other: "{1} Beiträge"],
            "{1} likes {2}": [.other: "{2} gefällt {1}"], "a user": [.other: "ein Konto"],
        ])

    @Test("a phrase is said in the language, and in English where that has no words for it")
    func phrases() {
        let (say, name) = (Self.german, "Ann {1}")
        #expect(say("Reply") == "Antworten" && say("Boost") == "Boost")
        #expect(say("\(1) posts") == "Ein Beitrag" && say("\(12_345) posts") == "12.345 Beiträge")
        #expect(say("\(name) likes \("tea")") == "tea gefällt Ann {1}")
        let phrase: Phrase = "\(Phrase("a user")) has \(2_000) things"
        #expect(
            phrase.description == "a user has 2000 things" && phrase.sentence.description == "A user has 2000 things.")
        #expect(say(phrase.sentence) == "Ein Konto has 2.000 things.")
        #expect(say(Phrase(verbatim: "Reply")) == "Reply")
    }

    @Test("browsers get the language that they want most of those that there are")
    func choice() {
        for (wishes, code) in [
            ("de-AT,de;q=0.9,en;q=0.8", "de"), ("pt, fr;q=0.5, es;q=0.7", "es"), ("ja;q=0, *", "en"), ("", "en"),
            ("AR", "ar"), ("de;q=x", "de"),
        ] {
            #expect(Languages.best(for: wishes).code == code, "\(wishes)")
        }
    }

    @Test("dates are written as people in each language do, and a time to come does not say that it has passed")
    func times() throws {
        let (then, now) = (UInt64(1_788_652_800_000), UInt64(1_798_156_800_000))
        for (code, date, left) in [
            ("en", "Sep 6, 2026", "5 minutes"), ("de", "6. Sept. 2026", "5 Minuten"),
            ("fr", "6 sept. 2026", "5 minutes"),
            ("es", "6 sept 2026", "5 minutos"), ("ja", "2026年9月6日", "5分"), ("ar", "6 سبتمبر 2026", "5 دقائق"),
        ] {
            let say = try #require(Languages.named(code))
            #expect(say.date(then) == date && say.time(then, now: now) == date && say.span(300) == left, "\(code)")
        }
    }

    @Test("words follow the number before them, as Unicode has it for each language")
    func plurals() {
        let arabic: [(Int, PluralForm)] = [
            (0, .zero), (1, .one), (2, .two), (3, .few), (10, .few), (11, .many), (99, .many), (100, .other),
            (103, .few),
        ]
        for (number, form) in arabic { #expect(PluralForm.arabic(number) == form, "\(number)") }
        #expect(PluralForm.french(0) == .one && PluralForm.single(0) == .other && PluralForm.none(1) == .other)
    }
}
