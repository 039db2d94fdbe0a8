import Cluster
import Foundation
import InputFiles
import PluralNouns
import Raft
import Sodium
import ZeroMQ

/// The servers of the setting `cluster-servers`, with the keys that follow from the shared secret. docs/formats/plan-files.md has the derivation.
struct ServerNames: Sendable {
    struct Entry: Sendable {
        var server: PlannedServer
        var keys: CurveKeyPair
    }

    /// Anybody who sees a public key can test guesses of the secret, so it must be long.
    static let shortestSecret = 32

    /// In order of name.
    let all: [Entry]
    let own: Entry
    /// This server's keys under the setting `former-cluster-secret`.
    let formerKeys: CurveKeyPair?
    /// How the user has set the name, the list and the secret, for messages.
    let nameSetting: String
    let listSetting: String
    let secretSetting: String

    var others: [Entry] { all.filter { $0.server.name != own.server.name } }
    /// The name of the only server that may found the cluster.
    var founder: String { all[0].server.name }
    /// The list in a form that is equal at all servers that agree on it.
    var text: String { all.map { "\($0.server.name)=\($0.server.peerAddress)" }.joined(separator: ",") }
    /// The message of a server that does not find itself at its listed address.
    var wrongAddress: String {
        "\(own.server.clientAddress) does not lead to this server: correct \(nameSetting) or \(listSetting)"
    }

    init(_ settings: Settings) throws(CLIError) {
        let placements = try Self.placements(settings)
        let (secret, setting) = try Self.secret(settings)
        listSetting = settings.sourceName(of: .clusterServers)
        secretSetting = settings.sourceName(of: setting)
        nameSetting = settings.sourceName(of: .name)
        var all: [Entry] = []
        for place in placements {
            guard let keys = Self.keys(of: place.name, secret) else {
                throw CLIError(.failed, "no key can be made for server \(place.name)")
            }
            all.append(Entry(server: ServerAddresses(place).server(place.name, keys.publicKey), keys: keys))
        }
        let name = try settings.required(.name)
        guard let own = all.first(where: { $0.server.name == name }) else {
            throw CLIError(
                .wrongUsage,
                "\(settings.origin(of: .name)): \(name) is not among the servers of \(listSetting) (\(placements.map(\.name).joined(separator: ", "))): correct the name, or add it to the list at all servers"
            )
        }
        self.all = all
        self.own = own
        formerKeys = settings[.formerClusterSecret].flatMap {
            Self.keys(of: name, Array($0.trimmingCharacters(in: .whitespacesAndNewlines).utf8))
        }
    }

    private static func keys(of name: String, _ secret: [UInt8]) -> CurveKeyPair? {
        CurveKeyPair(secretKey: SHA256.authenticationCode(of: Array("starling server key 1 \(name)".utf8), key: secret))
    }

    /// Reads the list, and checks that no other setting contradicts it.
    static func placements(_ settings: Settings) throws(CLIError) -> [ServerPlacement] {
        let wrong = { (problem: String) in CLIError(.wrongUsage, "\(settings.origin(of: .clusterServers)): \(problem)")
        }
        for other in [Setting.plan, .join, .announce] where settings[other] != nil {
            throw wrong("the list has the names and addresses of all servers: remove \(settings.sourceName(of: other))")
        }
        guard try settings.flag(.curve), try ServePlan.transport(settings) != .http else {
            throw wrong("the list needs `transport: zeromq` and `curve: yes`; otherwise use `starling cluster plan`")
        }
        var placements: [ServerPlacement] = []
        for item in try settings.required(.clusterServers).split(separator: ",", omittingEmptySubsequences: false) {
            guard let place = placement(item.filter { !$0.isWhitespace }) else {
                throw wrong(
                    "\"\(item)\" is not a host name such as a.example, nor NAME=HOST:PORT as in a=10.0.0.1:7440")
            }
            guard !placements.contains(where: { $0.name == place.name || $0.peerAddress == place.peerAddress }) else {
                throw wrong("\"\(item)\" repeats a name or an address: give each server its own, as NAME=HOST:PORT")
            }
            placements.append(place)
        }
        guard placements.count <= Configuration.maximumVoters else {
            throw wrong("name at most \(Configuration.maximumVoters, "server"), not \(placements.count)")
        }
        return placements.sorted { $0.name < $1.name }
    }

    /// The first label of a host name is the server's name, unless the item has another one.
    private static func placement(_ item: String) -> ServerPlacement? {
        guard let sign = item.firstIndex(of: "=") else {
            let place = ServerPlacement(name: String(item.prefix { $0 != "." && $0 != ":" }), at: item)
            return place.flatMap { Endpoint(host: $0.host, port: 1).isName ? $0 : nil }
        }
        return ServerPlacement(name: String(item[..<sign]), at: String(item[sign...].dropFirst()))
    }

    private static func secret(_ settings: Settings) throws(CLIError) -> ([UInt8], Setting) {
        let remedy = "make one with `openssl rand -hex 32`, and give the same to all servers"
        let isFile = settings.rank(of: .clusterSecretFile) < settings.rank(of: .clusterSecret)
        let setting = isFile ? Setting.clusterSecretFile : .clusterSecret
        guard let text = isFile ? try ServePlan.text(of: setting, .password, settings) : settings[setting] else {
            throw CLIError(
                .wrongUsage,
                "\(settings.origin(of: .clusterServers)) needs a secret in \(Setting.clusterSecret.environmentName) or --cluster-secret-file: \(remedy)"
            )
        }
        let secret = text.trimmingCharacters(in: .whitespacesAndNewlines)
        guard secret.count >= shortestSecret else {
            throw CLIError(
                .wrongUsage,
                "\(settings.origin(of: setting)): the secret has \(secret.count, "character"), and needs at least \(shortestSecret): \(remedy)"
            )
        }
        return (Array(secret.utf8), setting)
    }
}
