import Microblog
import CommandArguments
import Foundation
import StarlingClient
import TupleJSON

struct WebOptions: ParsableArguments {
    @OptionGroup var connection: ConnectionOptions
    @Option(help: Setting.web.help)
    var web: String?
    @Flag(help: "Print JSON.")
    var json = false

    /// A client with the token from the settings.
    func client() async throws -> WebClient {
        try await WebClient.find(connection, web, token: ClusterAddress.shownToken(connection.settings()))
    }
}

struct LoginCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "login", abstract: "Sign in: afterwards commands act as you.",
        discussion: """
              starling login alice
              starling login alice < password-file
              starling login alice --web https://starling.example
              starling login alice --key

            This saves an access token that only you can read, and not your password. You can revoke the token in Settings, \
            under Devices. If you have no password, create a key there, and give --key.
            """)

    @OptionGroup var options: WebOptions
    @Argument(help: "Your user name.")
    var name: String
    @Option(help: "A code from your authenticator app, or a recovery code, if you have a second factor.")
    var code: String?

    @Flag(help: "Ask for a key from the page Devices, instead of the password.")
    var key = false

    func run() async throws {
        let (token, known) = key ? try await enteredKey() : try await newKey()
        // An address that was found automatically is not saved: its server may be gone the next time.
        let settings = try options.connection.settings([.web: options.web])
        _ = try SavedLogin(name: known, token: token, web: settings[.web], servers: settings[.servers]).save()
        Terminal.line(options.json ? (["name": .string(known)] as JSON).text : "you are \(known) now")
    }

    private func enteredKey() async throws -> (token: String, name: String) {
        let token = try Passwords.ask("Key of \(name): ").filter { !$0.isWhitespace }
        guard !token.isEmpty, token.utf8.count <= 256, token.allSatisfy(\.isASCII) else {
            throw CLIError(.wrongUsage, "this is no key: create one in Settings, under Devices")
        }
        let client = try await WebClient.find(options.connection, options.web, token: token)
        let owner = try await client.ask("/api/v1/accounts/verify_credentials").member("username") ?? ""
        guard AccountName(owner).key == AccountName(name).key else {
            throw CLIError(.notPermitted, "this key belongs to \(owner), not to \(name)")
        }
        return (token, owner)
    }

    private func newKey() async throws -> (token: String, name: String) {
        // Do not use a saved token, because it may have been revoked.
        let client = try await WebClient.find(options.connection, options.web, token: "")
        let password = try Passwords.ask("Password of \(name): ")
        let answer: JSON
        do {
            answer = try await requestKey(client, password: password, code: code)
        } catch let error as CLIError where "\(error)" == BlogError.codeNeeded.description {
            guard isatty(STDIN_FILENO) == 1 else { throw CLIError(.notPermitted, "\(error) Give it with --code.") }
            let code = try Passwords.ask("Code from your authenticator app, or a recovery code: ")
            answer = try await requestKey(client, password: password, code: code)
        }
        guard let token = answer.member("token"), let known = answer.member("name") else {
            throw CLIError(.failed, "the server sent no access token")
        }
        return (token, known)
    }

    private func requestKey(_ client: WebClient, password: String, code: String?) async throws -> JSON {
        try await client.ask(
            "/api/starling/keys", [], "POST",
            fields: [
                "name": .string(name), "password": .string(password), "code": .string(code ?? ""),
                "application": .string("starling login on \(ProcessInfo.processInfo.hostName)"),
            ])
    }
}

struct LogoutCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "logout", abstract: "Sign out: this revokes and deletes the token that `login` saved.",
        discussion: "  starling logout")

    @OptionGroup var options: WebOptions

    func run() async throws {
        guard let login = SavedLogin.read() else { throw CLIError(.notFound, "you are not signed in") }
        let servers = try options.connection.settings()[.servers]
        guard servers == login.servers else {
            throw CLIError(
                .wrongUsage,
                "\(login.name) is signed in at \(login.servers ?? "the usual servers"), and this would ask "
                    + "\(servers ?? "the usual ones"); name them with --servers")
        }
        do {
            let client = try await WebClient.find(options.connection, options.web ?? login.web, token: login.token)
            _ = try await client.ask("/api/starling/keys", [], "DELETE", fields: nil)
        } catch let failure as CLIError where failure.exitCode == .notPermitted {
            // Somebody has already revoked the token.
        }
        SavedLogin.forget()
        Terminal.line(options.json ? "{}" : "\(login.name) is signed out")
    }
}

struct WhoAmICommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "whoami", abstract: "Print the user as whom commands act.", discussion: "  starling whoami --json")

    @OptionGroup var options: WebOptions

    func run() async throws {
        let account = try await options.client().ask("/api/v1/accounts/verify_credentials")
        guard !options.json else { return Terminal.line(account.text) }
        Terminal.line(account.member("username") ?? "")
    }
}

extension JSON {
    /// The string value of an object's member.
    func member(_ name: String) -> String? { if case .string(let text)? = self[name] { text } else { nil } }

    var elements: [JSON] { if case .array(let elements) = self { elements } else { [] } }
}
