import CommandArguments
import StarlingClient
import TupleJSON
import TupleSpace

/// The command line version of `take`. It can also hold the tuple while another command works on it.
struct TupleTakeCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: TakeRequest.name, abstract: TakeRequest.abstract,
        discussion: """
              starling tuple take jobs '["resize",null,null]' --timeout forever
              starling tuple take jobs '["resize",null,null]' --timeout forever -- ./work.sh

            \(TakeRequest.remarks)

            With a command after --, its last arguments are the fields of the tuple, as in: ./work.sh resize cat.png 640. \
            The tuple is gone when the command exits with 0. It returns to the space when the command fails, or when this \
            program or its machine dies. Exits as the command does.
            """)

    @OptionGroup var connection: ConnectionOptions
    @Argument(help: "The space.")
    var space: String
    @OptionGroup var request: TakeRequest
    @Flag(help: "Print JSON.")
    var json = false
    @Argument(
        parsing: .postTerminator,
        help: ArgumentHelp("The command that processes the tuple, after --.", valueName: "command"))
    var command: [String] = []

    func run() async throws {
        guard !command.isEmpty else {
            let action = try request.prepare(in: space, TupleOutput(json: json))
            return try await connection.withClient { try await action($0) }
        }
        let template = try TupleArguments.template(request.template)
        let timeout = try TupleArguments.timeout(request.timeout)
        let exit = try await connection.withClient { client in
            guard let held = try await client.take(template, from: space, timeout: timeout) else {
                throw CLIError.noMatch(space, timeout)
            }
            do {
                let exit = try await work(on: held.stored.tuple)
                if exit == .code(0) { await held.acknowledge() } else { await held.release() }
                return exit
            } catch {
                await held.release()
                throw error
            }
        }
        Terminal.exit(as: exit)
    }

    private func work(on tuple: Tuple) async throws -> ChildExit {
        let signals = StopSignals()
        let fields = tuple.fields.map { field in
            if case .string(let text) = field { text } else { JSONText.json(field).text }
        }
        return try await NamedCommand(command + fields).exit(passing: signals)
    }
}
