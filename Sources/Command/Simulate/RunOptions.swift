import CommandArguments
import Simulation

/// The properties of a simulated run. The seed chooses those that are not given. The output contains these options to replay a shrunken run.
struct RunOptions: ParsableArguments {
    @Option(help: ArgumentHelp("Kinds of faults that may happen, separated by commas, or none.", valueName: "names"))
    var faults: String?
    @Option(help: ArgumentHelp("The kinds of faults that happen in every run.", valueName: "names"))
    var certain: String?
    @Option(help: ArgumentHelp("Longest time between two faults.", valueName: "ms"))
    var calmMilliseconds: UInt64?
    @Flag(inversion: .prefixedNo, help: "Whether leaders answer reads under a lease.")
    var leaseReads: Bool?
    @Option(
        help: ArgumentHelp(
            "Defences to switch off, separated by commas, as --mutations names them.", valueName: "names"))
    var without: String?
    @Option(help: ArgumentHelp("Inject only the faults with these numbers, or none.", valueName: "numbers"))
    var only: String?
    @Option(help: ArgumentHelp("1 to 7.", valueName: "count"))
    var servers: Int?
    @Option(help: ArgumentHelp("Machines for new members.", valueName: "count"))
    var spares: Int?
    @Option(help: ArgumentHelp("Clients.", valueName: "count"))
    var clients: Int?
    @Option(help: ArgumentHelp("The maximum number of operations of each client.", valueName: "count"))
    var operations: Int?
    @Option(help: ArgumentHelp("Virtual time with faults. Default: 4000.", valueName: "ms"))
    var milliseconds: UInt64?
    @Option(help: ArgumentHelp("Virtual time in which it must recover. Default: 60000.", valueName: "ms"))
    var healingMilliseconds: UInt64?
    @Option(help: ArgumentHelp("How long every link takes in one direction.", valueName: "ms"))
    var linkMilliseconds: Double?
    @Flag(help: "Clients only write, take and read: no leases, ids, take-all and transactions.")
    var plain = false
    @Flag(help: "Few operations, checked by Wing & Gong too.")
    var small = false

    func validate() throws {
        for (option, value) in [("--faults", faults), ("--certain", certain)] {
            guard let value, Faults(arguments: value) == nil else { continue }
            let names = Faults.names.map { Faults.argument($0.name) }.joined(separator: ", ")
            throw ValidationError("\(option) \(value): the names are \(names), or none")
        }
        if let without, KnownMutation.named(without) == nil {
            let names = KnownMutation.all.map(\.name).joined(separator: ", ")
            throw ValidationError("--without \(without): the names are \(names)")
        }
        if let calmMilliseconds, !(20...1_000_000).contains(calmMilliseconds) {
            throw ValidationError("--calm-milliseconds must be 20 to 1000000, not \(calmMilliseconds)")
        }
        if let only, RunOptions.numbers(only) == nil {
            throw ValidationError("--only must be numbers separated by commas, or none, not \(only)")
        }
        let bounds: [(name: String, value: Int?, range: ClosedRange<Int>)] = [
            ("--servers", servers, 1...7), ("--spares", spares, 0...9), ("--clients", clients, 0...100),
            ("--operations", operations, 0...1_000_000),
        ]
        for bound in bounds {
            if let value = bound.value, !bound.range.contains(value) {
                throw ValidationError(
                    "\(bound.name) must be \(bound.range.lowerBound) to \(bound.range.upperBound), not \(value)")
            }
        }
        if let milliseconds, milliseconds > 10_000_000 {
            throw ValidationError("--milliseconds must be at most 10000000")
        }
        if let healingMilliseconds, healingMilliseconds > 10_000_000 {
            throw ValidationError("--healing-milliseconds must be at most 10000000")
        }
        if let linkMilliseconds, !(0...10_000).contains(linkMilliseconds) {
            throw ValidationError("--link-milliseconds must be 0 to 10000, not \(linkMilliseconds)")
        }
    }

    var simulation: SimulationOptions {
        var options = SimulationOptions()
        if let faults, let allowed = Faults(arguments: faults) { options.allowedFaults = allowed }
        if let certain, let faults = Faults(arguments: certain) { options.certainFaults = faults }
        if let without, let missing = KnownMutation.named(without) {
            for mutation in missing { mutation.apply(&options) }
        }
        options.calmMilliseconds = calmMilliseconds
        options.leaseReads = leaseReads
        options.onlyFaults = only.flatMap(RunOptions.numbers)
        options.servers = servers
        options.spares = spares
        options.clients = clients
        options.operations = operations
        options.linkMilliseconds = linkMilliseconds
        options.usesPlainOperations = plain
        options.isSmallHistory = small
        if let milliseconds { options.faultMilliseconds = milliseconds }
        if let healingMilliseconds { options.healingMilliseconds = healingMilliseconds }
        return options
    }

    private static func numbers(_ text: String) -> Set<Int>? {
        if text == "none" { return [] }
        var numbers: Set<Int> = []
        for word in text.split(separator: ",", omittingEmptySubsequences: false) {
            guard let number = Int(word), number >= 0 else { return nil }
            numbers.insert(number)
        }
        return numbers
    }
}
