import Simulation

/// The rules that a script can switch off, beginning with those that suit a class.
package enum RuleList {
    private static let forClasses: [(name: String, summary: String)] = [
        ("voteTwice", "a server votes for several candidates in one term"),
        ("voteNotSaved", "a crash makes a server forget its vote"),
        ("logComparedByLengthFirst", "voters prefer a longer log to one with a later term"),
        ("commitWithoutMajority", "a leader commits with one copy too few"),
        ("countOlderTermCommit", "a leader commits an entry of an earlier term by counting its copies"),
        ("ackBeforeDurable", "a follower acknowledges an entry before its disk has it"),
        ("readsWithoutBarrier", "a server answers reads without checking that it is up to date"),
        ("oneStepChanges", "several voters change without a joint configuration"),
        ("forgetsSequenceNumbers", "a command that a server sends again counts as a new one"),
    ]

    private static let others = KnownMutation.all.filter { rule in !forClasses.contains { $0.name == rule.name } }

    /// Scripts read the layer as a rule's summary.
    package static var all: [(name: String, summary: String)] {
        let first = forClasses.flatMap { rule in KnownMutation.all.filter { $0.name == rule.name } }
        return (first + others).map { ($0.name, $0.layer.rawValue) }
    }

    package static var text: String {
        let width = forClasses.map(\.name.count).max() ?? 0
        var lines = ["These rules suit a class. Each is named after the fault that it prevents:"]
        lines += forClasses.map { "  \($0.name)\(String(repeating: " ", count: width - $0.name.count))  \($0.summary)" }
        lines += ["", "Many of the others guard features that scripts do not use, such as queues:"]
        for layer in KnownMutation.Layer.allCases {
            let names = others.filter { $0.layer == layer }.map(\.name).joined(separator: ", ")
            lines += Narration.wrap(names, first: "  \(layer.rawValue): ", then: "    ")
        }
        return lines.joined(separator: "\n")
    }
}
