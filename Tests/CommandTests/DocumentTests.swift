import Foundation
import Repository
import Testing

/// Checks that the tests which documents name exist.
@Suite("Documents")
struct DocumentTests {
    private static let root = Repository.url("")

    @Test("Each scenario that has bitten real systems has a test of its name")
    func scenarios() throws {
        let page = try String(contentsOf: Self.root.appending(path: "docs/correctness.md"), encoding: .utf8)
        let list = try #require(page.components(separatedBy: "## Scenarios").last)
        var tested: Set<String> = []
        for title in try Self.titles(#/@Test\(\s*"([^"]+)"/#) {
            for named in title.matches(of: /[Ss]cenarios? ([0-9]+)(?: and ([0-9]+))?/) {
                tested.insert(String(named.output.1))
                if let second = named.output.2 { tested.insert(String(second)) }
            }
        }
        let listed = Set(list.matches(of: #/\n([0-9]+)\. /#).map { String($0.output.1) })
        #expect(listed.count == 35 && listed == tested)
    }

    /// The pattern's first capture group, for each match in all tests.
    private static func titles(_ pattern: Regex<(Substring, Substring)>) throws -> [String] {
        let tests = root.appending(path: "Tests")
        var found: [String] = []
        for case let file as URL in FileManager.default.enumerator(at: tests, includingPropertiesForKeys: nil)
            ?? .init()
        where file.pathExtension == "swift" {
            found += try String(contentsOf: file, encoding: .utf8).matches(of: pattern).map { String($0.output.1) }
        }
        return found
    }

    // MARK: - The threat model

    /// How many items of levels 1 and 2 each section of OWASP's ASVS 5.0 has; they come first there.
    private static let itemsOfStandard = """
        1.1:2 1.2:9 1.3:11 1.4:3 1.5:2 2.1:3 2.2:3 2.3:4 2.4:1 3.2:2 3.3:4 3.4:6 3.5:5 3.7:2 4.1:3 4.2:1 4.3:2 4.4:4 \
        5.1:1 5.2:3 5.3:2 5.4:3 6.1:3 6.2:12 6.3:4 6.4:4 6.5:5 6.6:3 6.8:4 7.1:3 7.2:4 7.3:2 7.4:5 7.5:2 7.6:2 8.1:2 \
        8.2:3 8.3:1 8.4:1 9.1:3 9.2:4 10.1:2 10.2:2 10.3:4 10.4:11 10.5:5 10.6:2 10.7:3 11.1:2 11.2:3 11.3:3 11.4:4 \
        11.5:1 11.6:1 12.1:3 12.2:2 12.3:4 13.1:1 13.2:5 13.3:2 13.4:5 14.1:2 14.2:4 14.3:3 15.1:3 15.2:3 15.3:7 16.1:1 \
        16.2:5 16.3:4 16.4:3 16.5:3 17.1:1 17.2:4 17.3:2
        """.split(separator: " ").flatMap { section in
            let halves = section.split(separator: ":")
            return (1...(Int(halves[1]) ?? 0)).map { "\(halves[0]).\($0)" }
        }

    /// An entry of `docs/threat-model/asvs.json`, about items of the standard or an attack that it does not cover.
    private struct Answer: Decodable {
        var items: [String]
        var answer: String
        var topic: String
        var how: String
        /// Titles of suites, and paths of tests that have no suite with a title.
        var tests: [String]
    }

    @Test("The threat model has each item of the standard once, counts them, and names tests that there are")
    func threatModel() throws {
        let file = try Data(contentsOf: Self.root.appending(path: "docs/threat-model/asvs.json"))
        let answers = try JSONDecoder().decode([Answer].self, from: file)
        #expect(answers.flatMap(\.items).sorted() == Self.itemsOfStandard.sorted())

        func count(_ answer: String) -> Int {
            answers.filter { $0.answer == answer }.reduce(0) { $0 + $1.items.count }
        }
        let (met, partly, not, notHere) = (count("yes"), count("partly"), count("no"), count("not here"))
        let total = met + partly + not + notHere
        #expect(total == Self.itemsOfStandard.count, "an answer is yes, partly, no or not here")
        let sentences = "Of \(total) items, \(met) are met, \(partly) partly and \(not) not. The other \(notHere) "
        let page = try String(contentsOf: Self.root.appending(path: "docs/threat-model.md"), encoding: .utf8)
        #expect(page.contains(sentences), "\(sentences)")

        let suites = Set(try Self.titles(#/@Suite\(\s*"([^"]+)"/#))
        for test in answers.flatMap(\.tests) {
            let path = Self.root.appending(path: test).path(percentEncoded: false)
            let isPath = test.hasPrefix("Tests/") || test.hasPrefix("script/")
            let isThere = isPath ? FileManager.default.fileExists(atPath: path) : suites.contains(test)
            #expect(isThere, "\(test)")
        }
    }
}
