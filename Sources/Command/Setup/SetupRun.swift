import CommandArguments
import Cluster
import ClusterStatus
import Foundation
import Glibc
import InputFiles
import Microblog
import Raft
import ZeroMQ

/// Writes the files, starts the service, and says what to do next.
struct SetupRun {
    let plan: SetupPlan
    let files: SetupFiles
    let joining: JoinTarget?
    let certificate: NewCertificate?
    let failover: FailoverSetup
    let backups: BackupSetup
    let move: SetupMove?
    /// Whether a restart waits until the cluster can do without the server.
    let asksToStop: Bool

    /// - Parameter machines: the number of machines that the cluster will have.
    func perform(machines: Int, flags: String) async throws {
        // The service must be able to read its files, whatever root's umask is. Files with secrets have their own modes.
        umask(0o022)
        try failover.install()
        let hasChanged = !files.changes.isEmpty
        let ordersAgain = try certificate?.prepare() ?? false
        if asksToStop, hasChanged || ordersAgain { try await waitUntilMayStop() }
        try backups.prepare()
        try files.write()
        backups.finish()
        try joining?.reuseWithdrawnKey(plan.paths)
        try givePlan()
        // The server orders its certificate as soon as it starts, so the name has to lead here by then.
        if joining == nil { try await failover.apply() }
        let service = Service(plan.name)
        Terminal.progress("starting server \(plan.name)\n")
        try await service.start(restart: hasChanged || ordersAgain)
        try await move?.perform()
        try givePlan()
        if let joining { try await join(joining) }
        let (connection, status) = try await meetCluster()
        switch plan.start {
        case .plan: try keepPlan()
        case .joining where joining == nil: try requireMembership(status)
        case .joining, .member: break
        }
        let current = FailoverSetup(plan, former: failover.former, status)
        try await current.apply()
        let outcome = await certificate?.wait()
        let steps = await NameAdvice(plan, hosts: current.hosts, status).steps(
            faults: try FailoverFaults(plan: plan).all())
        Terminal.line()
        Terminal.line("Server \(plan.name) runs: \(plan.page)")
        Terminal.line("Its log: sudo journalctl -u starling@\(plan.name)")
        Terminal.line("Its backups: \(backups.place.name)")
        for condition in status.conditions { Terminal.line("But \(condition.text).") }
        current.sayWhatIsNext(isJoining: joining != nil)
        if !steps.isEmpty { Terminal.line() }
        for step in steps { Terminal.line(step) }
        if case .awaitsName? = outcome {
            Terminal.line("The certificate comes by itself, when each address of the name leads to a running server.")
            Terminal.line("Until then, browsers refuse the site and its links.")
        }
        // Say this even without a certificate: the authority may ask the other machines, which must run for that.
        let isEmpty = try await awaitsFirstAccount(connection)
        if isEmpty { try await sayHowToBegin() }
        try sayHowToAddMachines(machines, flags, connection, status)
        if isEmpty || status.siteProblems.contains(where: { $0.kind == .adminUnreachable }) { sayHowToBeTold() }
        if case .failed(let error)? = outcome { throw error }
    }

    private func waitUntilMayStop() async throws {
        guard let objection = try await Service(plan.name).servers().first?.objectionToStop(waiting: .seconds(60))
        else {
            return
        }
        throw CLIError(
            .failed,
            "the settings were not changed, because \(objection). Repair that, or add --force to interrupt the site")
    }

    /// Moves the first server's plan to its data directory, where the other servers have theirs. If the data is lost, the server then does not start.
    /// Otherwise it would begin a new, empty cluster under the old name.
    private func keepPlan() throws {
        guard let written = try settings()[.plan], let bytes = FileManager.default.contents(atPath: written) else {
            return
        }
        try NewFile.replace(storedPlan, Array(bytes), mode: 0o600, forSameReaders: false)
        try givePlan()
        try noteMember()
        try FileManager.default.removeItem(atPath: written)
    }

    private var storedPlan: String { PlanSource.pathOfJoined(plan.paths.data(of: plan.name)) }

    /// Gives the plan in the data directory to the owner of the directory. Root may have copied it there.
    private func givePlan() throws(CLIError) {
        var owner = stat()
        guard FileManager.default.fileExists(atPath: storedPlan), stat(plan.paths.data(of: plan.name), &owner) == 0
        else { return }
        // Unlike `chown`, this does not follow a link. The service could put one there to get a file of root's.
        guard lchown(storedPlan, owner.st_uid, owner.st_gid) == 0 else {
            throw CLIError(.failed, "\(storedPlan) cannot be given to the service: \(String(cString: strerror(errno)))")
        }
    }

    /// Notes in the settings that the server is a member: it knows the others from its data, and does not wait for them when it starts.
    private func noteMember() throws {
        var member = plan
        member.start = .member
        try Machine.write(
            SettingsText.make(for: plan.name, member.settings(former: try settings())),
            to: plan.paths.settings(of: plan.name))
    }

    private func settings() throws(CLIError) -> [Setting: String] {
        try ConfigFile(path: plan.paths.settings(of: plan.name)).values
    }

    /// Checks a server that an earlier setup told to join.
    private func requireMembership(_ status: ClusterStatus) throws {
        let key = try plan.paths.storedPlan(of: plan.name)?.keys.publicKey.z85
        guard try status.isMember(plan.name, key: key) else {
            throw CLIError(
                .failed,
                "server \(plan.name) waits to be added to the cluster. On one of its machines, run `sudo starling cluster invite \(plan.name)`, and paste the line here."
            )
        }
        try noteMember()
    }

    /// Whether this is the first machine, where `setup` made the operator's key of the cluster.
    private var hasOperatorFile: Bool {
        (try? OperatorKey.read(from: plan.paths.operatorFile)).map { plan.paths.isOfCluster($0.cluster) } ?? false
    }

    /// Writes the current members to the client file, and makes this cluster the default for root's commands.
    private func meetCluster() async throws -> (ConnectionOptions, ClusterStatus) {
        let (clientFile, operatorFile) = (plan.paths.clientFile, hasOperatorFile ? plan.paths.operatorFile : nil)
        let connection = try ConnectionOptions.parse(
            ["--client-file", clientFile] + (operatorFile.map { ["--operator-file", $0] } ?? []))
        let status = try await connection.withClient { client in
            var status = try await client.clusterStatus()
            // A server that has just started hears of the leader a moment later, and then learns whether the site is open.
            for _ in 0..<100
            where status.leader == nil || !status.problems.isEmpty || status.conditions.contains(.restoring) {
                try await Task.sleep(for: .milliseconds(100))
                status = try await client.clusterStatus()
            }
            return status
        }
        try NewFile.replace(clientFile, Array(try status.clientPlan().encoded()), mode: 0o644, forSameReaders: false)
        try SavedContext(
            servers: status.members.map(\.clientAddress), clientFile: clientFile, operatorFile: operatorFile,
            savedBy: "starling setup"
        ).save()
        return (connection, status)
    }

    private func join(_ joining: JoinTarget) async throws {
        let own = try ServerPlan.read(from: storedPlan)
        Terminal.progress("joining the cluster\n")
        try await joining.add(own)
        if case .joining = plan.start, await !isReached(own) { try await withdraw(own, from: joining) }
        try await joining.follow(own)
        try noteMember()
    }

    /// Whether the cluster reaches this new member within 20 seconds. The result is also true if the member does not answer, because false leads to its removal.
    private func isReached(_ own: ServerPlan) async -> Bool {
        for _ in 0..<100 {
            guard let status = try? await plan.ownServer(own).withClient({ try await $0.clusterStatus() }),
                status.leader == nil, status.members.isEmpty
            else { return true }
            // The server does not tell clients when it first hears from the leader.
            try? await Task.sleep(for: .milliseconds(200))
        }
        return false
    }

    /// Undoes the setup of a server that has received nothing, so that this machine can use the same invitation again.
    private func withdraw(_ own: ServerPlan, from joining: JoinTarget) async throws -> Never {
        try await joining.remove(own)
        try await Service(plan.name).disable()
        let reset = SetupReset(name: plan.name, paths: plan.paths)
        try reset.perform(reset.moves(of: plan.name, SetupReset.newMark), of: plan.name)
        try own.write(to: plan.paths.withdrawnPlan(of: plan.name))
        throw CLIError(
            .unavailable,
            "the other servers do not reach this one at \(own.own.peerAddress), so its setup was undone. Open or forward the ports \(ServiceDefaults.peerPort) and \(ServiceDefaults.clientPort), and repeat the command; behind NAT, with --address PUBLIC --listen '*'"
        )
    }

    /// Only the first machine can tell.
    private func awaitsFirstAccount(_ connection: ConnectionOptions) async throws -> Bool {
        guard hasOperatorFile else { return false }
        return try await OperatorStore.use(connection, duringUpgrade: true) {
            try await $0.accounts.confirmNoAccounts()
        }
    }

    private func sayHowToBeTold() {
        Terminal.line()
        Terminal.line("Without mail, nobody is told when a machine or a backup fails. As the admin, turn it on here:")
        Terminal.line("  \(plan.page)admin/mail")
    }

    private func sayHowToAddMachines(
        _ machines: Int, _ flags: String, _ connection: ConnectionOptions, _ status: ClusterStatus
    ) throws {
        let names = status.unusedNames(machines - status.members.count)
        guard !names.isEmpty else { return sayHowToGrow(status) }
        let keys = try ClusterAddress(try connection.settings(), as: .operator).keys
        Terminal.line()
        if status.members.count < 3 { Terminal.line(Self.whyThree) }
        Terminal.line("Install the package on the other machines, and paste one of these on each, within an hour:")
        for name in names {
            let invitation = try ClusterInviteCommand.text(for: name, hours: 1, status, keys)
            Terminal.line("  sudo starling setup --join \(invitation.shellWord)\(flags)")
        }
        for step in plan.preparation { Terminal.line(step) }
        Terminal.line(
            "Keep these lines secret. Open ports \(ServiceDefaults.peerPort) and \(ServiceDefaults.clientPort) between the machines."
        )
        if backups.place.folder != nil, backups.place.folder != plan.paths.backups {
            Terminal.line("To put a machine's backups on another disk, too, add --backups FOLDER to its line.")
        }
        Terminal.line("For a new line, press Add a machine at \(plan.page)cluster")
        if plan.listen != nil {
            Terminal.line("On a machine behind NAT, add its public address: --address PUBLIC --listen '*'")
        }
    }

    private static let whyThree = "With three machines, the site survives the failure of any one."

    private func sayHowToGrow(_ status: ClusterStatus) {
        guard status.members.count < 3, plan.publicAddress != nil, let next = status.unusedNames(1).first else {
            return
        }
        Terminal.line()
        Terminal.line(Self.whyThree)
        Terminal.line("If you need a line for the next machine: sudo starling cluster invite \(next)")
    }

    private func sayHowToBegin() async throws {
        let settings = try settings()
        let secret = settings[.setupSecret]
        if secret != nil { FileReaders.takeFromOthers() }
        Terminal.line()
        if let secret, (try? await backups.place.hasBackups()) == true {
            Terminal.line("There are backups in \(backups.place.name). To restore the site:")
            Terminal.line("  \(plan.page)setup/restore?secret=\(secret)")
            Terminal.line("Or make the first account of a new site, which leaves those backups alone:")
        } else {
            Terminal.line("Make the first account. Until it exists, the site is closed:")
        }
        let link = secret.map { "\(plan.page)setup?secret=\($0)" }
        Terminal.line("  \(link ?? "sudo starling admin user create NAME --role admin")")
    }
}
