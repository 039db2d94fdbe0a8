import CCommit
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
              starling version --libraries

            Servers of one cluster may have different versions: `starling cluster members` shows them.
            """)

    @Flag(help: "Print JSON.")
    var json = false
    @Flag(help: "Also list the libraries in use, with their versions, and whether Starling or the system brings them.")
    var libraries = false

    func run() throws {
        let used = libraries ? try LibraryInUse.all() : nil
        guard json else {
            Terminal.line(Version.line)
            for line in used.map(LibraryInUse.table)?.lines ?? [] { Terminal.line(line) }
            return
        }
        var members: [JSON.Member] = [
            .init("name", "starling"), .init("version", .string(Version.number)),
            .init("commit", Version.commit.isEmpty ? .null : .string(Version.commit)),
        ]
        if let used { members.append(.init("libraries", .array(used.map(\.json)))) }
        Terminal.json(.object(members))
    }
}
