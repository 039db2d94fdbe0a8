import Simulation

/// A story about one rule of Raft, which the real core plays with the rule and without it.
package struct Lesson: Sendable {
    package let name: String
    package let summary: String
    /// The rule in a sentence.
    package let rule: String
    /// The name with which `starling simulate --without` leaves the rule out.
    package let mutation: String
    package let questions: [String]
    let script: @Sendable (SimulationOptions) -> Classroom

    /// The invariant that a lesson reports if its story cannot go on.
    static let stuck = "the lesson goes on"

    package static let all = [election, partition, figureEight, members, snapshot, take]

    package static func named(_ name: String) -> Lesson? { all.first { $0.name == name } }

    /// The result is always the same.
    package func play(withRule: Bool) -> RunRecording? {
        var options = SimulationOptions()
        if !withRule { for known in KnownMutation.named(mutation) ?? [] { known.apply(&options) } }
        return script(options).cluster.recording()
    }
}
