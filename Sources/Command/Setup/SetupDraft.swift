import Cluster
import ClusterStatus
import Foundation
import HTTPServer
import WebBasics
import ZeroMQ

/// The plan before `setup` asks any questions. It comes from flags, from the invitation, and from what is on this machine.
struct SetupDraft {
    var plan: SetupPlan
    /// The values in the server's current settings file; empty if there is none.
    let former: [Setting: String]
    /// The plan in the server's data directory, or nil if there is none. Then this is a new server.
    let kept: ServerPlan?
    /// The failover that the server has now.
    let formerFailover: Failover?
    let backups: BackupSetup

    init(_ command: SetupCommand, _ joining: JoinTarget?, paths: ServicePaths = .init()) throws(CLIError) {
        let servers = paths.servers
        let name = joining?.invitation.name ?? command.name ?? (servers.count == 1 ? servers[0] : "a")
        let path = paths.settings(of: name)
        former = try OptionalFile.exists(path) ? ConfigFile(path: path).values : [:]
        kept = try paths.storedPlan(of: name)
        formerFailover = try FailoverFolder(paths).failover(of: name)
        var plan = SetupPlan(name: name, settings: former, paths: paths) ?? SetupPlan(name: name, address: "")
        plan.paths = paths
        if let address = command.address { plan.address = address }
        if plan.address.isEmpty, let own = kept.flatMap({ Endpoint($0.own.peerAddress) }) { plan.address = own.host }
        // The member's network is the one by which the servers reach each other.
        if plan.address.isEmpty, let neighbour = joining.flatMap({ Machine.neighbour(of: $0.address.host) }) {
            plan.address = neighbour
        }
        if plan.address.isEmpty { plan.address = Machine.addresses().first?.description ?? "127.0.0.1" }
        if let listen = command.listen {
            plan.listen = listen == plan.address ? nil : listen
        } else if command.forwarded, command.address != nil, !Machine.has(plan.address) {
            plan.listen = plan.listen ?? "*"
        }
        if let joining {
            plan.start = try joining.start(of: kept)
            plan.publicAddress = plan.publicAddress ?? joining.status.publicAddress.flatMap { PublicAddress($0) }
        } else {
            plan.start = try Self.start(plan, former, kept)
        }
        if let text = command.publicAddress { plan.publicAddress = try Self.publicAddress(text) }
        if let pages = command.pages { plan.pages = pages }
        plan.acmeServer = command.acmeServer ?? plan.acmeServer
        plan.acmeEmail = command.email ?? plan.acmeEmail
        plan.failover = try command.failover(after: formerFailover)
        plan.isForwarded = command.forwarded || plan.isForwarded && !command.dnsFailover
        backups = try BackupSetup(command, former: former, paths: paths)
        plan.backups = backups.newPlace
        plan.sharesObjectStore = former[.objectStore] != nil || backups.place.folder == nil
        self.plan = plan
    }

    /// Proposes the machine's new address, if the former one is gone and the server has moved there by itself.
    mutating func replaceLostAddress() async {
        guard let kept, plan.start == .member, plan.listen == nil, Machine.lacks(plan.address),
            let successor = Machine.successor(of: plan.address)
        else { return }
        var moved = plan
        moved.address = successor
        let status = try? await moved.ownServer(kept).withClient { try await $0.clusterStatus() }
        if status?.own.map({ ServerAddresses($0.member).host }) == successor { plan = moved }
    }

    /// How a server that joins no cluster now finds its own one.
    private static func start(
        _ plan: SetupPlan, _ former: [Setting: String], _ kept: ServerPlan?
    ) throws(CLIError) -> SetupPlan.Start {
        if case .joining = plan.start { return plan.start }
        let data = plan.paths.data(of: plan.name)
        let reset = "To start over without it, run `sudo starling setup --reset` first."
        guard let kept else {
            guard plan.start == .plan else {
                throw CLIError(
                    .failed,
                    "server \(plan.name) was set up here, and its data is not in \(data). If a disk is missing, mount it. \(reset)"
                )
            }
            let hasData = try OptionalFile.exists(data + "/identity")
            guard former[.plan] != nil || !hasData else {
                throw CLIError(
                    .failed,
                    "\(data) has the data of a server, but not its plan file: copy that to \(data)/plan.json. \(reset)")
            }
            return .plan
        }
        // An earlier setup was interrupted before it had moved the plan.
        if let path = former[.plan], (try? ServerPlan.read(from: path))?.cluster == kept.cluster { return .plan }
        if plan.paths.isOfCluster(kept.cluster) { return .member }
        // A backup was restored, or a survivor became a cluster of its own.
        guard kept.own.clientAddress == plan.clientAddress.description else {
            throw CLIError(
                .failed,
                "the data in \(data) is for a server with the client address \(kept.own.clientAddress), and not \(plan.clientAddress): restore it with a plan for this address"
            )
        }
        return .member
    }

    /// - Parameter text: the address, with or without `https://`.
    static func publicAddress(_ text: String) throws(CLIError) -> PublicAddress {
        guard let address = PublicAddress(text.contains("://") ? text : "https://\(text)"), address.isSecure else {
            throw CLIError(
                .wrongUsage, "\"\(text)\" is not a site address such as https://starling.example")
        }
        return address
    }
}
