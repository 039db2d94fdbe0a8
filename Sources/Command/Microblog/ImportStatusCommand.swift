import CommandArguments
import Synchronization
import TupleJSON

struct ImportStatusCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "imports", abstract: "Show the progress of your imports, save their failures, or stop them.",
        discussion: """
              starling account imports
              starling account imports --failures not-imported.csv
              starling account imports --stop

            Entries that need another instance are imported in the background. Import the file of failures to try them again.
            """)

    @OptionGroup var options: WebOptions
    @Flag(help: "Turn all waiting entries into failures.")
    var stop = false
    @Option(help: ArgumentHelp("Save all failures with their reasons as CSV.", valueName: "file"))
    var failures: String?
    @Flag(help: "Clear the list of failures afterwards.")
    var clear = false

    func run() async throws {
        let client = try await options.client()
        var status = try await client.ask("/api/starling/import", [], stop ? "DELETE" : "GET")
        if let failures {
            let output = try OutputFile(failures, forSameReaders: false)
            let bytes = Mutex<[UInt8]>([])
            _ = try await client.ask("/api/starling/import/failures", sink: { piece in bytes.withLock { $0 += piece } })
            try output.write(bytes.withLock { $0 })
            try output.finish()
        }
        if clear { status = try await client.ask("/api/starling/import/failures", [], "DELETE") }
        guard !options.json else { return Terminal.json(status) }
        func number(_ key: String) -> Int { Int(status[key]?.integer ?? 0) }
        if number("waiting") > 0 { Terminal.line("done: \(number("done")) of \(number("total"))") }
        Terminal.line("waiting for other instances: \(number("waiting"))")
        Terminal.line("not imported: \(number("failed"))")
    }
}
