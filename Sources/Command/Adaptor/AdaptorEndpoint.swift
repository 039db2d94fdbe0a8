import ClusterStatus
import HTTPServer
import LegacyClients
import StarlingClient
import TupleSpace
import ZeroMQ

/// One of the addresses at which `starling adaptor` listens, with its own connection to the cluster.
struct AdaptorEndpoint: Sendable {
    enum Kind: Sendable {
        case user(AdaptorFile)
        case shared
        case names(sharedDoor: String)
    }

    var kind: Kind
    var name: String
    var origin: String
    var address: ListenAddress

    /// Runs until the task is cancelled and the calls in progress have ended.
    func run(_ connection: ConnectionOptions) async throws {
        let role: ClusterAddress.Role = if case .user = kind { .speaker(for: name) } else { .nobody }
        try await connection.withClient(as: role) { client in
            // If the cluster cannot be reached, fail now rather than at the first call.
            _ = try await client.count(.init([.any]), in: "blog")
            let (ports, opened) = AsyncStream.makeStream(of: Int.self)
            try await withThrowingTaskGroup(of: Void.self) { group in
                group.addTask {
                    defer { opened.finish() }
                    try await server(client).run { opened.yield($0) }
                }
                group.addTask {
                    for await port in ports {
                        try await connection.withClient(as: .nobody) { try await accompany(client, open: $0, port) }
                    }
                }
                try await group.waitForAll()
            }
        }
    }

    private func server(_ client: StarlingClient) -> AdaptorServer {
        var configuration = AdaptorConfiguration(host: address.host, port: Int(address.port))
        switch kind {
        case .user(let adaptor):
            configuration.clients = adaptor.clients
            return AdaptorServer(store: client, configuration: configuration)
        case .shared: return AdaptorServer(store: client, configuration: configuration)
        case .names(let sharedDoor):
            return AdaptorServer(
                namesIn: client, sharedDoor: sharedDoor, servers: { try await Self.servers(client) },
                configuration: configuration)
        }
    }

    private static func servers(_ client: StarlingClient) async throws -> [(name: String, uri: String)] {
        try await client.clusterStatus().members
            .filter { $0.isReachable && !$0.httpAddress.isEmpty }.map { ($0.name, "http://\($0.httpAddress)") }
    }

    /// Sends notifications and registers the user, once the port is open.
    /// - Parameter open: a client without rights, which sees only what everybody may read.
    private func accompany(_ client: StarlingClient, open: StarlingClient, _ port: Int) async throws {
        guard case .user(let adaptor) = kind else {
            return Terminal.line("an adaptor for \(name) at http://\(Endpoint(host: address.host, port: UInt16(port)))")
        }
        let uri = "http://\(Endpoint(host: adaptor.host, port: UInt16(port)))"
        let name = name
        let sender = try DatagramSender()
        let notifier = try Notifier(
            NotifierConfiguration(
                name: name, start: adaptor.uri ?? uri, adapter: uri, addresses: adaptor.notified,
                filters: adaptor.filters),
            store: client, open: open, sender: sender, onNotice: { Terminal.progress("\($0)\n") })
        Terminal.line("\(name)'s adaptor at \(uri)")
        async let notifying: Void = notifier.run()
        await Registration(store: client, name: name, start: adaptor.uri ?? uri, adapter: uri).run()
        await notifying
    }
}
