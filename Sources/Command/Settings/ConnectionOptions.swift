import CommandArguments
import Cluster
import Foundation
import InputFiles
import Raft
import StarlingClient
import ZeroMQ

/// The options that say which cluster a command connects to.
struct ConnectionOptions: ParsableArguments {
    @Option(help: Setting.servers.help)
    var servers: String?
    @Option(help: Setting.clientFile.help)
    var clientFile: String?
    @Option(help: Setting.operatorFile.help)
    var operatorFile: String?
    @Option(help: Setting.tokenFile.help)
    var tokenFile: String?
    @Option(help: Setting.requestTimeout.help)
    var requestTimeout: String?
    @Flag(
        name: .customLong("no-curve"),
        help: "Connect without encryption, to servers that run with --no-curve. (STARLING_CURVE=no)")
    var noCurve = false
    @Option(help: Settings.configHelp)
    var config: String?

    func settings(_ more: [Setting: String?] = [:]) throws(CLIError) -> Settings {
        var flags: [Setting: String?] = [
            .servers: servers, .clientFile: clientFile, .operatorFile: operatorFile, .tokenFile: tokenFile,
            .requestTimeout: requestTimeout,
            .curve: noCurve ? "no" : nil,
        ]
        for (setting, text) in more { flags[setting] = text }
        return try Settings(flags: flags, config: config)
    }
}

/// The servers that a command connects to, and the keys.
struct ClusterAddress {
    var endpoints: [ServerEndpoint]
    /// The id of the cluster, or 0 for any.
    var cluster: UInt64
    var timeout: UInt64
    /// The client's keys, or nil to make new ones for each connection.
    var keys: CurveKeyPair?
    /// The token that the client shows; empty if it shows none.
    var token = ""
    /// The name of the user for whom an operator acts.
    var user = ""
    /// Whether the client connects to the leader. Programs that serve others do, because a detour through a follower would cost too much.
    var prefersLeader = false
    /// Whether the client begins with a random server rather than with the first.
    var startsAnywhere = true

    /// How a command authenticates.
    enum Role {
        /// With a token, if one is set.
        case user
        /// With the operator's key, which is required.
        case `operator`
        /// With the operator's key or a token, whichever has the higher precedence.
        case admin
        /// As a user, with their token or with the key of an operator who acts for them, whichever has the higher
        /// precedence. Anonymous without either.
        case speaker(for: String)
        case nobody
    }

    /// - Parameter place: the setting that lists the servers.
    init(_ settings: Settings, place: Setting = .servers, as role: Role = .user) throws(CLIError) {
        timeout = try settings.milliseconds(.requestTimeout)
        let isEncrypted = try settings.flag(.curve)
        let file = try Self.clientFile(settings)
        cluster = file?.cluster ?? 0
        let settings = Self.withServerKey(Self.withoutUselessOperator(settings, cluster, role), cluster)
        let servers = settings.values[place]
        var isSavedBySetup = false
        if case .context? = servers?.source { isSavedBySetup = settings[.clientFile] == ServicePaths().clientFile }
        if let file, settings.rank(of: .clientFile) < settings.rank(of: place) || isSavedBySetup {
            // A client file with a higher precedence than the list of servers brings its own servers. So does this machine's, which follows the members.
            endpoints = file.endpoints
        } else if let servers {
            // Use the spelling in the client file: the server may listen only at that address.
            endpoints = try Self.endpoints(servers.text, place, settings).map { endpoint in
                file?.endpoints.first { $0.address.normal == endpoint.address.normal } ?? endpoint
            }
            // Without encryption, the servers may be of another cluster than the file that was found on this machine.
            if case .context? = settings.values[.clientFile]?.source, endpoints.allSatisfy({ $0.publicKey == nil }) {
                cluster = 0
            }
        } else {
            throw CLIError(
                .wrongUsage,
                """
                no servers are known: no cluster is saved for you, and this machine has no \
                \(ServicePaths().clientFile). Name the cluster's client file with --client-file FILE (or \
                STARLING_CLIENT_FILE), or start `starling demo`, which saves its own for you.
                """)
        }
        token = try Self.token(settings, for: role)
        switch role {
        case .speaker, .nobody: prefersLeader = true
        case .user, .operator, .admin: break
        }
        if case .speaker(let name) = role, token.isEmpty, !isEncrypted || settings[.operatorFile] != nil { user = name }
        guard isEncrypted else {
            for index in endpoints.indices { endpoints[index].publicKey = nil }
            return
        }
        for endpoint in endpoints where endpoint.publicKey == nil {
            throw CLIError(
                .wrongUsage,
                """
                the public key of server \(endpoint) is not \
                known\(file == nil ? "" : ": \(settings[.clientFile] ?? "the client file") does not list it"). \
                Name the cluster's client file with --client-file, or use --no-curve if its servers run unencrypted.
                """)
        }
        if let file, settings[.clientFile] == ServicePaths().clientFile { preferOwnServer(in: file) }
        switch role {
        case .user: break
        case .operator: keys = try Self.operatorKeys(settings, cluster)
        case .admin where token.isEmpty && settings[.operatorFile] != nil:
            keys = try Self.operatorKeys(settings, cluster)
        case .speaker where token.isEmpty && settings[.operatorFile] != nil:
            keys = try Self.operatorKeys(settings, cluster)
        case .admin, .speaker, .nobody: break
        }
    }

    /// Checks the files that a config file names by reading them as other commands do.
    static func checkFiles(_ settings: Settings, noting mistakes: inout Mistakes) {
        func isPresent(_ setting: Setting) -> Bool {
            if case .file? = settings.values[setting]?.source { true } else { false }
        }
        let cluster = isPresent(.clientFile) ? mistakes.attempt { try clientFile(settings)?.cluster } ?? 0 : 0
        if isPresent(.tokenFile) || isPresent(.token) { mistakes.attempt { try shownToken(settings) } }
        if isPresent(.operatorFile) { mistakes.attempt { try operatorKeys(settings, cluster) } }
    }

    /// The token, or an empty string if none is set.
    static func shownToken(_ settings: Settings) throws(CLIError) -> String { try token(settings, for: .user) }

    private static func token(_ settings: Settings, for role: Role) throws(CLIError) -> String {
        let setting = settings.rank(of: .tokenFile) < settings.rank(of: .token) ? Setting.tokenFile : .token
        guard settings.rank(of: setting) < .max else { return "" }
        switch role {
        case .user: break
        case .operator, .nobody: return ""
        case .admin, .speaker: if settings.rank(of: .operatorFile) <= settings.rank(of: setting) { return "" }
        }
        var text = settings[setting] ?? ""
        var place = settings.sourceName(of: setting)
        if setting == .tokenFile {
            place = "the token file \(text.inOneLine) (from \(place))"
            FileReaders.warn(of: UserDirectories.expanded(text))
            text = try read(.tokenFile, .token, settings).trimmingCharacters(in: .whitespacesAndNewlines)
        }
        if let problem = TokenText.problem(text) { throw CLIError(.wrongUsage, "\(place): \(problem)") }
        return text
    }

    /// Reads the file that a setting names.
    private static func read(_ setting: Setting, _ kind: InputKind, _ settings: Settings) throws(CLIError) -> String {
        do throws(InputError) {
            return try InputFile.text(UserDirectories.expanded(settings[setting] ?? ""), kind)
        } catch {
            let words =
                "\(setting.key.replacing("-", with: " ")) \(error.place) (from \(settings.sourceName(of: setting)))"
            throw CLIError(.wrongUsage, "the \(words) \(error.problem)")
        }
    }

    private static func operatorKeys(_ settings: Settings, _ cluster: UInt64) throws(CLIError) -> CurveKeyPair {
        guard let path = settings[.operatorFile].map(UserDirectories.expanded) else {
            throw CLIError(
                .wrongUsage,
                """
                this command needs the operator file of the cluster. Name it with --operator-file (or STARLING_OPERATOR_FILE). \
                If `starling setup` made this machine a server, run the command with `sudo`.
                """)
        }
        guard !isLocked(path) else {
            throw CLIError(
                .notPermitted,
                "this command needs the operator file \(path.inOneLine), which you may not read. Run it with sudo.")
        }
        FileReaders.warn(of: path)
        do throws(InputError) {
            let key = try OperatorKey.read(from: path)
            guard cluster == 0 || key.cluster.rawValue == cluster else {
                throw InputError(
                    path, "is of cluster \(key.cluster), but the client file is of cluster \(ClusterID(cluster))")
            }
            return key.keys
        } catch {
            throw CLIError(.wrongUsage, "the operator file is not usable: \(error)")
        }
    }

    /// Whether the file exists, but only another user can read it.
    private static func isLocked(_ path: String) -> Bool { access(path, R_OK) != 0 && errno == EACCES }

    /// Ignores an operator file that the user did not name for this command, if it is of no use here.
    private static func withoutUselessOperator(_ settings: Settings, _ cluster: UInt64, _ role: Role) -> Settings {
        guard let path = settings[.operatorFile].map(UserDirectories.expanded) else { return settings }
        if case .context = settings.values[.operatorFile]?.source, isLocked(path) {
            // Only root can read the file of the machine's own server. Other users need it only for what operators do.
            let hasToken = min(settings.rank(of: .token), settings.rank(of: .tokenFile)) < .max
            switch role {
            case .operator: return settings
            case .admin: return hasToken ? settings.without(.operatorFile) : settings
            case .user, .speaker, .nobody: return settings.without(.operatorFile)
            }
        }
        // The saved context may be of another cluster than a client file with a higher precedence. After a restore, the operator file of this machine
        // may still be that of the former cluster.
        let isFound = if case .context? = settings.values[.operatorFile]?.source { true } else { false }
        guard cluster != 0, isFound || settings.rank(of: .clientFile) < settings.rank(of: .operatorFile),
            let key = try? OperatorKey.read(from: path), key.cluster.rawValue != cluster
        else { return settings }
        return settings.without(.operatorFile)
    }

    /// Without an operator file, root on the machine of a server uses the server's key, which is an operator's, too.
    private static func withServerKey(_ settings: Settings, _ cluster: UInt64) -> Settings {
        guard settings[.operatorFile] == nil, let plan = ServicePaths().plan(ofCluster: cluster) else {
            return settings
        }
        return settings.with(.operatorFile, plan)
    }

    private static func clientFile(_ settings: Settings) throws(CLIError) -> ClientFile? {
        guard let path = settings[.clientFile] else { return nil }
        let text = try read(.clientFile, .plan, settings)
        do throws(ClientFile.Invalid) {
            return try ClientFile(json: Array(text.utf8))
        } catch {
            throw CLIError(.wrongUsage, "\(path.inOneLine): \(error)")
        }
    }

    /// - Precondition: the setting is set.
    static func endpoints(of place: Setting, _ settings: Settings) throws(CLIError) -> [ServerEndpoint] {
        try endpoints(try settings.required(place), place, settings)
    }

    private static func endpoints(_ text: String, _ place: Setting, _ settings: Settings) throws(CLIError)
        -> [ServerEndpoint]
    {
        var endpoints: [ServerEndpoint] = []
        for item in text.split(separator: ",", omittingEmptySubsequences: false) {
            do throws(Endpoint.Invalid) {
                endpoints.append(ServerEndpoint(try Endpoint(reading: item.filter { !$0.isWhitespace })))
            } catch {
                throw CLIError(.wrongUsage, "\(settings.origin(of: place)): \(error)")
            }
        }
        return endpoints
    }

    func client() throws(CLIError) -> StarlingClient {
        var settings = ClientSettings()
        settings.cluster = cluster
        settings.operationTimeout = timeout
        settings.keys = keys
        settings.token = token
        settings.user = user
        settings.prefersLeader = prefersLeader
        settings.startsAnywhere = startsAnywhere
        do throws(ZeroMQError) {
            return try StarlingClient(servers: endpoints, settings: settings)
        } catch {
            throw CLIError(.failed, "no connection can be made: \(error)")
        }
    }

    /// Passes a client to `body`, and closes it afterwards.
    func withClient<Result>(_ body: (StarlingClient) async throws -> Result) async throws -> Result {
        let client = try client()
        do {
            let result = try await body(client)
            await client.close()
            return result
        } catch {
            await client.close()
            throw error
        }
    }
}

extension ConnectionOptions {
    func withClient<Result>(
        as role: ClusterAddress.Role = .user, _ body: (StarlingClient) async throws -> Result
    ) async throws -> Result {
        try await ClusterAddress(try settings(), as: role).withClient(body)
    }
}
