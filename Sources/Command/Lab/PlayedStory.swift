import InputFiles
import Lab
import Simulation
import TupleJSON

/// A lesson or a student's script, with its runs.
struct PlayedStory {
    private let name: String
    private let summary: String
    private var lesson: Lesson?
    private let runs: [(label: String, recording: RunRecording)]

    init(_ lesson: Lesson) throws {
        (name, summary) = (lesson.name, lesson.summary)
        runs = try lesson.play()
        self.lesson = lesson
    }

    init(scriptAt path: String) throws(CLIError) {
        let name = path == InputFile.standardInput ? "standard input" : path
        let text = try checkingUsage { try InputFile.text(path, .settings) }
        let script: RunScript
        do {
            script = try ScriptParser.parse(text)
        } catch {
            let lines = error.all.map { InputError("\(name), line \($0.line)", $0.text).description }
            throw CLIError(.wrongUsage, lines.joined(separator: "\n"))
        }
        // Students hand the page in, so it must not show their folders.
        self.name = String(name.split(separator: "/").last ?? "")
        let rules = script.mutations.map(\.name).joined(separator: ", ")
        summary = rules.isEmpty ? "a run with every rule" : "a run in which nothing prevents \(rules)"
        let labels = [
            (script.mutations.count > 1 ? "Without the rules" : "Without the rule", false), ("With every rule", true),
        ]
        runs = labels.dropFirst(rules.isEmpty ? 1 : 0).map { ($0.0, script.play(keepsRules: $0.1, quotesLines: true)) }
    }

    private var title: String { "\(name): \(summary)" }
    private var introduction: String {
        lesson.map { "The rule: \($0.rule)" } ?? "It ends after its last line, or when a client is harmed."
    }

    var viewer: RunViewer {
        RunViewer(title: title, introduction: introduction, runs: runs, questions: lesson?.questions ?? [])
    }

    /// The run without its messages and changes of logs.
    private static func story(_ recording: RunRecording) -> [String] {
        var sentences = recording.steps.filter { [.story, .result, .violation, .harm].contains($0.kind) }.map(
            \.sentence)
        if recording.omitted > 0 {
            sentences.insert(
                "The beginning is left out: only the last \(RunRecording.maximumSteps) steps are kept.", at: 0)
        }
        guard recording.harm == nil else { return sentences }
        let unnoticed =
            "An invariant is broken, but no client has seen any harm yet. Only a read or a take can show it."
        return sentences + [recording.violation == nil ? "Every invariant has held." : unnoticed]
    }

    var text: String {
        func numbered(_ lines: [String]) -> String { zip(1..., lines).map { "  \($0). \($1)" }.joined(separator: "\n") }
        var parts = ["\(title)\n\(introduction)"] + runs.map { "\($0.label)\n" + numbered(Self.story($0.recording)) }
        if let lesson {
            parts.append("Questions\n" + numbered(lesson.questions))
            parts.append(
                "To see every message and log: starling lab \(name) --html \(name).html\n"
                    + "To change the story: starling lab \(name) --script > \(name).txt")
        }
        return parts.joined(separator: "\n\n")
    }

    var json: JSON {
        let all: [JSON] = runs.map { label, recording in
            [
                "label": .string(label), "story": .array(Self.story(recording).map { .string($0) }),
                "violation": .text(recording.violation), "harm": .text(recording.harm),
            ]
        }
        return [
            "name": .string(name), "summary": .string(summary), "rule": .text(lesson?.rule), "runs": .array(all),
            "questions": .array((lesson?.questions ?? []).map { .string($0) }),
        ]
    }
}
