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

    /// Most steps change little. So they name their parts by their places in one list of different values.
    private var json: JSON {
        var (values, places) = ([JSON](), [String: Int]())
        func place(_ value: JSON) -> JSON {
            let text = value.text
            if places[text] == nil {
                places[text] = values.count
                values.append(value)
            }
            return .count(places[text] ?? 0)
        }
        func texts(_ all: [String]) -> JSON { .array(all.map { .string($0) }) }
        func json(_ server: RunRecording.Server) -> JSON {
            let log = server.log.map {
                place(["index": .number($0.index), "term": .number($0.term), "words": .string($0.words)])
            }
            return [
                "name": .string(server.name), "role": .string(server.role), "term": .number(server.term),
                "vote": .text(server.vote),
                "commit": .number(server.commit), "snapshot": .number(server.snapshot), "log": .array(log),
            ]
        }
        var known: [RunRecording.Server: JSON] = [:]
        func json(_ step: RunRecording.Step) -> JSON {
            let state = step.state
            for server in state.servers where known[server] == nil { known[server] = place(json(server)) }
            let messages: [JSON] = state.messages.map {
                ["from": .count($0.from), "to": .count($0.to), "words": .string($0.words)]
            }
            let cuts: [JSON] = state.cuts.map { .array($0.map { .count($0) }) }
            return [
                "kind": .string(step.kind.rawValue), "time": .number(step.microseconds), "text": .string(step.sentence),
                "servers": .array(state.servers.compactMap { known[$0] }), "messages": .array(messages.map(place)),
                "cuts": place(.array(cuts)), "tuples": place(texts(state.tuples)), "takes": place(texts(state.takes)),
            ]
        }
        let all: [JSON] = runs.map { label, recording in
            [
                "label": .string(label), "omitted": .count(recording.omitted),
                "steps": .array(recording.steps.map { json($0) }),
            ]
        }
        return [
            "title": .string(title), "introduction": .string(introduction), "questions": texts(questions),
            "runs": .array(all),
            "values": .array(values),
        ]
    }
}
