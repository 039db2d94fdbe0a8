import Localization
import Testing

@Suite("Translated phrases")
struct PhraseTests {
    private static let german = Language(
        code: "de", name: "Deutsch", separator: ".", plural: PluralForm.single,
        texts: [
            "Reply": [.other: "Antworten"], "{1} posts": [.one: "Ein Beitrag", .other: "{1} Beiträge"],
            "{1} likes {2}": [.other: "{2} gefällt {1}"], "a user": [.other: "ein Konto"],
        ])

    @Test("a phrase is translated, and falls back to English if it has no translation")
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

    @Test("plural forms follow Unicode's rules for each language")
    func plurals() {
        let arabic: [(Int, PluralForm)] = [
            (0, .zero), (1, .one), (2, .two), (3, .few), (10, .few), (11, .many), (99, .many), (100, .other),
            (103, .few),
        ]
        for (number, form) in arabic { #expect(PluralForm.arabic(number) == form, "\(number)") }
        #expect(PluralForm.french(0) == .one && PluralForm.single(0) == .other && PluralForm.none(1) == .other)
    }
}
