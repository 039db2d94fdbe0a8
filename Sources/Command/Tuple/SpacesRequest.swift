import CommandArguments
import StarlingClient
import TupleJSON
import TupleSpace

struct SpacesRequest: TupleRequest {
    static let name = "spaces"
    static let abstract = "List the spaces with their numbers of tuples."
    static let examples = [TupleExample("", "")]
    static let remarks =
        "The first write creates a space. If there are policies, only admins can list the spaces."
    static let namesSpaces = true

    func prepare(in space: String, _ output: TupleOutput) throws -> TupleAction {
        { client in
            var spaces: [SpaceSummary] = []
            var more = true
            while more {
                let page = try await client.spaces(after: spaces.last?.name)
                spaces += page.spaces
                more = page.more
            }
            guard output.json else {
                var table = Table(("SPACE", .left), ("TUPLES", .right), ("POLICY", .left))
                for space in spaces { table.add(space.name, String(space.tuples), space.hasPolicy ? "its own" : "-") }
                return table.lines.forEach(output.line)
            }
            let items = spaces.map { space in
                [
                    "name": .string(space.name), "tuples": .int(Int64(clamping: space.tuples)),
                    "policy": .bool(space.hasPolicy),
                ] as JSON
            }
            output.line((["spaces": .array(items)] as JSON).text)
        }
    }
}

/// The command line version of `spaces`, which takes no space.
struct TupleSpacesCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: SpacesRequest.name, abstract: SpacesRequest.abstract,
        discussion: "  starling tuple spaces\n\n" + SpacesRequest.remarks)

    @OptionGroup var connection: ConnectionOptions
    @Flag(help: "Print JSON.")
    var json = false

    func run() async throws {
        let action = try SpacesRequest().prepare(in: "", TupleOutput(json: json))
        try await connection.withClient(as: .admin) { try await action($0) }
    }
}
