import CommandArguments
import Foundation
import Testing

@Suite struct MistakeTests {
    private func message(_ words: [String]) -> String? {
        guard case .wrongUsage(let text) = Shop.outcome(words) else { return nil }
        return text.split(separator: "\n").first.map(String.init)
    }

    @Test(
        "Each mistake is named",
        arguments: [
            ("sell", "Missing expected argument '<thing>'"),
            ("stock order --price 1", "Missing expected argument '--things <things> ...'"),
            ("stock order --price x", "The value 'x' is invalid for '--price <price>'"),
            ("sell tea -t", "Missing value for '-t <number>'"),
            ("sell tea --till --json", "Missing value for '--till <number>'"),
            ("sell --voucher -- tea", "Missing value for '--voucher <voucher>'"),
            ("sell tea -t x -t 1", "The value 'x' is invalid for '-t <number>'"),
            ("sell tea -t 99999999999999999999", "The value '99999999999999999999' is invalid for '-t <number>'"),
            (
                "sell tea huge",
                "The value 'huge' is invalid for '<size>'. Please provide one of 'small', 'medium' or 'large'."
            ),
            ("sell tea --json=no", "The option '--json' does not take any value, but 'no' was specified."),
            ("sell tea -t 0", "there is no till 0"),
            ("sell --jsno", "Unknown option '--jsno'. Did you mean '--json'?"),
            ("sell tea -json", "Unknown option '-json'. Did you mean '--json'?"),
            ("sell tea --vou x", "Unknown option '--vou'. Did you mean '--voucher'?"),
            ("sell tea --fre", "Unknown option '--fre'"),
            ("sell tea -x", "Unknown option '-x'"),
            ("sell tea small a b", "2 unexpected arguments: 'a', 'b'"),
            ("slel", "Unexpected argument 'slel'. Did you mean 'sell'?"),
            ("stock ordr", "Unexpected argument 'ordr'. Did you mean 'order'?"),
            ("order", "Unexpected argument 'order'. Did you mean 'shop stock order'?"),
            ("order --price 1", "Unexpected argument 'order'. Did you mean 'shop stock order'?"),
            ("order --help", "Unexpected argument 'order'. Did you mean 'shop stock order'?"),
            ("help order", "Unexpected argument 'order'. Did you mean 'shop stock order'?"),
            ("stock sell", "Unexpected argument 'sell'"),
            ("secrt", "Unexpected argument 'secrt'"),
            ("run-tool cellar ls", "name a tool after --"),
        ])
    func named(line: String, expected: String) { #expect(message(words(line)) == expected) }

    @Test("A mistake is followed by the parameter's help and the command's usage") func wholeText() {
        let expected = """
            Missing expected argument '<room>'
            Help:  <room>  The room.
            Usage: shop run-tool <room> -- [<tool> ...]
              See 'shop run-tool --help' for more information.
            """
        #expect(Shop.outcome(["run-tool"]) == .wrongUsage(expected))
    }

    @Test("Other errors are failures, and keep their own message") func failures() {
        struct Described: LocalizedError { var errorDescription: String? { "the safe is jammed" } }
        #expect(Shop.outcome(["secret"]) == .failure("Jammed()"))
        #expect(Shop.explain(Described()) == .failure("the safe is jammed"))
    }

    @Test("Huge command lines are refused quickly", .timeLimit(.minutes(1))) func huge() {
        #expect(message(["sell", "--" + String(repeating: "x", count: 130_000)])?.hasPrefix("Unknown option") == true)
        #expect(message(["sell"] + Array(repeating: "small", count: 50_002))?.hasPrefix("50000 unexpected") == true)
    }
}
