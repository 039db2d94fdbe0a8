import CommandArguments
import InputFiles
import Microblog
import StarlingClient
import TupleJSON
import TupleSpace

struct ImportCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "import", abstract: "Import posts that `export` or the legacy platform wrote.",
        discussion: """
              starling import manifest
              starling import history.jsonl --once
              ssh old-server cat .manifest | starling import -

            You may import a file again: no post is added twice, and deleted posts do not come back. An interrupted import \
            continues where it stopped. If some lines are invalid, it prints their numbers, imports the rest except posts \
            that such a line may have deleted, and exits with 1: correct those lines and import the file again.
            """)

    @Argument(help: "The file; - for standard input.")
    var file: String
    @Flag(help: "Import equal tuples once: for a history in which the recovery server has logged its own replays.")
    var once = false
    @Option(
        help: ArgumentHelp(
            "Skip the tuplespace of this name. Default: nameserv, the naming service's.", valueName: "name"))
    var skip: [String] = ["nameserv"]
    @OptionGroup var connection: ConnectionOptions
    @Flag(help: "Print JSON.")
    var json = false

    func run() async throws {
        let path = file == "-" ? InputFile.standardInput : UserDirectories.expanded(file)
        let manifest = try checkingUsage {
            try Manifest(InputLines(path, .historyLine, isReadTwice: true), skipping: Set(skip), once: once)
        }
        tell(manifest.problems, "\(file.inOneLine), ")
        let bar = ProgressBar("importing", total: manifest.total)
        let summary = try await connection.withClient { client in
            try await Self.checkAudience(at: client)
            return try await HistoryImport.run(manifest, to: client) { bar.show($0) }
        }
        bar.end()
        tell(summary.refused, "not written: ")
        tell(summary.heldBack, "not written: ")
        show(summary, manifest)
        guard manifest.problems.count + summary.refused.count + summary.heldBack.count == 0 else {
            throw CLIError(.failed, Self.rest(summary, manifest.problems.count))
        }
    }

    /// A history has plain tuples, which only a closed site hides from visitors.
    private static func checkAudience(at store: any TupleStore) async throws {
        let access: SiteAccess
        do throws(Failure) {
            access = try await SiteAccess.read(from: store, .linearizable)
        } catch {
            // A cluster with policies of its own may keep the space from this user.
            guard error.code == .notAllowed else { throw error }
            return
        }
        guard access == .members else { return }
        throw CLIError(
            .failed,
            "this site is for its members, and these posts would be public. To publish them, run `starling admin access open` first, and `starling admin access members` afterwards"
        )
    }

    private func tell(_ remarks: Remarks, _ words: String) {
        for remark in remarks.first { Terminal.complain(words + remark) }
        if remarks.count > remarks.first.count { Terminal.complain("and \(remarks.count - remarks.first.count) more") }
    }

    private func show(_ summary: HistoryImport.Summary, _ manifest: Manifest) {
        let unusable = manifest.problems.count
        guard json else {
            return Terminal.line(
                "\(Figures.count(summary.written, "tuple")) written, \(Figures.grouped(summary.present)) imported before"
                    + (unusable > 0 ? ", \(Figures.count(unusable, "line")) not usable" : ""))
        }
        Terminal.json([
            "lines": .int(Int64(manifest.lines)), "unusable": .int(Int64(unusable)),
            "written": .int(Int64(summary.written)), "present": .int(Int64(summary.present)),
            "refused": .int(Int64(summary.refused.count)),
            "held_back": .int(Int64(summary.heldBack.count)),
        ])
    }

    /// The number of missing tuples, and what to do about them.
    private static func rest(_ summary: HistoryImport.Summary, _ unusable: Int) -> String {
        var parts: [String] = []
        if unusable > 0 { parts.append("\(Figures.count(unusable, "line")) could not be used") }
        if summary.heldBack.count > 0 {
            parts.append("\(Figures.count(summary.heldBack.count, "tuple")) may have been deleted by them")
        }
        if summary.refused.count > 0 {
            parts.append("\(Figures.count(summary.refused.count, "tuple")) could not be written")
        }
        let advice = unusable > 0 ? ". Fix those lines, or remove the ones that deleted nothing, and import again" : ""
        return "the import is incomplete: " + parts.joined(separator: ", ") + advice
    }
}
