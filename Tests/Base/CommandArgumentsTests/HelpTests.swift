import CommandArguments
import Foundation
import Testing

@Suite struct HelpTests {
    @Test("The help of a command lists its visible parameters") func command() {
        let expected = """
            OVERVIEW: Sell one thing.

              shop sell tea

            USAGE: shop sell <thing> [<size>] [--till <number>] [--note-url <note-url>] [--bag <bag>] \
            [--label <label> ...] [--voucher <voucher>] [--wrap/--no-wrap] [--json]

            ARGUMENTS:
              <thing>                 The thing.
              <size>                  Its size. (values: small, medium, large)

            PAYMENT:
              -t, --till <number>     The till. (default: 1)

            OPTIONS:
              --note-url <note-url>   A note for the receipt, which the customer takes home
                                      and may read there.
              --bag <bag>             The bag. (values: small, medium, large; default:
                                      small)
              --label <label>         Labels. (default: new)
              --voucher <voucher>     A voucher.
              --wrap/--no-wrap        Wrap it.
              --json                  Print JSON.
              --version               Show the version.
              -h, --help              Show help information.

            """
        #expect(Shop.helpMessage(for: Sell.self, columns: 80) == expected)
    }

    @Test("The help of a group lists its visible subcommands") func group() {
        let expected = """
            SUBCOMMANDS:
              sell                    Sell one thing.

            BACK ROOM SUBCOMMANDS:
              stock                   Manage the stock.
              run-tool                Run a tool.

              See 'shop help <subcommand>' for detailed help.
            """
        #expect(Shop.helpMessage(for: Shop.self, columns: 80).hasSuffix(expected))
        #expect(Shop.helpMessage(for: Stock.self, columns: 80).contains("  list (default)  "))
    }

    @Test("Help is given wherever it is asked for, even among mistakes") func asking() {
        let lines: [(String, any ParsableCommand.Type)] = [
            ("", Shop.self), ("help", Shop.self), ("--version --help", Shop.self), ("sell -h", Sell.self),
            ("sell -help", Sell.self), ("sell --nonsense -t --help a b c", Sell.self), ("help sell", Sell.self),
            ("stock --help", Stock.self), ("stock --json -h", Stock.List.self), ("help stock what", Stock.self),
        ]
        for (line, command) in lines {
            #expect(Shop.outcome(words(line)) == .answer(Shop.helpMessage(for: command)), "\(line)")
        }
        #expect(Shop.outcome(words("stock order --version")) == .answer("shop 1.0"))
    }

    @Test("No width loses a word", arguments: [Int.min, 0, 27, 41, 60, Int.max]) func widths(columns: Int) {
        let text = Shop.helpMessage(for: Sell.self, columns: columns)
        let wide = Shop.helpMessage(for: Sell.self, columns: 1000)
        #expect(text.split(whereSeparator: \.isWhitespace) == wide.split(whereSeparator: \.isWhitespace))
        #expect(text.split(separator: "\n").allSatisfy { $0.hasPrefix("USAGE") || $0.count <= max(columns, 40) })
    }

    @Test("A root without a name leaves no gaps") func namelessRoot() {
        struct Prompt: ParsableCommand {
            static let configuration = CommandConfiguration(
                commandName: "", abstract: "Ask.", subcommands: [Stock.self])
        }
        let text = Prompt.helpMessage(for: Stock.self)
        #expect(text.contains("USAGE: stock <subcommand>") && text.contains("See 'help stock <subcommand>'"))
        #expect(!text.contains("--version"))
    }

    @Test("The dump describes every command and parameter, including hidden ones") func dump() throws {
        struct Entry: Decodable {
            var kind, valueName: String
            var isOptional, isRepeating, shouldDisplay: Bool
            var names: [[String: String]]?
            var defaultValue: String?
            var allValues: [String]?
        }
        struct Command: Decodable {
            var commandName: String
            var superCommands: [String]
            var arguments: [Entry]
            var subcommands: [Command]
        }
        guard case .answer(let json) = Shop.outcome(["--experimental-dump-help"]) else { throw Secret.Jammed() }
        let root = try #require(try JSONDecoder().decode([String: Command].self, from: Data(json.utf8))["command"])
        #expect(root.subcommands.map(\.commandName) == ["sell", "secret", "stock", "run-tool", "help"])
        #expect(root.subcommands[2].subcommands[0].superCommands == ["shop", "stock"])
        let entries = Dictionary(uniqueKeysWithValues: root.subcommands[0].arguments.map { ($0.valueName, $0) })
        #expect(entries["thing"]?.kind == "positional" && entries["thing"]?.isOptional == false)
        #expect(entries["number"]?.names == [["kind": "short", "name": "t"], ["kind": "long", "name": "till"]])
        #expect(entries["bag"]?.defaultValue == "small" && entries["bag"]?.allValues == ["small", "medium", "large"])
        #expect(entries["label"]?.isRepeating == true && entries["no-wrap"]?.kind == "flag")
        #expect(entries["free"]?.shouldDisplay == false)
    }
}
