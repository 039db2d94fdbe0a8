import Cluster
import ClusterStatus
import Foundation
import Glibc
import InputFiles
import Raft
import WriteAheadLog
import ZeroMQ

/// Finds or makes the plan of a server.
enum PlanSource {
    /// Reads the file from `--plan`, or the one that a server keeps with its data after it has joined.
    static func read(_ path: String) throws(CLIError) -> ServerPlan {
        do throws(InputError) {
            return try ServerPlan.read(from: path)
        } catch {
            throw CLIError(.failed, "the plan is not usable: \(error)\n`starling cluster plan` makes plan files.")
        }
    }

    /// Reads a plan file, and refuses that of another server.
    static func read(_ path: String, name: String) throws(CLIError) -> ServerPlan {
        let plan = try read(path)
        guard plan.name == name else {
            throw CLIError(
                .wrongUsage,
                "the plan file \(path) is for server \(plan.name), not for \(name): each server needs its own")
        }
        return plan
    }

    /// Updates the plan of a server that has joined if its flags give other addresses than at its first start.
    static func renew(_ path: String, _ settings: Settings, name: String) throws -> ServerPlan {
        var plan = try read(path, name: name)
        guard let i = plan.servers.firstIndex(where: { $0.name == name }) else { return plan }
        let before = plan
        if let announced = try ServerAddresses.announced(settings, planned: plan.own) {
            plan = plan.moved(to: announced)
        } else {
            if let peer = settings[.peer] { plan.servers[i].peerAddress = try reachable(peer, .peer, settings) }
            if let client = settings[.client] {
                plan.servers[i].clientAddress = try reachable(client, .client, settings)
            }
            if let http = settings[.http] { plan.servers[i].httpAddress = try reachable(http, .http, settings) }
        }
        if plan != before { try plan.write(to: path) }
        return plan
    }

    private static func reachable(_ address: String, _ setting: Setting, _ settings: Settings) throws(CLIError)
        -> String
    {
        // The server listens at all addresses of its machine. Clients reach it at the host that the other servers use.
        if setting != .peer, let endpoint = Endpoint(address), endpoint.isWildcard,
            let peer = settings[.peer].flatMap({ Endpoint($0) }), !peer.isWildcard
        {
            return Endpoint(host: peer.host, port: endpoint.port).description
        }
        guard let endpoint = Endpoint(address), endpoint.port > 0, !endpoint.isWildcard else {
            throw CLIError(
                .wrongUsage,
                "\(settings.origin(of: setting)): \(address) is not HOST:PORT where the others can reach this server: name that host with --announce"
            )
        }
        return address
    }

    /// Throws if the settings name a plan and also a cluster to join.
    static func requireOne(_ settings: Settings) throws(CLIError) {
        guard settings[.plan] != nil, settings[.join] != nil else { return }
        throw CLIError(
            .wrongUsage,
            "a server begins with a plan or joins a cluster: give either \(settings.sourceName(of: .plan)) or \(settings.sourceName(of: .join))"
        )
    }

    static func pathOfJoined(_ data: String) -> String { LogDirectory<PosixFileSystem>.planFile(in: data) }

    // MARK: - Missing data

    static func isEmpty(_ data: String) -> Bool { LogDirectory.isEmpty(data, files: PosixFileSystem()) }

    /// Throws if the server has no data only because its disk is not mounted. It would begin anew there, perhaps with an empty cluster. Folders that
    /// an interrupted start left below the mount point do not count as data.
    /// - Parameter mounts: only a new server needs them. To find them, it follows the paths of all mounts, which hangs if a network disk does.
    static func requireDisk(of data: String, _ mounts: @autoclosure () -> MountPoints = .current) throws(CLIError) {
        guard LogDirectory.isNew(data, files: PosixFileSystem()), let point = mounts().missing(above: data) else {
            return
        }
        throw CLIError(
            .failed,
            "the data directory \(data) has no data, because the disk that /etc/fstab has for \(point) is not mounted: `mount \(point)`"
        )
    }

    /// The error for a server that has neither a plan nor a cluster to join. It does not count as wrong usage, because service managers start a server
    /// again only after other failures. It must start once the disk with its data is mounted.
    static func missingPlan(of name: String, data: String) -> CLIError {
        if access(data, R_OK | X_OK) != 0, errno == EACCES {
            return CLIError(
                .failed, "the data directory \(data) cannot be read: only root and its owner may (`ls -ld \(data)`)")
        }
        return CLIError(
            .failed,
            """
            the data directory \(data) \(isEmpty(data) ? "is empty" : "has no plan"), and the settings name neither a plan nor a cluster. \
            Has server \(name) run before? Then mount the disk with its data. A new server needs --plan, the file that \
            `starling cluster plan` made for it, or --join, to become a member of a cluster that runs.
            """)
    }

    /// The addresses that a new server announces to the cluster that it joins.
    private static func addresses(_ settings: Settings, _ status: ClusterStatus) throws(CLIError) -> [String] {
        var addresses = try ServerAddresses.announced(settings).map { [$0.peer, $0.client, $0.http] } ?? []
        let source = addresses.isEmpty ? Setting.peer : .announce
        for setting in [Setting.peer, .client, .http] where source == .peer {
            addresses.append(try reachable(try settings.required(setting), setting, settings))
        }
        guard let peer = Endpoint(addresses[0]) else { return addresses }
        let place = "\(settings.origin(of: source)): \(peer.host)"
        if source == .peer, try ListenAddress(addresses[0], place, isOpen: true).isForeign {
            throw CLIError(
                .failed,
                "\(place) is not an address of this machine. Behind NAT, give --announce \(peer.host) instead of --peer, --client and --http"
            )
        }
        if source == .peer ? Machine.meansLoopback(peer.host) : peer.isLoopback,
            !status.members.allSatisfy({ Machine.has(ServerAddresses($0.member).host) })
        {
            throw CLIError(
                .wrongUsage,
                "\(place) means loopback here, which the other servers cannot reach: give this machine's address")
        }
        return addresses
    }

    /// Makes the keys and the plan of a server that joins. The plan lists only this server.
    static func make(_ settings: Settings, name: String, data: String, _ status: ClusterStatus) throws(CLIError)
        -> ServerPlan
    {
        let addresses = try addresses(settings, status)
        do {
            let keys = try CurveKeyPair.generate()
            let own = PlannedServer(
                name: name, peerAddress: addresses[0], clientAddress: addresses[1], httpAddress: addresses[2],
                publicKey: keys.publicKey)
            let plan = ServerPlan(
                cluster: status.id, name: name, keys: keys, servers: [own],
                operators: status.operators)
            // The directory will contain the data of all users, so only its owner may read it.
            try FileManager.default.createDirectory(
                atPath: data, withIntermediateDirectories: true, attributes: [.posixPermissions: 0o700])
            guard isEmpty(data) else {
                let others = try FileManager.default.contentsOfDirectory(atPath: data)
                throw CLIError(
                    .failed,
                    "the data directory \(data) is not empty, and holds no server that joined: \(others.sorted().prefix(3).joined(separator: ", "))"
                )
            }
            try plan.write(to: pathOfJoined(data))
            return plan
        } catch let failure as CLIError {
            throw failure
        } catch {
            throw CLIError(.failed, "the keys of server \(name) cannot be kept in \(data): \(error)")
        }
    }
}
