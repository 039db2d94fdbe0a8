import CommandArguments
import Cluster
import ClusterStatus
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
            names, gets a copy of everything. It holds no key of the operator or of a server.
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
        let invitation = try Self.text(for: name, hours: hours, status, address.keys)
        FileReaders.takeFromOthers()
        let place = self.address.map { " --address \($0.shellWord) --listen '*'" } ?? ""
        let plan = Self.localPlan(status.id)
        Terminal.line("sudo starling setup --join \(invitation.shellWord)\(plan?.flags ?? "")\(place)")
        if let member = Invitation.read(invitation)?.address, member.isLoopback {
            Terminal.complain(
                "other machines cannot use this line, because the server announces \(member.host): give it its address with `sudo starling setup --address HOST`, or with the setting announce"
            )
        }
        Terminal.progress("Paste this on the new machine within \(hours == 1 ? "an hour" : "\(hours, "hour")").\n")
        if let preparation = plan?.preparation { Terminal.say(preparation) }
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
        let checking = status.members.first { $0.publicKey == keys?.publicKey.z85 } ?? status.own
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
