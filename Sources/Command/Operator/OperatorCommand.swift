import CommandArguments
import Foundation

struct OperatorCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "operator", abstract: "Inspect, back up and recover a server's data, and restart it.",
        discussion: """
            These commands work on the files of one server. You can inspect them while the server runs; then the newest \
            batch of its log may be shown as unfinished.
            """,
        subcommands: [
            OperatorLogCommand.self, OperatorSnapshotCommand.self, RecoverCommand.self, SalvageCommand.self,
            RestartCommand.self,
        ])
}

/// The path of a data directory that the user named.
/// - Throws: if no server has ever used the directory. An inspection would otherwise find nothing and report success.
func dataDirectory(_ named: String) throws(CLIError) -> String {
    let path = UserDirectories.expanded(named)
    guard FileManager.default.fileExists(atPath: path + "/identity") else {
        throw CLIError(
            .notFound,
            "\(named) is not the data directory of a server: it has no file `identity`. Name the directory given to `serve --data`."
        )
    }
    return path
}
