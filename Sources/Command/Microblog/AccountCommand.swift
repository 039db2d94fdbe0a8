import CommandArguments
import Foundation
import InputFiles
import Microblog
import Synchronization
import TupleJSON

struct AccountCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "account", abstract: "Download your data, or import it.",
        subcommands: [ExportAccountCommand.self, ImportAccountCommand.self, ImportStatusCommand.self])
}

struct ExportAccountCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "export", abstract: "Download everything that you wrote and saved.",
        discussion: """
              starling account export starling.zip
              starling account export > starling.json

            The archive has your pictures. Without a file it prints the rest as JSON. Only you can read the file.
            """)

    @OptionGroup var options: WebOptions
    @Argument(help: "The archive to write.")
    var file: String?

    func run() async throws {
        guard let file else {
            let data = try await options.client().ask("/api/starling/data")
            FileReaders.takeFromOthers()
            return Terminal.json(data)
        }
        try await options.client().saveArchive(to: file)
    }
}

extension WebClient {
    /// Downloads the archive of the account whose token this client shows.
    func saveArchive(to file: String) async throws {
        let output = try OutputFile(file, forSameReaders: false)
        let state = Mutex<(isArchive: Bool?, problem: CLIError?)>((nil, nil))
        _ = try await ask(
            "/api/starling/data", [("pictures", "true")],
            sink: { piece in
                state.withLock { state in
                    state.isArchive = state.isArchive ?? piece.starts(with: Array("PK".utf8))
                    guard state.isArchive == true, state.problem == nil else { return }
                    do throws(CLIError) { try output.write(piece) } catch { state.problem = error }
                }
            })
        let (isArchive, problem) = state.withLock { $0 }
        if let problem { throw problem }
        guard isArchive == true else {
            throw CLIError(.failed, "this server makes no archives yet; without a file name this command prints JSON")
        }
        try output.finish()
    }
}

struct ImportAccountCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "import", abstract: "Import your data from Starling, Mastodon or Twitter.",
        discussion: """
              starling account import starling.zip
              starling account import archive-20260102.tar.gz --visibility private
              starling account import following_accounts.csv

            Old posts keep their time and notify nobody. You may import a file again: nothing is added twice, and an \
            interrupted import continues. Entries that need another instance go on in the background: see `starling account imports`.
            """)

    @OptionGroup var options: WebOptions
    @Option(
        help: ArgumentHelp(
            "The widest visibility of the imported posts: \(Visibility.allCases.map(\.rawValue).joined(separator: ", ")), or members.",
            valueName: "who"))
    var visibility: String?
    @Argument(help: "The archive, or one file of it.")
    var file: String

    func run() async throws {
        let path = UserDirectories.expanded(file)
        let packed = PackedFile(path)
        let bytes = packed == nil ? try checkingUsage { try InputFile.bytes(path, .ownData) } : nil
        var query = [("name", URL(fileURLWithPath: file).lastPathComponent)]
        if let visibility { query.append(("visibility", visibility)) }
        let bar = Mutex<ProgressBar?>(nil)
        let answer = try await options.client().ask("/api/starling/data", query, "POST", file: bytes, packed: packed) {
            line in
            guard let done = line["done"]?.integer, let total = line["total"]?.integer else { return }
            bar.withLock { bar in
                let shown = bar ?? ProgressBar("importing", total: Int(total))
                shown.show(Int(done))
                bar = shown
            }
        }
        bar.withLock { $0?.end() }
        if let problem = answer.member("error") { throw CLIError(.failed, problem) }
        guard !options.json else { return Terminal.json(answer) }
        Terminal.line(answer.member("result") ?? "")
        for reason in answer["left_out"]?.elements ?? [] {
            let examples = reason.member("examples").map { " (\($0))" } ?? ""
            Terminal.line(
                "not imported: \(reason["count"]?.integer ?? 0) × \(reason.member("reason") ?? "")\(examples)")
        }
        if answer["waiting"]?.integer ?? 0 > 0 { Terminal.progress("`starling account imports` shows the progress.\n") }
    }
}
