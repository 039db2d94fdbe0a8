import CommandArguments
import InputFiles
import Microblog
import OpenIDConnect
import OutgoingHTTP
import TupleJSON
import TupleSpace
import WebBasics

struct ProviderCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "provider", abstract: "Let people sign in through your team's OpenID Connect provider.",
        discussion: """
              starling admin provider set https://id.example.org --client starling --require groups=staff
              starling admin provider show
            """,
        subcommands: [
            ProviderSetCommand.self, ProviderShowCommand.self, ProviderPauseCommand.self, ProviderOffCommand.self,
        ])
}

struct ProviderSetCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "set", abstract: "Set the provider for the whole cluster.",
        discussion: """
              starling admin provider set https://id.example.org --client starling --require groups=staff --only
              starling admin provider set https://accounts.google.com --client ID --require hd=example.org
            First register a confidential client at the provider. Its redirect address is the site's public address, followed by \
            /login/provider/callback. This command asks for the client's secret, or reads it from standard input. It replaces all \
            settings of the provider.
            """)

    @Argument(help: "The provider's issuer address.")
    var issuer: String

    @Option(help: ArgumentHelp("The client's id at the provider.", valueName: "id"))
    var client: String

    @Option(
        help: ArgumentHelp(
            "Admit only people with this claim. If you repeat it, they need all.", valueName: "claim=value"))
    var require: [String] = []

    @Flag(help: "Admit everybody who can sign in at the provider.")
    var anyone = false

    @Flag(help: "Turn passwords, passkeys, mailed links and sign-ups off.")
    var only = false

    @Option(
        help: ArgumentHelp("Pause an account this many days after its last sign-in at the provider.", valueName: "n"))
    var days = ProviderSettings.defaultDays

    @Option(help: ArgumentHelp("The provider's name on the pages. Default: its host.", valueName: "text"))
    var label: String?

    @Option(help: ArgumentHelp("A further scope, if the provider needs one for the required claim.", valueName: "name"))
    var scope: [String] = []

    @Option(help: ArgumentHelp("The certificate of the provider's private authority, as PEM.", valueName: "file"))
    var authority: String?

    @OptionGroup var connection: ConnectionOptions

    func run() async throws {
        guard require.isEmpty == anyone else {
            throw CLIError(
                .wrongUsage,
                "say who may sign in: either --require CLAIM=VALUE, such as groups=staff, or --anyone. With a public provider such as Google, --anyone admits the whole world"
            )
        }
        let requirements = try require.map { text in
            guard let requirement = ProviderSettings.Requirement(text) else {
                throw CLIError(.wrongUsage, "--require needs CLAIM=VALUE, such as groups=staff, and not '\(text)'")
            }
            return requirement
        }
        let certificate =
            try authority.map { file in try checkingUsage { try InputFile.text(file, .certificate) } } ?? ""
        OutgoingProxy.ofProcess = try ServePlan.outgoingProxy(connection.settings())
        let provider: OpenIDProvider
        do throws(OpenIDFailure) {
            provider = try await OpenIDProvider.discover(issuer, authority: certificate, through: OpenIDTransport())
        } catch { throw CLIError(.failed, error.description) }
        var settings = ProviderSettings(
            provider: provider, client: client, secret: try Passwords.ask("Secret of the client \(client): "))
        (settings.requirements, settings.furtherScopes, settings.isOnlyWay, settings.days) = (
            requirements, scope, only, days
        )
        settings.label = label ?? String(provider.issuer.split(separator: "/").dropFirst().first ?? "")
        let stored = try await OperatorStore.use(connection, needsAddress: true) { microblog in
            guard try await !microblog.accounts.confirmNoAccounts() else { throw MailCommand.noAccounts }
            return try await microblog.sessions.provider.set(settings, byOperator: operatorName)
        }
        Terminal.line("redirect address, to register at the provider: \(stored.redirect)")
        Terminal.line("the client's id and secret are not tried yet; sign in once at \(stored.site)/login")
    }
}

struct ProviderShowCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "show", abstract: "Show the settings, whether the provider answers, and who is paused.",
        discussion: "  starling admin provider show")

    @OptionGroup var connection: ConnectionOptions

    @Flag(help: "Print JSON.")
    var json = false

    func run() async throws {
        OutgoingProxy.ofProcess = try ServePlan.outgoingProxy(connection.settings())
        let facts = try await OperatorStore.use(connection) { microblog -> [JSON.Member] in
            let service = microblog.sessions.provider
            guard let settings = try await service.settings(.linearizable) else { return [] }
            let (visits, failure) = (
                try await microblog.sessions.leavers.visits(), await service.probe(settings, within: .seconds(10))
            )
            return [
                .init("issuer", .string(settings.provider.issuer)), .init("client", .string(settings.client)),
                .init("redirect", .string(settings.redirect)),
                .init("require", .array(settings.requirements.map { .string($0.text) })),
                .init("only", .bool(settings.isOnlyWay)), .init("days", .int(Int64(settings.days))),
                .init("answers", .bool(failure == nil)),
                .init("problem", failure.map { .string($0.description) } ?? .null),
                .init("linked", .int(Int64(visits.count))),
                .init("paused", .array(visits.filter { $0.state == .paused }.map(\.name).sorted().map { .name($0) })),
            ]
        }
        guard !json else { return Terminal.json(facts.isEmpty ? .null : .object(facts)) }
        if facts.isEmpty { Terminal.line("the provider is off") }
        for fact in facts {
            let text = Self.text(fact.value)
            if !text.isEmpty { Terminal.line("\(fact.name): \(text)") }
        }
    }

    private static func text(_ value: JSON) -> String {
        switch value {
        case .null: ""
        case .string(let text): text
        case .bool(let isSet): isSet ? "yes" : "no"
        case .array(let values): values.map(text).joined(separator: ", ")
        default: value.text
        }
    }
}

struct ProviderPauseCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "pause-after",
        abstract: "Choose how long people keep their access without a sign-in at the provider.",
        discussion: "  starling admin provider pause-after 7")

    @Argument(help: "From 1 to 365.")
    var days: Int

    @OptionGroup var connection: ConnectionOptions

    func run() async throws {
        try await OperatorStore.use(connection) {
            try await $0.sessions.provider.setDays(days, by: .operator(operatorName))
        }
        Terminal.line("days: \(days)")
    }
}

struct ProviderOffCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "off",
        abstract: "Delete the provider's settings, and allow passwords again.",
        discussion: """
              starling admin provider off
            This works while the provider is down. Paused accounts count as having left.
            """)

    @OptionGroup var connection: ConnectionOptions

    func run() async throws {
        let names = try await OperatorStore.use(connection) {
            try await $0.sessions.provider.turnOff(byOperator: operatorName)
        }
        Terminal.line("the provider is off; people without a password need a mailed link, or one from an admin")
        for name in names {
            Terminal.line(
                "\(name) was paused, and now counts as having left; 'starling admin user enable \(name)' undoes that")
        }
    }
}
