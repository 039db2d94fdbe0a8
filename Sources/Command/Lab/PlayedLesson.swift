import Lab
import Simulation
import TupleJSON

/// A lesson with both of its runs.
struct PlayedLesson {
    let lesson: Lesson
    let runs: [(label: String, recording: RunRecording)]

    init(_ lesson: Lesson) {
        self.lesson = lesson
        runs = [("With the rule", true), ("Without the rule", false)].compactMap { label, hasRule in
            lesson.play(withRule: hasRule).map { (label, $0) }
        }
    }

    var viewer: RunViewer {
        RunViewer(
            title: "\(lesson.name): \(lesson.summary)", introduction: "The rule: \(lesson.rule)", runs: runs,
            questions: lesson.questions)
    }

    /// The lesson's own sentences, and the end.
    private static func story(_ recording: RunRecording) -> [String] {
        recording.steps.filter { [.story, .violation].contains($0.kind) }.map(\.sentence)
            + (recording.violation == nil ? ["Every invariant has held."] : [])
    }

    var text: String {
        func numbered(_ lines: [String]) -> String { zip(1..., lines).map { "  \($0). \($1)" }.joined(separator: "\n") }
        let parts =
            ["\(lesson.name): \(lesson.summary)\nThe rule: \(lesson.rule)"]
            + runs.map { "\($0.label)\n" + numbered(Self.story($0.recording)) }
            + [
                "Questions\n" + numbered(lesson.questions),
                "To see every message and log: starling lab \(lesson.name) --html \(lesson.name).html",
            ]
        return parts.joined(separator: "\n\n")
    }

    var json: JSON {
        let all: [JSON] = runs.map { label, recording in
            [
                "label": .string(label), "story": .array(Self.story(recording).map { .string($0) }),
                "violation": .text(recording.violation),
            ]
        }
        return [
            "name": .string(lesson.name), "summary": .string(lesson.summary), "rule": .string(lesson.rule),
            "runs": .array(all),
            "questions": .array(lesson.questions.map { .string($0) }),
        ]
    }
}
