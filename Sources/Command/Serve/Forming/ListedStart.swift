import Cluster
import ClusterStatus
import Foundation
import Gateways
import Glibc
import InputFiles
import Raft
import StarlingThreads
import WriteAheadLog

/// The start of a server that has a list of servers and a secret instead of a plan file.
///
/// An empty server writes nothing until a `RollCall` lets it found a cluster of one, or join the running cluster. It always gets a new node id, so it
/// never votes for a predecessor that lost its disk. The cluster's id is random: a later site with the same secret is not mistaken for this one.
struct ListedStart: Sendable {
    let names: ServerNames
    /// Answers health probes until the server opens its pages.
    let probes: StartingPort
    /// The other members when this server started; empty if none answered.
    private(set) var members: [Member] = []
    /// The address of the pages for others, if it is not the listed one.
    let announcedHTTP: String?
    let data: String
    private let log: ServerLog

    /// Returns when the data directory has a plan; nil if the settings have no list.
    static func begin(_ settings: Settings) async throws -> ListedStart? {
        guard settings[.clusterServers] != nil else {
            _ = try ServerAddresses.announcedHTTP(settings)
            return nil
        }
        var start = try ListedStart(settings)
        let kept = try storedPlan(start.names, in: start.data)
        let client = try start.address(.client, start.names.own.server.clientAddress, settings)
        let http = try start.address(.http, start.names.own.server.httpAddress, settings)
        // The service manager may hold the port open. Other obstacles are reported when the server opens its ports.
        if http.obstacle == nil {
            try await start.probes.open(
                host: http.host, port: Int(http.port), certificate: ServePlan.webCertificate(settings),
                logger: start.log.logger)
        }
        var status: ClusterStatus?
        if let kept {
            if kept.servers.count > 1 { status = await RollCall.take(start.names).cluster }
            if status?.id != kept.cluster { status = nil }
        } else {
            status = try await start.wait(at: client)
            try start.writePlan(joining: status)
        }
        let name = start.names.own.server.name
        start.members = status?.members.map(\.member).filter { $0.name != name } ?? []
        start.probes.report("this server reads its data")
        return start
    }

    private init(_ settings: Settings) throws(CLIError) {
        try SettingsCheck.requireServer(settings)
        names = try ServerNames(settings)
        log = try ServerLog(settings, server: names.own.server.name)
        data = UserDirectories.expanded(try settings.required(.data))
        announcedHTTP = try ServerAddresses.announcedHTTP(settings)
        probes = StartingPort()
    }

    private func address(_ setting: Setting, _ listed: String, _ settings: Settings) throws(CLIError) -> ListenAddress {
        try ServePlan.address(setting, settings, listed, isOpen: settings.isOpen())
    }

    /// The plan of a server that has data; nil if it is empty.
    static func storedPlan(_ names: ServerNames, in data: String) throws(CLIError) -> ServerPlan? {
        try PlanSource.requireDisk(of: data)
        let files = PosixFileSystem()
        // A directory with a log, or with half of a restore, is not empty even if its identity is missing.
        if LogDirectory.isNew(data, files: files), (try? LogDirectory.examine(data, files: files)) != nil { return nil }
        let path = PlanSource.pathOfJoined(data)
        guard FileManager.default.fileExists(atPath: path) else {
            throw CLIError(
                .failed,
                "the data directory \(data) cannot be read, or has files that were not made with \(names.listSetting): start its server with --plan as before, or give an empty directory with --data"
            )
        }
        let plan = try PlanSource.read(path)
        guard plan.name == names.own.server.name else {
            throw CLIError(
                .wrongUsage,
                "the data in \(data) belongs to server \(plan.name), not to \(names.own.server.name): correct \(names.nameSetting), or give this server its own data directory. Nothing was changed."
            )
        }
        guard plan.keys == names.own.keys || plan.keys == names.formerKeys else {
            throw CLIError(
                .wrongUsage,
                "the data in \(data) was not made with the secret of \(names.secretSetting): give the original secret, or start without \(names.listSetting). To change the secret, put the original into \(Setting.formerClusterSecret.environmentName). Nothing was changed."
            )
        }
        return plan
    }

    /// - Returns: the cluster to join; nil if this server founds it.
    private func wait(at client: ListenAddress) async throws -> ClusterStatus? {
        let port = EmptyServerPort()
        let deciding = Task {
            defer { port.close() }
            return try await decide()
        }
        do {
            try await blocking { [names] () throws in try port.run(at: client.endpoint, names) }
        } catch {
            deciding.cancel()
            throw CLIError(
                .failed, "\(client.name): cannot listen for clients at \(client): \(client.obstacle ?? "\(error)")")
        }
        return try await deciding.value
    }

    private func decide() async throws -> ClusterStatus? {
        var told: [String] = []
        while true {
            switch await nextDecision() {
            case .found: return nil
            case .join(let status): return status
            case .wait(let reasons):
                for reason in reasons where !told.contains(reason) { log.warn("waiting: \(reason)") }
                told = reasons
                probes.report(reasons.joined(separator: "; "))
            }
            // Each decision needs new answers, and a server that starts notifies nobody.
            try await Task.sleep(for: .milliseconds(500))
        }
    }

    /// The data directory keeps the server's name for good. So the server first checks that the address of this name leads to an empty server.
    private func nextDecision() async -> RollCall.Decision {
        let decision = await RollCall.take(names).decision
        if case .wait = decision { return decision }
        guard await names.own.ask() == .empty(list: names.text) else { return .wait(reasons: [names.wrongAddress]) }
        return decision
    }

    /// The founder's plan lists only itself, and the plans of the others list all. So a restart knows whether the server founds or joins.
    private func writePlan(joining status: ClusterStatus?) throws {
        let own = names.own
        let plan = ServerPlan(
            cluster: status?.id ?? ClusterID(.random(in: 1 ... .max)), name: own.server.name, keys: own.keys,
            servers: status == nil ? [own.server] : names.all.map(\.server), operators: status?.operators ?? [])
        do {
            try FileManager.default.createDirectory(
                atPath: data, withIntermediateDirectories: true, attributes: [.posixPermissions: 0o700])
        } catch {
            throw CLIError(.failed, "the data directory \(data) cannot be made: let user \(getuid()) write there")
        }
        try plan.write(to: PlanSource.pathOfJoined(data))
        log.say(
            status == nil
                ? "all listed servers are empty: this one founds cluster \(plan.cluster)"
                : "cluster \(plan.cluster) runs: this server joins it as a new member")
    }

    func complete(_ plan: inout ServePlan) {
        plan.listed = self
        plan.announced = ServerAddresses(names.own.server)
        if let announcedHTTP { plan.announced?.http = announcedHTTP }
        plan.mustBeMember = false
        plan.configuration.joins = plan.configuration.plan.servers.count > 1
        if plan.configuration.memberFile.isEmpty { plan.configuration.memberFile = members }
    }

    /// Writes the file with which commands and programs find the servers. A full disk must not keep the server from starting.
    func writeClientFile(of cluster: ClusterID, _ configuration: ServerConfiguration) {
        let tlsName = ClientPlan.tlsName(
            hasSecurePages: configuration.hasSecurePages, publicAddress: configuration.publicAddress)
        do throws(InputError) {
            let file = try ClientPlan(cluster: cluster, servers: names.all.map(\.server), tlsName: tlsName).encoded()
            try NewFile.replace("\(data)/\(ClusterPlan.clientFileName)", Array(file), mode: 0o644)
        } catch {
            log.warn("\(error)")
        }
    }
}
