import CommandArguments
import Microblog
import PluralNouns
import StarlingClient
import TupleJSON
import TupleSpace

struct TokenCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "token", abstract: "Create, list and revoke access tokens.",
        discussion: """
            A client that presents a token acts as its user. The cluster stores only the token's digest.
            """,
        subcommands: [TokenCreateCommand.self, TokenListCommand.self, TokenRevokeCommand.self])
}

struct TokenCreateCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "create", abstract: "Create a token for a user, and print it. It cannot be shown again.",
        discussion: """
              umask 077; starling admin token create --user alice > alice.token
              starling tuple write blog '["alice","distsys","hi"]' --token-file alice.token
              curl -H "Authorization: Bearer $(cat alice.token)" …

              starling admin token create --user root --role admin     may do everything

            Each token also gets the role `program`, which members' keys lack. Queues and locks need it once there are accounts.
            """)

    @Option(help: ArgumentHelp("The token's user.", valueName: "name"))
    var user: String
    @Option(
        help: ArgumentHelp(
            "A role, which policies can require; `admin` may do everything. May be repeated.",
            valueName: "name"))
    var role: [String] = []
    @OptionGroup var connection: ConnectionOptions
    @Flag(help: "Print JSON.")
    var json = false

    func run() async throws {
        let secret = Secret()
        let (token, digest) = (secret.text, secret.digest)
        let given = TokenRecord(digest: digest, user: user, roles: role + [ProgramAccess.role])
        if let problem = given.problem() { throw CLIError(.wrongUsage, problem) }
        let record = try await connection.withClient(as: .admin) { client in
            let name = await PostStore(store: client).accountName(AccountName(user))?.text ?? user
            let record = TokenRecord(digest: digest, user: name, roles: given.roles)
            _ = try await client.setToken(record)
            return record
        }
        FileReaders.takeFromOthers()
        guard json else {
            Terminal.line(token)
            return Terminal.progress("a token of \(record.user); its digest is \(digest)\n")
        }
        Terminal.json([
            "token": .string(token), "digest": .string(digest.text), "user": .string(record.user),
            "roles": .array(record.roles.map { .string($0) }),
        ])
    }
}

struct TokenListCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "list", abstract: "List the tokens' users, roles and digests.",
        discussion: "  starling admin token list --json")

    @OptionGroup var connection: ConnectionOptions
    @Flag(help: "Print JSON.")
    var json = false

    func run() async throws {
        let records = try await connection.withClient(as: .admin) { try await $0.allTokens() }
            .sorted { $0.user == $1.user ? $0.digest < $1.digest : $0.user < $1.user }
        guard json else {
            var table = Table(("USER", .left), ("ROLES", .left), ("DIGEST", .left))
            for record in records {
                table.add(
                    record.user, record.roles.joined(separator: ", "), record.digest.text)
            }
            return table.lines.forEach { Terminal.line($0) }
        }
        let items = records.map { record in
            [
                "user": .string(record.user), "roles": .array(record.roles.map { .string($0) }),
                "digest": .string(record.digest.text),
            ] as JSON
        }
        Terminal.json(["tokens": .array(items)])
    }
}

struct TokenRevokeCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "revoke", abstract: "Revoke tokens.",
        discussion: """
              starling admin token revoke 9f86d081           the token whose digest has this prefix
              starling admin token revoke --user alice       all of hers

            Their waiting requests end at once. Exits with 3 if there is no such token.
            """)

    @Argument(help: "The digest, or eight or more digits from its beginning.")
    var digest: String?
    @Option(help: ArgumentHelp("All tokens of a user.", valueName: "name"))
    var user: String?
    @OptionGroup var connection: ConnectionOptions

    func validate() throws {
        guard (digest == nil) != (user == nil) else { throw ValidationError("name a digest, or a --user") }
        if let digest, !(8...64).contains(digest.utf8.count) {
            throw ValidationError("give at least the first eight of the digest's 64 digits")
        }
    }

    func run() async throws {
        try await connection.withClient(as: .admin) { client in
            let found = try await client.allTokens().filter { record in
                digest.map { record.digest.text.hasPrefix($0.lowercased()) }
                    ?? user.map { AccountName(record.user).key == AccountName($0).key } ?? false
            }
            guard !found.isEmpty else { throw CLIError(.notFound, "there is no such token") }
            guard digest == nil || found.count == 1 else {
                throw CLIError(.wrongUsage, "\(found.count, "digest") have this prefix: give more digits")
            }
            for record in found {
                _ = try await client.removeToken(record.digest)
                Terminal.line("\(record.digest) of \(record.user) is revoked")
            }
        }
    }
}
