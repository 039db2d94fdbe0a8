import CommandArguments
import Cluster
import ClusterStatus
import Foundation
import InputFiles
import Raft
import StarlingClient
import ZeroMQ

struct ClusterRotateKeyCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "rotate-key", abstract: "Replace a server's key without interrupting the cluster.",
        discussion: """
            Do this on the server's machine, where its plan file is (DATA/plan.json for a server that joined), in three \
            steps:

              starling cluster rotate-key a --plan a.plan.json --operator-file operator.json
              (restart the server)
              starling cluster rotate-key a --plan a.plan.json --operator-file operator.json

            The first command creates a key, lets the cluster accept it beside the old one, and writes it into the plan \
            file. The last one checks that the server uses the new key, revokes the old one, and writes the new one into \
            the client file that it was given, which other machines need afterwards. You may repeat each.
            """)

    @Argument(help: ArgumentHelp("The member's name.", valueName: "name"))
    var name: String
    @Option(help: ArgumentHelp("The server's plan file, which is changed.", valueName: "file"))
    var plan: String
    @OptionGroup var connection: ConnectionOptions

    func run() async throws {
        let settings = try connection.settings()
        guard settings[.clusterServers] == nil else {
            throw CLIError(
                .wrongUsage,
                "nothing was changed: the servers of \(settings.sourceName(of: .clusterServers)) derive their keys from their secret, and would not start with another key"
            )
        }
        let path = UserDirectories.expanded(plan)
        let present = try ServerPlan.read(from: path)
        guard present.name == name else {
            throw CLIError(.wrongUsage, "\(plan) is the plan of server \(present.name), not of \(name)")
        }
        var address = try ClusterAddress(settings, as: .operator)
        address.alsoTry(present.keys.publicKey)
        let timeout = address.timeout
        try await address.withClient { client in
            let member = try await client.clusterStatus().member(name)
            guard !member.publicKey.isEmpty else {
                throw CLIError(.failed, "the cluster runs without encryption: there are no keys to change")
            }
            let key = present.keys.publicKey.z85
            if key == member.nextPublicKey {
                try await finish(member, client, within: timeout)
                return tell(present.keys.publicKey, settings[.clientFile].map(UserDirectories.expanded) ?? "")
            }
            guard key == member.publicKey else {
                throw CLIError(
                    .failed,
                    "the cluster has a different key for \(name) than \(plan): is the server started with this file?"
                )
            }
            try await begin(present, member, path, client)
        }
    }

    private func begin(
        _ present: ServerPlan, _ member: MemberStatus, _ path: String, _ client: StarlingClient
    ) async throws {
        // Save the new key before the cluster learns of it. After an interrupted attempt, use the saved key again.
        let draft = path + ".next"
        let new: ServerPlan
        // Use only the keys in that file, because the plan may have changed since.
        if try OptionalFile.exists(draft), case let keys = try ServerPlan.read(from: draft).keys,
            keys != present.keys
        {
            new = present.replacing(keys)
        } else {
            new = present.replacing(try CurveKeyPair.generate())
            try new.write(to: draft)
        }
        let key = new.keys.publicKey
        Terminal.line("\(name) gets the key \(key) in addition to its current one, \(member.publicKey)")
        if member.nextPublicKey != key.z85 {
            _ = try await ClusterChange(client: client).perform(.change([.setNextKey(member.id, key.bytes)])) {
                status in
                status.find(name)?.nextPublicKey == key.z85
            }
        }
        try new.write(to: path)
        try? FileManager.default.removeItem(atPath: draft)
        Terminal.line(
            "all members accept both; the new one is in \(plan). Start \(name) again, then repeat this command.")
    }

    private func finish(
        _ member: MemberStatus, _ client: StarlingClient, within timeout: UInt64
    ) async throws {
        guard let next = member.nextPublicKey.flatMap({ CurvePublicKey(z85: $0) }),
            let endpoint = ServerEndpoint(member.clientAddress, publicKey: next)
        else { throw CLIError(.failed, "\(name)'s address \(member.clientAddress), or its key, cannot be used") }
        guard try await Self.answers(endpoint, within: timeout) else {
            throw CLIError(
                .failed,
                "\(name) does not answer at \(member.clientAddress) with its new key. Start it again with \(plan), then repeat this command."
            )
        }
        _ = try await ClusterChange(client: client).perform(.change([.adoptNextKey(member.id)])) { status in
            status.find(name).map { $0.publicKey == next.z85 && $0.nextPublicKey == nil } ?? false
        }
    }

    /// Writes the new key into the client file, too. With the old key, nobody could ask a cluster of one server for a new file.
    private func tell(_ key: CurvePublicKey, _ clientFile: String) {
        do throws(InputError) {
            var plan = try ClientPlan.read(from: clientFile)
            for i in plan.servers.indices where plan.servers[i].name == name { plan.servers[i].publicKey = key }
            try NewFile.replace(clientFile, [UInt8](try plan.encoded()), mode: 0o644)
            Terminal.line(
                "\(name) has only its new key now. Other machines need a copy of the client file \(clientFile)")
        } catch {
            Terminal.line("\(name) has only its new key now. Put it into the client files: \(key)")
            Terminal.progress("\(error)\n")
        }
    }

    /// Whether the server answers at the endpoint. Only the owner of the endpoint's key can.
    private static func answers(_ endpoint: ServerEndpoint, within timeout: UInt64) async throws -> Bool {
        var settings = ClientSettings()
        settings.operationTimeout = timeout
        let client = try StarlingClient(servers: [endpoint], settings: settings)
        let isPresent = (try? await client.status()) != nil
        await client.close()
        return isPresent
    }
}

extension ClusterAddress {
    /// Makes the client try the new key, too. The client file still has the old one, and this may be the only server.
    fileprivate mutating func alsoTry(_ key: CurvePublicKey) {
        let known = endpoints.compactMap(\.publicKey)
        guard !known.isEmpty, !known.contains(key) else { return }
        endpoints += endpoints.map { ServerEndpoint($0.address, publicKey: key) }
    }
}

extension ServerPlan {
    func replacing(_ keys: CurveKeyPair) -> ServerPlan {
        var new = self
        new.keys = keys
        for i in new.servers.indices where new.servers[i].name == name { new.servers[i].publicKey = keys.publicKey }
        return new
    }
}
