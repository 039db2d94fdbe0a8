import CommandArguments
import StarlingClient
import TupleJSON
import TupleSpace

struct WatchRequest: TupleRequest {
    static let name = "watch"
    static let abstract = "Print events of tuples live, a line each, until Ctrl-C."
    static let examples = [
        TupleExample("jobs", ""),
        TupleExample("blog", #"["alice",null,null]"#),
        TupleExample("blog", "--after 1234.0", "continue after the position of an earlier line"),
    ]
    static let remarks = """
        A line has the position, the event (write, take, return, expire or replace), the tuple's id and the tuple. If a \
        server dies, the watch continues at another one, and shows each event exactly once.
        """
    static let isEndless = true

    @Argument(help: "Only tuples that match this template, a JSON array.")
    var template: String?
    @Option(help: ArgumentHelp("Start after this position. Default: now.", valueName: "index.ordinal"))
    var after: String?
    @Option(help: ArgumentHelp("Stop after this many events.", valueName: "count"))
    var count: Int?

    func validate() throws {
        if let count, count < 1 { throw ValidationError("--count must be at least 1, not \(count)") }
    }

    func prepare(in space: String, _ output: TupleOutput) throws -> TupleAction {
        let template = try template.map { try TupleArguments.template($0) }
        let position = try after.map { text in
            guard let position = Position(text) else {
                throw CLIError(.wrongUsage, "--after must be a position such as 12.0, not \"\(text)\"")
            }
            return position
        }
        let count = count ?? .max
        return { client in
            var left = count
            for try await batch in try await client.events(matching: template, in: space, after: position) {
                for event in batch.events where left > 0 {
                    left -= 1
                    output.saw(event.tuple)
                    output.line(Self.line(event, space, json: output.json))
                }
                if left == 0 { return }
            }
        }
    }

    private static func line(_ event: Event, _ space: String, json: Bool) -> String {
        let kind = event.kind.word
        guard json else {
            let tuple = JSONText.json(event.tuple.tuple).text
            return "\(event.position)  \(kind.padded(to: 7))  \(event.tuple.id)  \(tuple)"
        }
        return
            ([
                "position": .string(event.position.description), "kind": .string(kind),
                "space": .string(space), "id": .string(event.tuple.id.description),
                "tuple": JSONText.json(event.tuple.tuple), "caller": .string(event.caller),
            ] as JSON).text
    }
}

extension String {
    func padded(to width: Int) -> String {
        self + String(repeating: " ", count: max(0, width - count))
    }
}
