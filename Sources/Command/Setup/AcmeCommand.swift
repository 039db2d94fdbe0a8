import CommandArguments
import Foundation
import HTTPServer
import InputFiles
import Microblog
import OutgoingHTTP
import ZeroMQ

/// Hooks for certbot.
struct AcmeCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "acme", abstract: "Answer a certificate authority, and use its certificate: hooks for certbot.",
        discussion: """
            After `starling setup --acme`, the servers need no certbot. To use it all the same, on the machine of server a:

              certbot certonly --manual --preferred-challenges http -d starling.example \\
                --manual-auth-hook 'starling acme answer a' --manual-cleanup-hook 'starling acme forget a' \\
                --deploy-hook 'starling acme install'

            Every server of the cluster then knows the answer: the authority may come to any of them, at port 80 \
            (http-redirect) or through a proxy.
            """,
        subcommands: [AcmeAnswerCommand.self, AcmeForgetCommand.self, AcmeInstallCommand.self])

    /// Reads an environment variable that certbot sets for its hooks.
    static func variable(_ name: String) throws(CLIError) -> String {
        guard let value = ProcessInfo.processInfo.environment[name], !value.isEmpty else {
            throw CLIError(.wrongUsage, "\(name) is not set: certbot starts this command, and sets it")
        }
        return value
    }

    /// The file in which the named server finds the answer to the authority's challenge.
    static func file(of server: String) throws(CLIError) -> String {
        let token = try variable("CERTBOT_TOKEN")
        guard SiteService.isChallenge(token) else { throw CLIError(.wrongUsage, "CERTBOT_TOKEN is not a valid token") }
        return SiteService.challengeDirectory(inData: ServicePaths().data(of: server)) + "/" + token
    }
}

struct AcmeAnswerCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "answer", abstract: "Have all servers answer the authority's challenge.",
        discussion: "  certbot certonly --manual --manual-auth-hook 'starling acme answer a' …")

    @Argument(help: "The server of this machine.")
    var name: String

    func run() async throws {
        let file = try AcmeCommand.file(of: name)
        let answer = try AcmeCommand.variable("CERTBOT_VALIDATION")
        let settings = try ConfigFile(path: ServicePaths().settings(of: name)).values
        guard let port = (settings[.httpRedirect] ?? settings[.http]).flatMap({ Endpoint($0) }) else {
            throw CLIError(
                .wrongUsage, "server \(name) has no http-redirect setting, so it cannot answer the challenge")
        }
        try FileManager.default.createDirectory(
            atPath: UserDirectories.parent(file), withIntermediateDirectories: true,
            attributes: [.posixPermissions: 0o755])
        try NewFile.replace(file, Array(answer.utf8), mode: 0o644, forSameReaders: false)
        // The server passes the answer on to the other servers when somebody requests it.
        let own = Endpoint(host: port.isWildcard ? "127.0.0.1" : port.host, port: port.port)
        let client = try PageServer("http://\(own)")
        for _ in 0..<50 {
            if let response = try? await client.send(PlainPort.challengePath + UserDirectories.name(file)),
                response.status == 200, response.body == Array(answer.utf8)
            {
                return
            }
            // The server may still be starting or lack a leader, and only another request shows when that ends.
            try await Task.sleep(for: .milliseconds(200))
        }
        throw CLIError(
            .unavailable, "server \(name) does not answer at \(own): is it running, and does the cluster have a leader?"
        )
    }
}

struct AcmeForgetCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "forget", abstract: "Delete the answer to the authority's challenge.",
        discussion: "  certbot certonly --manual --manual-cleanup-hook 'starling acme forget a' …")

    @Argument(help: "The server of this machine.")
    var name: String

    func run() throws { unlink(try AcmeCommand.file(of: name)) }
}

struct AcmeInstallCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "install",
        abstract: "Give a new certificate to the servers of this machine, which use it at once.",
        discussion: "  certbot certonly --manual --deploy-hook 'starling acme install' …")

    func run() throws {
        let (lineage, paths) = (try AcmeCommand.variable("RENEWED_LINEAGE"), ServicePaths())
        guard Certbot.isWanted(ProcessInfo.processInfo.environment["RENEWED_DOMAINS"] ?? "", in: paths) else {
            return Terminal.line("\(lineage) is for a former name of this site, so the servers keep theirs")
        }
        try Certbot.install(from: lineage, in: paths)
    }
}
