import CommandArguments
import Testing

@Suite struct CompletionTests {
    @Test(
        "The last word is completed according to the words before it",
        arguments: [
            ("", "sell stock run-tool help"),
            ("s", "sell stock"),
            ("stock ", "list order"),
            ("help stock o", "order"),
            ("stock --j", "--json"),
            ("sell ", ""),
            ("sell -t 1 tea ", "small medium large"),
            ("sell tea --bag l", "large"),
            ("sell tea --bag=m", "--bag=medium"),
            ("sell tea --note-url ", ""),
            ("sell --nonsense --no", "--note-url --no-wrap"),
            ("sell --f", ""),
            ("run-tool cellar -- -", ""),
        ])
    func offers(line: String, expected: String) {
        let typed = line.split(separator: " ", omittingEmptySubsequences: false).map(String.init)
        guard case .answer(let text) = Shop.outcome(["--complete"] + typed) else {
            Issue.record("no answer")
            return
        }
        #expect(text.split(separator: "\n").map { String($0.prefix { $0 != "\t" }) } == words(expected))
    }

    @Test("Offers have descriptions") func descriptions() {
        #expect(Shop.outcome(["--complete", "se"]) == .answer("sell\tSell one thing."))
    }

    @Test("Each script asks the program", arguments: CompletionShell.allCases) func scripts(shell: CompletionShell) {
        let script = Shop.completionScript(for: shell)
        #expect(script.contains("_shop") && script.contains(" --complete "))
    }
}
