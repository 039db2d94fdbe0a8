import Testing

@testable import TupleSpace

@Suite("Names that are the same")
struct FoldingTests {
    @Test(
        "Case and Unicode normalization make no difference",
        arguments: [
            ["board", "Board", "BOARD"], ["vorst\u{E4}nde", "Vorsta\u{308}nde", "VORST\u{C4}NDE"],
            ["\u{3BF}\u{3B4}\u{3CC}\u{3C2}", "\u{39F}\u{394}\u{38C}\u{3A3}"], ["\u{1E9E}", "\u{DF}"],
        ])
    func same(names: [String]) {
        for name in names { #expect(CaseFolding.fold(name) == CaseFolding.fold(names[0])) }
        #expect(Set(names.map { Array(CaseFolding.fold($0).utf8) }).count == 1, "by their bytes, too")
    }

    @Test(
        "Names that mean something else stay apart", arguments: [("board", "boards"), ("a", "\u{E4}"), ("1", "\u{B9}")])
    func different(names: (String, String)) { #expect(CaseFolding.fold(names.0) != CaseFolding.fold(names.1)) }

    @Test("A policy can ask for a right to a name in whatever capitals")
    func policy() {
        var test = TestMachine(level: FeatureLevels.shares)
        let closed = Condition.absent(space: "rights", [.value("private"), .folded(0)])
        test.setPolicy(Policy(read: Rule([[closed, .user("ann")]])))
        test.write("private", "board", in: "rights")
        for name in ["board", "Board", "BOARD", "boards"] { test.write(.string(name)) }
        let all = Query.count(space: "s", template: Template(.any))
        // Nobody in particular is judged by the topic, too.
        #expect(test.machine.answer(all, as: .user("bob")) == .count(1))
        #expect(test.machine.answer(all, as: .anonymous) == .count(1))
        #expect(test.machine.answer(all, as: .user("ann")) == .count(4))
    }

    @Test("Programs of lower feature levels get no such policy")
    func level() {
        let policy = Policy(read: Rule([[.exists(space: "rights", [.folded(0)])]]))
        let command = bytes {
            CommandHeader(session: SessionID(1), sequence: 1).encode(into: &$0)
            Operation.setPolicy(space: "s", policy).encode(into: &$0)
        }
        #expect(command.withUnsafeBytes { FeatureLevels.needed(byCommand: $0) } == FeatureLevels.shares)
    }
}
