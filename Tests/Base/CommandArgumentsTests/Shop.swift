import CommandArguments

/// A program that declares every kind of parameter.
struct Shop: ParsableCommand {
    static let configuration = CommandConfiguration(
        abstract: "Sell things.", version: "shop 1.0", subcommands: [Sell.self, Secret.self],
        groupedSubcommands: [CommandGroup(name: "Back room", subcommands: [Stock.self, RunTool.self])])

    /// The explanation of the error that the words cause, or nil if they run.
    static func outcome(_ words: [String]) -> Explanation? {
        do {
            var command = try parseAsRoot(words)
            try command.run()
            return nil
        } catch {
            return explain(error)
        }
    }
}

enum Size: String, CaseIterable, ExpressibleByArgument { case small, medium, large }

struct Till: ParsableArguments {
    @Option(name: [.customShort("t"), .customLong("till")], help: ArgumentHelp("The till.", valueName: "number"))
    var number = 1

    func validate() throws {
        guard number != 0 else { throw ValidationError("there is no till 0") }
    }
}

struct Sell: ParsableCommand {
    static let configuration = CommandConfiguration(abstract: "Sell one thing.", discussion: "  shop sell tea")

    @Argument(help: "The thing.") var thing: String
    @Argument(help: "Its size.") var size: Size?
    @OptionGroup(title: "Payment") var till: Till
    @Option(help: "A note for the receipt, which the customer takes home and may read there.") var noteURL: String?
    @Option(help: "The bag.") var bag = Size.small
    @Option(help: "Labels.") var label = ["new"]
    @Option(parsing: .unconditional, help: "A voucher.") var voucher: String?
    @Flag(inversion: .prefixedNo, help: "Wrap it.") var wrap: Bool?
    @Flag(help: "Print JSON.") var json = false
    @Flag(help: ArgumentHelp("Take nothing.", visibility: .hidden)) var free = false

    func run() {}
}

struct Secret: ParsableCommand {
    struct Jammed: Error {}

    static let configuration = CommandConfiguration(abstract: "Open the safe.", shouldDisplay: false)

    func run() throws { throw Jammed() }
}

struct Stock: ParsableCommand {
    static let configuration = CommandConfiguration(
        abstract: "Manage the stock.", subcommands: [List.self, Order.self], defaultSubcommand: List.self)

    struct List: ParsableCommand {
        static let configuration = CommandConfiguration(abstract: "List the stock.")

        @Flag(help: "Print JSON.") var json = false

        func run() {}
    }

    struct Order: ParsableCommand {
        static let configuration = CommandConfiguration(abstract: "Order things.")

        @Option(parsing: .upToNextOption, help: "The things.") var things: [String]
        @Option(help: "The price.") var price: Double

        func run() {}
    }
}

struct RunTool: ParsableCommand {
    static let configuration = CommandConfiguration(abstract: "Run a tool.")

    @Argument(help: "The room.") var room: String
    @Argument(parsing: .postTerminator, help: "The tool.") var tool: [String] = []

    func validate() throws {
        guard !tool.isEmpty else { throw ValidationError("name a tool after --") }
    }

    func run() {}
}

func words(_ line: String) -> [String] { line.split(separator: " ").map(String.init) }
