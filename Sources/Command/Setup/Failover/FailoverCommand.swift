import CommandArguments
import ClusterStatus
import Glibc
import ZeroMQ

struct FailoverCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "failover", abstract: "Check that the site's name follows the living machines.",
        discussion: """
            One of these turns a failover on:

              sudo starling setup --yes --dns-failover
              sudo starling setup --yes --floating-address 192.0.2.10
            """,
        subcommands: [FailoverCheckCommand.self, FailoverUpdateCommand.self])

    /// The plan of this machine's server that has a failover, and the cluster's status. That is nil only for a floating address.
    static func current(_ paths: ServicePaths = .init()) async throws -> (SetupPlan, ClusterStatus?) {
        guard let (name, failover) = try FailoverFolder(paths).read() else {
            throw CLIError(
                .notFound,
                "this machine has no failover: turn one on with `sudo starling setup` and --dns-failover or --floating-address"
            )
        }
        guard geteuid() == 0 else {
            throw CLIError(.notPermitted, "only root can read the server's settings: run this command with sudo")
        }
        let path = paths.settings(of: name)
        guard var plan = SetupPlan(name: name, settings: try ConfigFile(path: path).values, paths: paths) else {
            throw CLIError(.failed, "the failover needs this machine's address as `peer` in \(path)")
        }
        plan.failover = failover
        let status = try await plan.currentStatus()
        guard status != nil || failover != .dns else {
            throw CLIError(.unavailable, "no server says who the members are, so the name server keeps those it has")
        }
        return (plan, status)
    }
}

struct FailoverCheckCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "check", abstract: "Print the DNS records that the failover needs, and check them.",
        discussion: """
              sudo starling failover check

            It exits with 1 if it finds a problem. The servers check the records and ports by themselves, too: see \
            `starling cluster status`. This command also checks the files and the service of this machine's failover.
            """)

    func run() async throws {
        let (plan, status) = try await FailoverCommand.current()
        let advice = await NameAdvice(plan, hosts: status?.hosts ?? [plan.name: plan.address], status)
        guard try advice.showVerdict() else { throw CLIError(.failed, "") }
    }
}

struct FailoverUpdateCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "update", abstract: "Give this machine's name server the current members and your own records.",
        discussion: """
              sudo starling failover update

            The timer starling-dns-update runs this every 10 seconds. A floating address needs no updates.
            """)

    func run() async throws {
        let (plan, status) = try await FailoverCommand.current()
        guard plan.failover == .dns, let hosts = status?.hosts else { return }
        let (folder, servers) = (FailoverFolder(plan.paths), try NameServers(plan, hosts: hosts))
        try servers.write(to: folder)
        guard try FailoverService.nameServer.reload(folder) else { return }
        let members = servers.servers.map { "\($0.name) (\($0.address))" }
        Terminal.line("The name server has read its files again. The members are \(QuorumForesight.list(members)).")
    }
}
