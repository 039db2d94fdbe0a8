import Testing
import YAMLNodes

@Suite struct YAMLNodeTests {
    private func refusal(_ text: String) -> YAMLError? {
        #expect(throws: YAMLError.self) { try YAMLNode.parse(text) }
    }

    @Test("Nodes keep their order and their lines") func structure() throws {
        let root = try #require(try YAMLNode.parse("# é😀\nz: 1\na:\n  - x\n  - {b: [c, d]}\n"))
        #expect(root.mapping?.map(\.key) == ["z", "a"] && root.mapping?.map(\.line) == [2, 3])
        #expect(root["a"]?.sequence?.map(\.line) == [4, 5])
        #expect(root["a"]?.sequence?.last?["b"]?.sequence?.map(\.scalar?.text) == ["c", "d"])
        #expect(root["missing"] == nil && root.scalar == nil && root.sequence == nil)
    }

    @Test("A text without a document has no root", arguments: ["", " \n\n", "# nothing\n"])
    func empty(text: String) throws { #expect(try YAMLNode.parse(text) == nil) }

    @Test("A scalar continues after a NUL") func nul() throws {
        #expect(try YAMLNode.parse(#""a\0b""#)?.scalar?.text == "a\0b")
    }

    @Test("An alias has the value of the latest anchor, and its own line") func aliases() throws {
        let root = try YAMLNode.parse("a: &x 1\nb: &x [2]\nc: *x\n")
        #expect(root?["c"]?.content == root?["b"]?.content && root?["c"]?.line == 3)
        #expect(try YAMLNode.parse("a: &x [&x 1]\nb: *x\n")?["b"]?.scalar?.text == "1")
    }

    @Test(
        "Documents that have no clear meaning are refused",
        arguments: [
            ("a: 1\nb: 2\n'a': 3\n", YAMLError.Problem.repeatedKey("a", firstLine: 1), 3),
            ("a: 1\n[b]: 2\n", .keyIsNotScalar, 2),
            ("a: &list [1]\n*list : 2\n", .keyIsNotScalar, 2),
            ("a: 1\nb: *c\n", .unknownAlias("c"), 2),
            ("&self [*self]", .unknownAlias("self"), 1),
            ("- &self 1\n- &self [*self]", .unknownAlias("self"), 2),
            ("a: 1\n---\nb: 2\n", .secondDocument, 2),
        ])
    func unclear(text: String, problem: YAMLError.Problem, line: Int) {
        let error = refusal(text)
        #expect(error?.problem == problem && error?.line == line)
    }

    @Test("A syntax error has its own line and that of its context") func syntax() throws {
        let error = try #require(refusal("a: 1\nb: \"open\n\n"))
        guard case .syntax(_, let context?) = error.problem else { throw error }
        #expect(error.line == 4 && context.line == 2 && context.text.contains("quoted scalar"))
    }

    @Test("A forbidden character is reported with its line, although libyaml gives none") func control() {
        let error = refusal("é: 1\nb: 2\nc: \u{1}\n")
        #expect(error?.line == 3 && error?.description.contains("control characters") == true)
    }

    @Test("Nesting is limited while reading", .timeLimit(.minutes(1))) func depth() throws {
        func nested(_ depth: Int, _ core: String = "") -> String {
            String(repeating: "[", count: depth) + core + String(repeating: "]", count: depth)
        }
        #expect(try YAMLNode.parse(nested(YAMLLimits.depth, "a")) != nil)
        #expect(refusal(nested(YAMLLimits.depth + 1))?.problem == .tooDeep)
        #expect(refusal(nested(200_000))?.problem == .tooDeep)
        #expect(try YAMLNode.parse("- &a \(nested(40))\n- \(nested(23, "*a"))") != nil)
        #expect(refusal("- &a \(nested(40))\n- \(nested(24, "*a"))")?.problem == .tooDeep)
    }

    @Test("Aliases count at their full size") func expansion() throws {
        func list(_ count: Int, _ item: String) -> String {
            "[" + Array(repeating: item, count: count).joined(separator: ", ") + "]"
        }
        // The root, the anchored list and 98 copies, each of 1,000 nodes, and some scalars.
        let copies = "- &a \(list(999, "x"))\n" + String(repeating: "- *a\n", count: 98)
        #expect(try YAMLNode.parse(copies + String(repeating: "- x\n", count: 999)) != nil)
        #expect(refusal(copies + String(repeating: "- x\n", count: 1000))?.problem == .tooManyNodes)
        let doubling = (1...80).map { "- &n\($0) \(list(2, "*n\($0 - 1)"))\n" }.joined()
        #expect(refusal("- &n0 x\n" + doubling)?.problem == .tooManyNodes)
        let long = String(repeating: "x", count: 100_000)
        #expect(refusal("- &a \(long)\n- \(list(50, "*a"))")?.problem == .tooMuchText)
        #expect(refusal("%TAG !t! \(long)\n---\n\(list(50, "!t!a b"))")?.problem == .tooMuchText)
    }

    @Test("Tag directives are limited before libyaml compares them") func directives() throws {
        func document(_ count: Int) -> String { (0..<count).map { "%TAG !t\($0)! x\n" }.joined() + "--- a\n" }
        #expect(try YAMLNode.parse(document(YAMLLimits.tagDirectives))?.scalar?.text == "a")
        #expect(refusal(document(YAMLLimits.tagDirectives + 1))?.problem == .tooManyDirectives)
    }

    @Test("Any mixture of YAML's signs is read or refused with a line") func mixtures() {
        let pieces = [
            "[", "]", "{", "}", ": ", "- ", "? ", ",", "\n", " ", "&a ", "*a", "!", "'", "\"", "|", "---", "a",
        ]
        var state: UInt64 = 1
        for _ in 0..<5000 {
            let text = (0..<8).map { _ in
                state = state &* 6_364_136_223_846_793_005 &+ 1
                return pieces[Int(state >> 33) % pieces.count]
            }.joined()
            do { _ = try YAMLNode.parse(text) } catch { #expect((1...10).contains(error.line), "\(text)") }
        }
    }
}
