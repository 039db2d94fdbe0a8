import OutgoingHTTP
import Certificates
import Cluster
import ClusterStatus
import Foundation
import Gateways
import HTTPServer
import InputFiles
import Microblog
import Raft
import Replica
import WriteAheadLog
import ZeroMQ

/// The checked settings of `serve`.
struct ServePlan {
    var configuration: ServerConfiguration
    var peer: ListenAddress
    var client: ListenAddress
    var http: ListenAddress
    /// The address that redirects to the pages, or nil if there is none.
    var httpRedirect: ListenAddress?
    var gateway = GatewayConfiguration()
    var backups: BackupSetting
    var log: ServerLog
    var watch = ProblemWatch.Settings()
    /// Nil if the server does not check the site's name.
    var survey: NameSurvey?
    /// The part of the setup that further machines repeat. Nil if they do not join by invitations.
    var sharedSetup: SetupPlan?
    /// How to join the cluster, if it still has to add this server.
    var joining: (how: JoinRequest, status: ClusterStatus)?
    /// True if the server was told to join but no server answered. It can then start only if it is already a member.
    var mustBeMember = false
    /// Nil unless the server was started with a list of servers.
    var listed: ListedStart?
    /// The addresses that the settings announce; nil if they leave that to the cluster.
    var announced: ServerAddresses?
    /// The address for peers in the settings, if the machine no longer has it.
    var lostAddress: ListenAddress?

    init(_ settings: Settings) async throws {
        try SettingsCheck.requireServer(settings)
        OutgoingProxy.ofProcess = try Self.outgoingProxy(settings)
        let transport = try Self.transport(settings)
        let name = try settings.required(.name)
        log = try ServerLog(settings, server: name)
        let data = UserDirectories.expanded(try settings.required(.data))
        let plan = try await Self.plan(settings, name, data, log, &joining)
        configuration = ServerConfiguration(dataDirectory: data, plan: plan)
        backups = try Self.backups(settings, data)
        if let problem = Self.problemWithBackups(settings) { log.warn(problem) }
        announced = try ServerAddresses.announced(settings, planned: plan.own)
        configuration.joins = settings[.plan] == nil
        mustBeMember = configuration.joins && joining == nil && settings[.members] == nil
        if settings[.members] != nil {
            configuration.memberFile = try Self.members(settings, of: plan.cluster)
        } else if let status = joining?.status {
            configuration.memberFile = status.members.map(\.member)
        }
        let isOpen = try settings.isOpen()
        configuration.isEncrypted = try settings.flag(.curve)
        if transport == .http {
            configuration.transport = .http(
                try Self.certificates(settings, name, data, isNeeded: configuration.isEncrypted))
        }
        // With encryption, only members can connect to this port, because it checks their keys.
        peer = try Self.address(
            .peer, settings, plan.own.peerAddress, isOpen: isOpen || configuration.isEncrypted)
        client = try Self.address(.client, settings, plan.own.clientAddress, isOpen: isOpen)
        // After `operator recover`, the plan of a listed server has the address of `announce-http`, at which it must not listen.
        let own = settings[.clusterServers] == nil ? plan.own : try ServerNames(settings).own.server
        http = try Self.address(.http, settings, own.httpAddress, isOpen: isOpen)
        configuration.peerAddress = peer.description
        configuration.clientAddress = client.description
        gateway = try Self.gateway(settings, http, data)
        if let certificate = gateway.certificate { try Self.check(certificate, settings) }
        try Self.orderCertificate(for: &gateway, settings, data, plan.keys)
        httpRedirect = try Self.redirect(settings)
        try decideAboutStrangers(settings)
        survey = try nameSurvey(settings)
        let checksName = survey != nil
        gateway.renewal?.checksName = checksName
        if settings[.clusterServers] == nil { sharedSetup = SetupPlan(sharing: settings, of: name) }
        watch.heartbeat = try Self.heartbeatAddress(settings)
        if let problem = Self.sharedPorts(ports).first { throw problem }
        configuration.blobs = try Self.objectStorage(settings, data, of: plan.cluster)
        configuration.hasSecurePages = gateway.certificate != nil
        configuration.publicAddress = gateway.publicAddress?.description
        configuration.settings.raft.leaseReads = try settings.flag(.leaseReads)
        configuration.settings.snapshotEntries = try settings.count(.snapshotEntries)
        configuration.settings.trailingEntries = try settings.count(.trailingEntries)
        configuration.settings.trailingBytes = try settings.count(.trailingMebibytes) << 20
        let memory = try settings[.memoryMebibytes].map { _ in UInt64(try settings.count(.memoryMebibytes)) << 20 }
        let room = min(memory ?? ServerMemory.ofMachine(), ServerMemory.ofProcess())
        configuration.settings.useMemory(room)
        gateway.memory = GatewayMemory(bytes: Int(clamping: room))
        gateway.connections = gateway.memory.connections
        let disk = try settings[.diskMebibytes].map { _ in UInt64(try settings.count(.diskMebibytes)) << 20 }
        configuration.settings.useDisk(disk ?? ServerDisk.size(at: data))
        configureMedia(memory: memory ?? ServerMemory.ofMachine())
        configuration.log.segmentBytes = UInt64(try settings.count(.segmentMebibytes, atMost: 1_024)) << 20
    }

    static func transport(_ settings: Settings) throws(CLIError) -> TransportName {
        let text = settings[.transport] ?? ""
        guard let name = TransportName(rawValue: text) else {
            throw CLIError(
                .wrongUsage, "\(settings.origin(of: .transport)): the transport must be zeromq or http, not \"\(text)\""
            )
        }
        return name
    }

    /// Finds the certificate files of a server that has its plan already.
    private static func certificates(
        _ settings: Settings, _ name: String, _ data: String, isNeeded: Bool
    ) throws(CLIError) -> CertificateFiles {
        let plan = settings[.plan].map(UserDirectories.expanded) ?? PlanSource.pathOfJoined(data)
        let directory = URL(fileURLWithPath: plan).deletingLastPathComponent().relativePath
        var files = CertificateFiles(inDirectory: directory, ofServer: name)
        if let path = settings[.certificate] { files.certificate = UserDirectories.expanded(path) }
        if let path = settings[.certificateKey] { files.key = UserDirectories.expanded(path) }
        if let path = settings[.authority] { files.authority = UserDirectories.expanded(path) }
        if isNeeded, !FileManager.default.fileExists(atPath: files.certificate) {
            throw CLIError(
                .failed,
                """
                server \(name) has no certificate: \(files.certificate) is not there. Make one where the authority's key is, \
                with this server's plan file:
                  starling cert node --authority DIRECTORY --plan \(plan.shellWord)
                """)
        }
        return files
    }

    private static func plan(
        _ settings: Settings, _ name: String, _ data: String, _ log: ServerLog,
        _ joining: inout (how: JoinRequest, status: ClusterStatus)?
    ) async throws -> ServerPlan {
        try PlanSource.requireDisk(of: data)
        if let path = settings[.plan] {
            return try PlanSource.read(UserDirectories.expanded(path), name: name)
        }
        let own = PlanSource.pathOfJoined(data)
        let hasJoined = FileManager.default.fileExists(atPath: own)
        guard settings[.join] != nil else {
            if hasJoined { return try PlanSource.read(own, name: name) }
            throw PlanSource.missingPlan(of: name, data: data)
        }
        let how = JoinRequest(address: try ClusterAddress(settings, place: .join), log: log)
        do {
            joining = (how, try await how.status())
        } catch {
            // A server that has joined before knows the other members, and can start.
            guard hasJoined else { throw error }
            log.warn("no server answers at \(settings[.join] ?? ""): going on with what is in \(data)")
        }
        if hasJoined { return try PlanSource.renew(own, settings, name: name) }
        guard let joining else { preconditionFailure("a status, or an error") }
        return try PlanSource.make(settings, name: name, data: data, joining.status)
    }

    /// Reads the members from the output of `starling cluster members --json`.
    private static func members(_ settings: Settings, of cluster: ClusterID) throws(CLIError) -> [Raft.Member] {
        let text = try Self.text(of: .members, .plan, settings)
        let path = settings[.members] ?? ""
        let status: ClusterStatus
        do throws(CLIError) {
            status = try ClusterStatus.read(text)
        } catch {
            throw CLIError(
                .wrongUsage, "the member file \(path) is not what `starling cluster members --json` prints: \(error)")
        }
        guard status.id == cluster else {
            throw CLIError(
                .wrongUsage, "the member file \(path) belongs to cluster \(status.id), not to \(cluster)")
        }
        return status.members.map(\.member)
    }

    /// The address to listen at. An announced host may belong to a router, or not resolve yet, so such a server listens at all addresses.
    static func address(
        _ setting: Setting, _ settings: Settings, _ planned: String, isOpen: Bool
    ) throws(CLIError) -> ListenAddress {
        if let text = settings[setting] { return try ListenAddress(text, settings.origin(of: setting), isOpen: isOpen) }
        if let source = [Setting.announce, .clusterServers].first(where: { settings[$0] != nil }),
            let endpoint = Endpoint(planned), source == .announce || !endpoint.isLoopback
        {
            return try ListenAddress("*:\(endpoint.port)", settings.origin(of: source), isOpen: isOpen)
        }
        return try ListenAddress(planned, "the plan's \(setting.key) address", isOpen: isOpen)
    }
}
