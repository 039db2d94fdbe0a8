import CommandArguments
import Certificates
import Cluster
import Foundation
import WebBasics
import ZeroMQ

struct CertNodeCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "node", abstract: "Create or renew the certificates of servers.",
        discussion: """
              starling cert node --authority plan --plan plan/a.plan.json plan/b.plan.json plan/c.plan.json

            Writes NAME.cert.pem, NAME.key.pem and authority.cert.pem beside each plan file, each time with a new key. A \
            server that joins has its plan in DATA/plan.json after its first start. A running server uses new files within \
            a second, and keeps its connections.

            A certificate contains the public key of the server's plan: after `starling cluster rotate-key` the server \
            needs a new certificate.
            """)

    @Option(help: ArgumentHelp("The directory to which `starling cert authority` wrote.", valueName: "directory"))
    var authority: String
    @Option(parsing: .upToNextOption, help: ArgumentHelp("The servers' plan files.", valueName: "file"))
    var plan: [String]
    @Option(
        help: ArgumentHelp(
            "The directory for the files, instead of that of each plan; it is created if needed.",
            valueName: "directory"))
    var out: String?
    @Option(
        help: ArgumentHelp(
            "Another name or address of the servers' machine, for tools that check it; may be repeated.",
            valueName: "host"))
    var host: [String] = []
    @Option(
        help: ArgumentHelp(
            "How long they are valid, 1 to 36500 days, and no longer than the authority.", valueName: "days"))
    var days = 365

    func validate() throws {
        try checkRange("--days", days, in: 1...36_500)
        for name in host where Endpoint("\(name):1") == nil && IPAddress(name) == nil || name == "*" {
            throw ValidationError("--host: \"\(name)\" is neither a host's name nor an address")
        }
    }

    func run() throws {
        let authority = try CertificateAuthority(readFrom: UserDirectories.expanded(self.authority))
        // Read all plans before writing any file.
        let plans = try plan.map { path in
            (path: UserDirectories.expanded(path), plan: try ServerPlan.read(from: UserDirectories.expanded(path)))
        }
        let out = try self.out.map { try CertDirectory.made($0) }
        for (path, plan) in plans {
            let directory = out ?? URL(fileURLWithPath: path).deletingLastPathComponent().relativePath
            try make(plan, authority, in: directory)
        }
    }

    private func make(_ plan: ServerPlan, _ authority: CertificateAuthority, in directory: String) throws {
        var hosts = host
        if let own = Endpoint(plan.own.peerAddress)?.host, !hosts.contains(own) { hosts.insert(own, at: 0) }
        let files = CertificateFiles(inDirectory: directory, ofServer: plan.name)
        let certificate = try authority.issue(for: plan.keys.publicKey, named: plan.name, hosts: hosts, days: days)
        try certificate.write(to: files, authority: authority)
        // Check that a server will be able to load the files.
        _ = try files.load(for: plan.keys.publicKey)
        Terminal.line("server \(plan.name): \(files.certificate), valid until \(certificate.expires.dayAndTime)")
    }
}
