import Simulation

/// A story about one rule of Raft, which the real core plays with the rule and without it.
package struct Lesson: Sendable {
    package let name: String
    package let summary: String
    /// The rule in a sentence.
    package let rule: String
    package let questions: [String]
    /// The text of a `RunScript`. Both runs use it, so each `say` before the harm must be true in both.
    package let script: String
    /// Another course of the story, which is played with the rule.
    var alternative: (label: String, script: String)?

    package static let all = [election, splitVote, partition, figureEight, members, snapshot, take]

    package static func named(_ name: String) -> Lesson? { all.first { $0.name == name } }

    /// The result is always the same.
    package func play() throws(ScriptMistakes) -> [(label: String, recording: RunRecording)] {
        let story = try ScriptParser.parse(script)
        let runs = [
            ("With the rule", story.play(keepsRules: true)), ("Without the rule", story.play(keepsRules: false)),
        ]
        guard let alternative else { return runs }
        return runs + [(alternative.label, try ScriptParser.parse(alternative.script).play(keepsRules: true))]
    }
}
