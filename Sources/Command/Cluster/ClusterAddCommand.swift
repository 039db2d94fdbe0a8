import CommandArguments
import ClusterStatus
import Glibc
import HTTPServer
import Localization
import PluralNouns
import Raft
import StarlingClient

struct ClusterAddCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "add", abstract: "Add a server that waits to join.",
        discussion: """
            Start the new server, with the cluster's client file:

              starling serve --data d --name d --join 10.0.0.1:7460 --client-file client.json \\
                --peer 10.0.0.4:7440 --client 10.0.0.4:7460 --http 10.0.0.4:7480 --open

            It prints its id and key, and waits. Then, on any machine:

              starling cluster add d --operator-file operator.json

            The server becomes a learner, which receives the log and does not vote, and then a voter as soon as it has \
            caught up. The order of the two commands does not matter, and both may be repeated. The cluster will trust \
            the key that this command shows: compare it with the one that the new server printed. At a terminal you are \
            asked; in a script, give the key with --key, or use --yes if nobody else can reach the client ports.
            """)

    @Argument(
        help: ArgumentHelp(
            "The new server's name, or its id if several servers ask to join with that name.", valueName: "name"))
    var name: String
    /// A key may begin with a dash.
    @Option(
        parsing: .unconditional,
        help: ArgumentHelp(
            "The key that the new server printed; a server with another key is not added.", valueName: "key"))
    var key: String?
    @Flag(help: "Do not ask for confirmation of the key.")
    var yes = false
    @Flag(help: "Keep it a learner, to be promoted later.")
    var learner = false
    @Option(
        help: ArgumentHelp("How long to wait for the server to ask and to catch up, in seconds.", valueName: "seconds")
    )
    var wait: Double = 300
    @Flag(help: "Print what would happen, and change nothing.")
    var dryRun = false
    @OptionGroup var connection: ConnectionOptions

    func run() async throws {
        try await connection.withClient(as: dryRun ? .user : .operator) { client in
            let deadline = ContinuousClock.now + .milliseconds(Int64(max(0, min(wait, 86_400)) * 1_000))
            guard let joiner = try await joiner(client, until: deadline) else {
                return try await finish(client, name, until: deadline)
            }
            let status = try await client.clusterStatus()
            var record = joiner.member
            record.role = .learner
            record.promoteWhenCaughtUp = !learner
            for line in explanation(joiner, status) { Terminal.line(line) }
            if dryRun { return }
            try confirm(joiner)
            let change = ClusterChange(client: client)
            _ = try await change.perform(.change([.add(record)])) { $0.find(joiner.id.description) != nil }
            Terminal.line("\(joiner.name) is a member")
            try await finish(client, joiner.id.description, until: deadline)
        }
    }

    private func confirm(_ joiner: MemberStatus) throws(CLIError) {
        if yes || key != nil || joiner.publicKey.isEmpty { return }
        guard isatty(STDIN_FILENO) == 1 else {
            throw CLIError(
                .wrongUsage,
                "nothing was changed: give --key with the key that server \(joiner.name) printed, or --yes if this one is right"
            )
        }
        Terminal.text("Did server \(joiner.name) print this key? Type yes to add it: ")
        guard readLine() == "yes" else { throw CLIError(.failed, "nothing was changed") }
    }

    /// The server that asks to be added under this name, or nil if it is a member already.
    private func joiner(
        _ client: StarlingClient, until deadline: ContinuousClock.Instant
    ) async throws -> MemberStatus? {
        var isTold = false
        // A dead server still counts as reachable for a second.
        let certain = ContinuousClock.now + .seconds(2)
        while true {
            let status = try await client.clusterStatus()
            if let member = status.find(name) {
                guard key == nil || member.publicKey == key || member.nextPublicKey == key else {
                    throw CLIError(
                        .failed, "the member \(member.name) has another key, \(member.publicKey): nothing was changed")
                }
                if status.joiners(name).contains(where: { $0.id != member.id }) {
                    throw Self.isTaken(member, "another server asks to join under this name")
                }
                guard member.isVoter else { return nil }
                if ContinuousClock.now >= certain {
                    guard member.isReachable else { throw Self.isTaken(member, "it does not answer") }
                    // A server that has just started reports the others as reachable before it has heard their versions.
                    if member.version != nil { return nil }
                }
                // Only a later status shows whether the member answers.
                try await Task.sleep(for: ClusterStatus.renewedEvery)
                continue
            }
            let joiners = status.joiners(name).filter { key == nil || $0.publicKey == key }
            if joiners.count > 1 {
                throw CLIError(
                    .wrongUsage,
                    "\(joiners.count, "server") ask to join as \(name). Name the right one by its id, or with --key by the key that it printed: "
                        + joiners.map { "\($0.id) at \($0.peerAddress) with key \($0.publicKey)" }.joined(
                            separator: ", "))
            }
            if let joiner = joiners.first { return joiner }
            guard ContinuousClock.now < deadline else {
                throw CLIError(
                    .notFound,
                    "no server asks to join as \(name). Start it with `starling serve --join` and this cluster's client file."
                )
            }
            if !isTold {
                isTold = true
                Terminal.progress("waiting for server \(name) to ask: start it with `starling serve --join …`\n")
            }
            // Servers do not tell clients when a server asks to join.
            try await Task.sleep(for: ClusterStatus.renewedEvery)
        }
    }

    private static func isTaken(_ member: MemberStatus, _ why: String) -> CLIError {
        CLIError(
            .failed,
            "nothing was changed: \(member.name) is a member already, and \(why). If its machine or disk is lost, run `starling cluster remove \(member.name)`, and then this command again."
        )
    }

    private func explanation(_ joiner: MemberStatus, _ status: ClusterStatus) -> [String] {
        var lines = [
            "\(joiner.name): id \(joiner.id), peers at \(joiner.peerAddress), clients at \(joiner.clientAddress), HTTP at \(joiner.httpAddress)",
            "its key: \(joiner.publicKey.isEmpty ? "none, the cluster is not encrypted" : joiner.publicKey)",
        ]
        if learner {
            lines.append(
                "It becomes a learner: it receives the log and does not vote. The voters stay the same.")
        } else {
            lines.append("It becomes a learner, and a voter as soon as it has caught up.")
            lines += QuorumForesight(status, adding: [joiner.name]).lines
        }
        return lines
    }

    private func finish(
        _ client: StarlingClient, _ name: String, until deadline: ContinuousClock.Instant
    ) async throws {
        let status = try await client.clusterStatus()
        let member = try status.member(name)
        if member.isVoter { return Promotion.tell(member.name, status) }
        guard member.isPromoted else {
            return Terminal.line(
                "\(member.name) is a learner, and stays one until `starling cluster promote \(member.name)`")
        }
        if dryRun { return Terminal.line("\(member.name) is a learner, and a voter as soon as it has caught up") }
        try await Promotion(client: client, name: member.name).wait(until: deadline)
    }
}

/// Waits until a learner has become a voter.
struct Promotion {
    let client: StarlingClient
    let name: String

    /// Reports the progress every two seconds until the server is a voter.
    func wait(until deadline: ContinuousClock.Instant) async throws {
        let clock = ContinuousClock()
        var toldAt = clock.now
        while true {
            let status = try? await client.clusterStatus()
            let member = status?.find(name)
            if let status, let member, member.isVoter { return Self.tell(name, status) }
            if let status, member == nil {
                throw CLIError(
                    .failed,
                    "\(name) is no longer a member; the members are \(status.members.map(\.name).joined(separator: ", "))"
                )
            }
            guard clock.now < deadline else { throw tooLate(member) }
            if clock.now - toldAt > .seconds(2) {
                toldAt = clock.now
                Terminal.progress("\(progress(member))\n")
            }
            // Servers do not tell clients of a promotion.
            try await Task.sleep(for: ClusterStatus.renewedEvery)
        }
    }

    static func tell(_ name: String, _ status: ClusterStatus) {
        Terminal.line("\(name) is a voter. Now: \(QuorumForesight.sentence(status.voters.map(\.name).sorted()))")
    }

    private func progress(_ member: MemberStatus?) -> String {
        guard let member else { return "no server answers" }
        guard member.isReachable else {
            // A new server answers the leader at once, but sends its status only when it knows the members.
            if member.roundTripMilliseconds != nil, member.silentMilliseconds == nil {
                return "\(name) gets a snapshot from the leader; on a large site, that takes minutes"
            }
            return "\(name) has not responded yet: does it listen for peers at \(member.peerAddress)?"
        }
        return
            "\(name) catches up: it trails by \(member.trailsBy.map { Figures.grouped(Int(clamping: $0)) } ?? "?") entries"
    }

    private func tooLate(_ member: MemberStatus?) -> CLIError {
        CLIError(
            .failed,
            "\(name) is a learner, and not yet a voter: \(progress(member)). It becomes one by itself when it has caught up."
                + " To undo this: `starling cluster remove \(name)`")
    }
}
