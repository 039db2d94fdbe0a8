import ClusterStatus
import CommandArguments
import StarlingClient

struct ClusterReplaceCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "replace", abstract: "Remove a dead server, and print the line that sets up its successor.",
        discussion: """
              sudo starling cluster replace b

            Run this on a machine that works. Then install the package on a new machine, and paste the line there. The \
            new server has the same name, and may have the same address. The DNS records to change follow on standard error.

            To retire a server that still works, first add another one with `starling cluster invite`, and then remove it. \
            That way, the site can survive a failure throughout.
            """)

    @Argument(help: "The server's name.")
    var name: String
    @Option(help: ArgumentHelp("How long the line is valid, 1 to 168.", valueName: "hours"))
    var hours = 1
    @Option(help: ArgumentHelp("The new machine's public address, if it is behind NAT.", valueName: "host"))
    var address: String?
    @Flag(help: "Also replace a server that works, and do not wait for pictures: some may be lost.")
    var force = false
    @OptionGroup var connection: ConnectionOptions

    func validate() throws {
        try checkRange("--hours", hours, in: 1...168)
        try SetupCommand.checkHost("--address", address)
    }

    func run() async throws {
        let cluster = try ClusterAddress(try connection.settings(), as: .operator)
        let (name, records) = try await cluster.withClient { client in
            let status = try await client.clusterStatus()
            let member = try status.member(self.name)
            try check(
                member, status, hasKeys: cluster.keys != nil, isOwn: member.publicKey == cluster.keys?.publicKey.z85)
            // Only now does the cluster still know the addresses of the old machine.
            let records = await ClusterInviteCommand.records(forNew: member.name, status)
            try await MemberRemoval(client: client, force: force, wait: 300).run([member.name])
            Terminal.say("The old \(member.name) is no longer a member.")
            return (member.name, records)
        }
        var status = try await cluster.withClient { try await $0.clusterStatus() }
        // A follower learns of the removal a moment later.
        status.members.removeAll { $0.name == name }
        try ClusterInviteCommand.show(name, hours: hours, at: address, status, cluster.keys, records: records)
    }

    /// Refuses before the removal, if the successor could not be invited.
    private func check(_ member: MemberStatus, _ status: ClusterStatus, hasKeys: Bool, isOwn: Bool) throws(CLIError) {
        guard hasKeys else {
            throw CLIError(
                .failed,
                "servers without encryption take no invitations: use `starling cluster remove` and `starling cluster add`"
            )
        }
        guard !isOwn else {
            throw CLIError(.failed, "this is the machine of \(member.name): run the command on one of the others")
        }
        guard force || status.needsReplacing(member) else {
            throw CLIError(
                .failed,
                "server \(member.name) works. To retire it, first add another one with `sudo starling cluster invite \(status.unusedNames(1).first ?? "NAME")`, and then remove it. Or add --force"
            )
        }
    }
}
