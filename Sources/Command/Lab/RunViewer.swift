import Foundation
import HTTPServer
import Simulation
import TupleJSON

/// One HTML file that steps through recorded runs. It needs no other file, and no network.
struct RunViewer {
    var title: String
    var introduction: String
    /// Each run with the label of its button.
    var runs: [(label: String, recording: RunRecording)]
    var questions: [String] = []

    func write(to path: String) throws(CLIError) {
        func text(_ name: String) -> String { String(decoding: Resource.bytes(name), as: UTF8.self) }
        // The data is a script's text, which `</script>` would end.
        let parts = [
            "style": text("viewer.css"), "script": text("viewer.js"), "data": json.text.replacing("<", with: "\\u003c"),
        ]
        let page = text("viewer.html").replacing(#/\/\* (style|script|data) \*\//#) { parts[String($0.1)] ?? "" }
        do {
            try Data(page.utf8).write(to: URL(fileURLWithPath: path), options: .atomic)
        } catch {
            throw CLIError(.failed, "cannot write \(path): \(error.localizedDescription)")
        }
    }

    private var json: JSON {
        var table = RecordingJSON()
        let all: [JSON] = runs.map { label, recording in
            [
                "label": .string(label), "omitted": .count(recording.omitted), "opening": .count(recording.opening),
                "steps": .array(recording.steps.map { table.json($0) }),
            ]
        }
        return [
            "title": .string(title), "introduction": .string(introduction),
            "questions": .array(questions.map { .string($0) }), "runs": .array(all), "values": .array(table.values),
        ]
    }
}
