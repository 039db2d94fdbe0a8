import CommandArguments
import Testing

@Suite struct ParsingTests {
    private func sale(_ words: [String]) throws -> Sell {
        try #require(try Shop.parseAsRoot(["sell"] + words) as? Sell)
    }

    @Test("Parameters that are left out have their defaults") func defaults() throws {
        let sale = try sale(["tea"])
        #expect(sale.thing == "tea" && sale.size == nil && sale.till.number == 1 && sale.noteURL == nil)
        #expect(sale.bag == .small && sale.label == ["new"] && sale.wrap == nil && !sale.json)
    }

    @Test(
        "Options may come before, between and after arguments",
        arguments: ["--json -t 3 tea large", "tea --till=3 --json large", "tea large -t=3 --json --json"])
    func order(line: String) throws {
        let sale = try sale(words(line))
        #expect(sale.thing == "tea" && sale.size == .large && sale.till.number == 3 && sale.json)
    }

    @Test("The last value wins, and arrays collect all values") func repeating() throws {
        let sale = try sale(words("tea --bag large --label a --bag medium --label=b --wrap --no-wrap"))
        #expect(sale.bag == .medium && sale.label == ["a", "b"] && sale.wrap == false)
        #expect(try self.sale(words("tea --no-wrap --wrap")).wrap == true)
    }

    @Test("An attached value is taken as it is", arguments: ["", "a=b", "--help", "--", "\u{301}x", " ü\t😀"])
    func attached(value: String) throws {
        let sale = try sale(["--note-url=" + value, "tea"])
        #expect(sale.noteURL == value && sale.thing == "tea")
    }

    @Test("An empty word, a lone dash and negative numbers are values", arguments: ["", "-", "-5", "-0.5"])
    func values(word: String) throws {
        let sale = try sale([word, "--note-url", word])
        #expect(sale.thing == word && sale.noteURL == word)
    }

    @Test("An unconditional option takes a word that looks like an option", arguments: ["-hX=1", "--json", "-x"])
    func unconditional(word: String) throws {
        let sale = try sale(["--voucher", word, "tea"])
        #expect(sale.voucher == word && sale.thing == "tea" && !sale.json)
    }

    @Test("No word after -- is an option") func terminator() throws {
        #expect(try sale(words("-- --help")).thing == "--help")
        let run = try #require(try Shop.parseAsRoot(words("run-tool cellar -- ls -h -- --version")) as? RunTool)
        #expect(run.room == "cellar" && run.tool == words("ls -h -- --version"))
    }

    @Test("A list option takes the words before the next option") func list() throws {
        let order = try Stock.Order.parse(words("--things a b --price 1e1 --things=c d"))
        #expect(order.things == ["a", "b", "c", "d"] && order.price == 10)
    }

    @Test("The default subcommand runs if no other is named") func defaultSubcommand() throws {
        #expect(try (Shop.parseAsRoot(["stock"]) as? Stock.List)?.json == false)
        #expect(try (Shop.parseAsRoot(words("stock --json")) as? Stock.List)?.json == true)
    }

    @Test("Commands are values: neither an assignment nor another parse changes a copy") func copies() throws {
        let first = try sale(words("tea -t 2 --free"))
        var copy = first
        (copy.thing, copy.till.number, copy.free) = ("milk", 5, false)
        _ = try sale(words("rice -t 7"))
        #expect(first.thing == "tea" && first.till.number == 2 && first.free)
        #expect(copy.thing == "milk" && copy.till.number == 5 && !copy.free)
    }

    @Test("Every short line of odd words runs, is answered, or is refused as wrong usage") func oddLines() {
        let odd = ["", "-", "--", "-=", "--=", "-\u{301}", "-t", "--voucher", "--things", "--wrap=", "help", "tea"]
        for start in [[], ["sell"], ["stock", "order"], ["run-tool"], ["--complete", "sell"]] {
            for line in odd.flatMap({ first in odd.map { start + [first, $0] } }) {
                if case .failure(let text) = Shop.outcome(line) { Issue.record("\(line): \(text)") }
            }
        }
    }
}
