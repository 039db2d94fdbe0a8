import ByteCoding
import Testing

@testable import TupleSpace

@Suite("The automaton that counts its steps")
struct RegexAutomatonTests {
    private static let pieces = #"""
        a a b A é 😀 1 _ . ^ $ \b \B ( ) (?: ) | * + ? {2} {0,2} {1,} {0} {01} [ ] [^ - [a-é] [^a] [Ab] [\]|(] [é-ÿ😀] \d \W \s \S \n \- (a|b) (|a) (^|b) (a*)
        """#.split(separator: " ").map(String.init)
    private static let characters = ["a", "a", "b", "A", "é", "ÿ", "😀", "1", " ", "\n", "\u{B}", "-", "_", "{01}"]

    private func search(_ pattern: String, in texts: [String], work: Int = .max) -> (results: [Bool?], work: Int) {
        Array(pattern.utf8).withUnsafeBytes { pattern in
            var (matcher, allowance) = (RegexMatcher(pattern), WorkAllowance(work: work, misses: .max))
            let results = texts.map { Array($0.utf8).withUnsafeBytes { matcher.matches($0, &allowance) } }
            return (results, allowance.used)
        }
    }

    private func text(_ count: Int, of parts: [String], _ random: inout SplitMix) -> String {
        (0..<count).map { _ in parts[random.below(parts.count)] }.joined()
    }

    @Test("It finds what RE2 finds", arguments: 0..<4 as Range<UInt64>)
    func agreement(seed: UInt64) {
        var (random, matches) = (SplitMix(seed: seed), 0)
        for _ in 0..<3_000 {
            let pattern = text(random.below(8), of: Self.pieces, &random)
            guard RegexDialect.problem(in: pattern) == nil else { continue }
            let texts = (0..<12).map { _ in text(random.below(6), of: Self.characters, &random) }
            let expected = texts.map { RegexEngine.matches(pattern, $0) }
            #expect(search(pattern, in: texts).results == expected, "\(pattern) in \(texts)")
            #expect(texts.flatMap { search(pattern, in: [$0]).results } == expected, "\(pattern) in each of \(texts)")
            matches += expected.count { $0 }
        }
        #expect(matches > 2_000)
    }

    @Test("A match survives a full table of states, and a search ends with its allowance")
    func manyStates() {
        var random = SplitMix(seed: 1)
        let noise = "x" + text(70_000, of: ["a", "b"], &random)
        let texts = ["a", "b"].map { noise + $0 + String(repeating: "b", count: 20) + "c" }
        #expect(search("x.*a[ab]{20}c", in: texts).results == [true, false])
        let cut = search("x.*a[ab]{20}c", in: [texts[0]], work: 1_000_000)
        #expect(cut.results == [nil] && cut.work < 1_010_000)
    }

    @Test("It finds both cases of a letter where Debian 12's RE2 loses one")
    func cases() { #expect(search("a|[Aa]", in: ["A", "a", "b"]).results == [true, true, false]) }

    @Test("A waiter needs no automaton for a text that lacks the plain characters of each alternative")
    func alternatives() {
        let found = ["draft-18", "draft-17"].map { search("report-17|draft-17", in: [$0]) }
        #expect(found.flatMap(\.results) == [false, true] && found[0].work < 500)
    }

    @Test("Nested repetitions do not multiply the program")
    func nesting() {
        let found = search(String(repeating: "(", count: 16) + "a" + String(repeating: ")+", count: 16), in: ["aa"])
        #expect(found.results == [true] && found.work < 10_000)
    }

    @Test("Its prices never change, because the results of stored entries depend on them")
    func prices() {
        let texts = ["uploads/2027/01/minutes.pdf", "Grüße aus Köln", "", "error: no timeout"]
        let patterns = [#"^uploads/\d{4}/.*\.pdf$"#, #"\.(pdf|jpe?g)$"#, "error.{0,40}timeout", #"\b[ä-ü]\w"#]
        #expect(patterns.map { search($0, in: texts).work } == [14856, 5798, 14895, 7530])
    }
}
