import CommandArguments
import Testing

@Suite("A table of options")
struct OptionTableTests {
    private struct Tea: ParsableArguments {
        @OptionTable([
            (1, "sort", .option, "The sort."), (2, "with", .repeatedOption, "An addition."),
            (3, "no-cup", .flag("no"), "Use a glass."),
        ])
        var table: [Int: [String]]
    }

    @Test("gives each key the last value, all values, or the value of its flag")
    func values() throws {
        let words = ["--sort=green", "--with", "milk", "--no-cup", "--sort", "black", "--with", "honey"]
        #expect(try Tea.parse(words).table == [1: ["black"], 2: ["milk", "honey"], 3: ["no"]])
        #expect(try Tea.parse([]).table == [1: [], 2: [], 3: []])
    }
}
