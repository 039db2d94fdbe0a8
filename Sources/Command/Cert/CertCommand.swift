import CommandArguments
import Certificates
import InputFiles

struct CertCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "cert", abstract: "Create certificates for servers that talk over HTTP, and operator keys.",
        discussion: """
            Servers that are started with --transport http identify each other by certificates from your own authority. \
            Create it once, on the machine that keeps its key:

              starling cert authority --out plan
              starling cert node --authority plan --plan plan/a.plan.json plan/b.plan.json plan/c.plan.json
              starling serve --data a --name a --plan plan/a.plan.json --transport http

            `cert node` writes a certificate and its key beside each plan file. Repeat it before they expire; a server \
            uses the new files without a restart.
            """,
        subcommands: [
            CertAuthorityCommand.self, CertNodeCommand.self, CertShowCommand.self, CertCurveCommand.self,
        ])
}
