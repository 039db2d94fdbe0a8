import CommandArguments
import Cluster
import ClusterStatus
import HTTPServer
import PluralNouns
import Raft
import StarlingClient
import TupleSpace
import ZeroMQ

struct ClusterInviteCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "invite", abstract: "Print the line that sets up one more server on another machine.",
        discussion: """
              sudo starling cluster invite d

            Paste the line on the new machine, where the package is installed. It lets in one server, which has this name, and \
            is valid for an hour (--hours). Until then keep it secret: anyone who has it, and reaches the server that it \
            names, gets a copy of everything. It holds no key of the operator or of a server. The DNS records that the \
            new machine needs follow on standard error.
            """)

    @Argument(help: "The new server's name: 1 to 63 of a-z, 0-9 and -.")
    var name: String
    @Option(help: ArgumentHelp("How long it is valid, 1 to 168.", valueName: "hours"))
    var hours = 1
    @Option(help: ArgumentHelp("The new machine's public address, if it is behind NAT.", valueName: "host"))
    var address: String?
    @OptionGroup var connection: ConnectionOptions

    func validate() throws {
        try checkRange("--hours", hours, in: 1...168)
        try SetupCommand.checkHost("--address", address)
        guard PlannedServer.isValid(name: name) else {
            throw ValidationError("a name is 1 to 63 of a-z, 0-9 and -, not \"\(name)\"")
        }
    }

    func run() async throws {
        let address = try ClusterAddress(try connection.settings(), as: .operator)
        let status = try await address.withClient { try await $0.clusterStatus() }
        let records = await Self.records(forNew: name, status)
        try Self.show(name, hours: hours, at: self.address, status, address.keys, records: records)
    }

    /// Prints the line alone to standard output, and the instructions to standard error.
    /// - Parameter host: the new machine's public address, if it is behind NAT.
    static func show(
        _ name: String, hours: Int, at host: String?, _ status: ClusterStatus, _ keys: CurveKeyPair?, records: [String]
    ) throws(CLIError) {
        let invitation = try text(for: name, hours: hours, status, keys)
        FileReaders.takeFromOthers()
        let place = host.map { " --address \($0.shellWord) --listen '*'" } ?? ""
        let plan = localPlan(status.id)
        let time = hours == 1 ? "an hour" : "\(hours, "hour")"
        Terminal.progress(
            "Paste this on the new machine within \(time), after you have installed the package there:\n\n")
        Terminal.line(line(invitation, plan) + place)
        if let member = Invitation.read(invitation)?.address, member.isLoopback {
            Terminal.complain(
                "other machines cannot use this line, because the server announces \(member.host): give it its address with `sudo starling setup --address HOST`, or with the setting announce"
            )
        }
        Terminal.progress("\n")
        for step in plan?.preparation ?? [] { Terminal.say(step) }
        guard !records.isEmpty else { return }
        let removal = records.contains { $0.hasPrefix("-") } ? ", and remove those with -" : ""
        Terminal.say(
            "In the DNS, add the records with +\(removal). \(NameRecords.newAddress) is the new machine's address:")
        for record in records { Terminal.say("  \(record)") }
    }

    static func line(_ invitation: String, _ plan: SetupPlan?) -> String {
        "sudo starling setup --join \(invitation.shellWord)\(plan?.flags ?? "")"
    }

    /// The changes of DNS records that a new machine needs.
    static func records(forNew name: String, _ status: ClusterStatus) async -> [String] {
        guard !status.members.allSatisfy({ Endpoint($0.peerAddress)?.isLoopback == true }) else { return [] }
        var survey = localPlan(status.id)?.nameSurvey
        // On an operator's computer, only the DNS shows whether the machines are its name servers.
        if survey == nil, let address = status.publicAddress.flatMap({ PublicAddress($0) }) {
            survey = NameSurvey(server: "", address, isForwarded: !status.hasSecurePages, ordersCertificate: false)
            if let check = await survey?.with(.dns).check(hosts: status.hosts, nil), check.isDelegated {
                return NameRecords(check).changes(forNew: name)
            }
        }
        return await survey?.check(hosts: status.hosts, status).map { NameRecords($0).changes(forNew: name) } ?? []
    }

    /// The setup of this machine's server, which the new machine repeats. Nil on other machines.
    static func localPlan(_ cluster: ClusterID, _ paths: ServicePaths = .init()) -> SetupPlan? {
        guard paths.isOfCluster(cluster) else { return nil }
        for server in paths.servers {
            let settings = try? ConfigFile(path: paths.settings(of: server)).values
            guard var plan = SetupPlan(name: server, settings: settings ?? [:], paths: paths) else { continue }
            plan.failover = try? FailoverFolder(paths).failover(of: server)
            return plan
        }
        return nil
    }

    /// - Parameters:
    ///   - status: the status that a server sent. This server will check the invitation, unless the keys are those of another member.
    ///   - keys: the keys of an operator or a member. A member checks invitations that were made with its own key.
    static func text(
        for name: String, hours: Int, _ status: ClusterStatus, _ keys: CurveKeyPair?
    ) throws(CLIError) -> String {
        if let member = status.find(name) {
            throw CLIError(.failed, "\(member.name) is a member already, at \(member.peerAddress): choose another name")
        }
        // A server that has just been removed still answers for a moment.
        let checking =
            status.members.first { $0.publicKey == keys?.publicKey.z85 } ?? status.own
            ?? status.members.first(where: \.isReachable)
        guard let own = checking, let member = CurvePublicKey(z85: own.publicKey), let keys else {
            throw CLIError(.failed, "servers without encryption take no invitations: use `starling cluster add`")
        }
        do throws(ZeroMQError) {
            let expires = UInt32(clamping: (status.time ?? ClusterClock().now) / 1_000 + UInt64(hours) * 3_600)
            return try Invitation(name, through: member, by: keys, until: expires).text(at: own.clientAddress)
        } catch {
            throw CLIError(.failed, "no invitation can be made: \(error)")
        }
    }
}
