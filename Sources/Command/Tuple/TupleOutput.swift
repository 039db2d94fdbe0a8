import TupleJSON
import TupleSpace

/// Prints the results of a request as text or JSON, one per line.
struct TupleOutput: Sendable {
    var json = false
    var line: @Sendable (String) -> Void = { Terminal.line($0) }
    /// Called with every tuple that is printed.
    var saw: @Sendable (StoredTuple) -> Void = { _ in }

    func show(_ tuples: [StoredTuple], more: Bool) {
        tuples.forEach(saw)
        guard json else {
            for stored in tuples { line("\(stored.id)  \(JSONText.json(stored.tuple).text)") }
            return
        }
        line((["tuples": .array(tuples.map(Self.json)), "more": .bool(more)] as JSON).text)
    }

    func show(_ stored: StoredTuple) {
        saw(stored)
        line(json ? Self.json(stored).text : JSONText.json(stored.tuple).text)
    }

    /// - Parameter tuple: the tuple that was written.
    func show(_ result: WriteResult, of tuple: Tuple) {
        saw(StoredTuple(id: result.id, tuple: tuple))
        guard json else { return line("id \(result.id), position \(result.position)") }
        line(
            ([
                "id": .string(result.id.description), "position": .string(result.position.description),
            ] as JSON).text)
    }

    private static func json(_ stored: StoredTuple) -> JSON {
        ["id": .string(stored.id.description), "tuple": JSONText.json(stored.tuple)]
    }
}
