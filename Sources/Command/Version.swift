import CommandArguments
import CVersion
import TupleJSON

enum Version {
    static let number = STARLING_VERSION
    /// The commit in hexadecimal, or an empty string if this was built outside a checkout.
    static let commit = String(cString: starling_commit())
    static var line: String { "starling \(number)" + (commit.isEmpty ? "" : " (\(commit.prefix(12)))") }
}

struct VersionCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "version", abstract: "Print the version and the commit.",
        discussion: """
              starling version --json

            Servers of one cluster may have different versions: `starling cluster members` shows them.
            """)

    @Flag(help: "Print JSON.")
    var json = false

    func run() {
        guard json else { return Terminal.line(Version.line) }
        Terminal.json([
            "name": "starling", "version": .string(Version.number),
            "commit": Version.commit.isEmpty ? .null : .string(Version.commit),
        ])
    }
}
