import CommandArguments
import Certificates
import InputFiles
import StarlingClient
import TupleJSON
import TupleSpace

struct RunRequest: TupleRequest {
    static let name = "run"
    static let abstract = "Run a transaction: several operations atomically."
    static let examples = [
        TupleExample(
            "",
            #"[{"guard":{"take":{"space":"jobs","template":[{"bind":"x"}]}},"steps":[{"write":{"space":"doing","tuple":[{"formal":"x"}]}}]}]"#
        )
    ]
    static let remarks = """
        The transaction is the JSON that POST /v1/statements takes (docs/programming/http.md): alternatives, each with a guard and \
        steps. Exits with 3 if no guard matched within the timeout, and with 1 if a step failed: then nothing was changed.
        """
    static let namesSpaces = true

    @Argument(help: ArgumentHelp("The alternatives, a JSON array.", valueName: "json"))
    var statement: String
    @Option(
        help: ArgumentHelp("How long to wait for a guard to match: seconds, or forever.", valueName: "seconds")
    )
    var timeout = "0"

    func prepare(in space: String, _ output: TupleOutput) throws -> TupleAction {
        let timeout = try TupleArguments.timeout(timeout)
        let statement = try checkingUsage { try JSONText.statement(self.statement, timeout: timeout) }
        guard !statement.holds else {
            throw CLIError(
                .wrongUsage,
                """
                a guard holds a tuple for a session, and this command has none: use 'take'. To keep a tuple until a command \
                has worked on it, run `starling tuple take SPACE TEMPLATE -- COMMAND`.
                """)
        }
        return { client in
            guard let done = try await client.run(statement).done else {
                throw CLIError(.notFound, "no guard of the transaction matched")
            }
            if output.json { return output.line(JSONText.json(ofTransaction: done.alternative, done.results).text) }
            output.line("done by alternative \(done.alternative + 1)")
            for (number, reply) in done.results.enumerated() {
                switch reply {
                case .found(let stored, _):
                    output.line("  \(number)  \(stored.id)  \(JSONText.json(stored.tuple).text)")
                case .written(let id, let position): output.line("  \(number)  id \(id), position \(position)")
                default: continue
                }
            }
        }
    }
}

/// The command line version of `run`. It can also read the transaction from standard input, and takes no space.
struct TupleRunCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: RunRequest.name, abstract: RunRequest.abstract,
        discussion: """
              starling tuple run '[{"guard":{"take":{"space":"jobs","template":["resize",{"bind":"photo"}]}},
                                    "steps":[{"write":{"space":"doing","tuple":[{"formal":"photo"}],"lease":60}}]}]'
              starling tuple run - < statement.json

            \(RunRequest.remarks)
            """)

    @OptionGroup var connection: ConnectionOptions
    @OptionGroup var request: RunRequest
    @Flag(help: "Print JSON.")
    var json = false

    mutating func run() async throws {
        if request.statement == "-" { request.statement = try UserFile.textOrInput("-", .json) }
        let action = try request.prepare(in: "", TupleOutput(json: json))
        try await connection.withClient { try await action($0) }
    }
}
