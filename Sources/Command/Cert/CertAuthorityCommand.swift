import CommandArguments
import Certificates
import Foundation

struct CertAuthorityCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "authority",
        abstract: "Create a private certificate authority for the servers of a cluster.",
        discussion: """
              starling cert authority --out plan

            Writes authority.cert.pem, which every server needs, and authority.key.pem, with which anybody can create a \
            certificate for any server: do not keep it on the servers. Existing files are never overwritten.
            """)

    @Option(help: ArgumentHelp("The directory for the two files; it is created if needed.", valueName: "directory"))
    var out: String
    @Option(help: ArgumentHelp("The authority's name in messages and tools.", valueName: "text"))
    var name = "Starling authority"
    @Option(help: ArgumentHelp("How long it is valid, 1 to 36500 days.", valueName: "days"))
    var days = 3_650

    func validate() throws {
        try checkRange("--days", days, in: 1...36_500)
        guard !name.isEmpty, name.utf8.count <= 64 else {
            throw ValidationError("--name must have 1 to 64 bytes, not \(name.utf8.count)")
        }
    }

    func run() throws {
        let directory = try CertDirectory.made(out)
        let authority = try CertificateAuthority(named: name, days: days)
        let files = try authority.write(to: directory)
        Terminal.line("authority \"\(name)\", valid until \(authority.expires.dayAndTime); written:")
        for file in files { Terminal.line("  \(file)") }
        Terminal.line(
            "Keep the key secret. Next: starling cert node --authority \(out.shellWord) --plan FILE…")
    }
}

enum CertDirectory {
    /// Creates the directory that a flag names, if it does not exist.
    /// - Returns: the path of the directory.
    static func made(_ path: String) throws(CLIError) -> String {
        let directory = UserDirectories.expanded(path)
        do {
            try FileManager.default.createDirectory(atPath: directory, withIntermediateDirectories: true)
        } catch {
            throw CLIError(.failed, "the directory \(directory) cannot be made: \(error.localizedDescription)")
        }
        return directory
    }
}
