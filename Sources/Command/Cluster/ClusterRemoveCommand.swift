import CommandArguments

struct ClusterRemoveCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "remove", abstract: "Remove servers from the cluster, also dead ones.",
        discussion: """
              starling cluster remove d --operator-file operator.json

            A running server stops, and you can then delete its data directory. A leader hands over leadership first. \
            Several servers are removed in one step. The cluster refuses to remove its last voter, to keep fewer reachable \
            voters than a majority, and, without --force, to remove a majority at once. Pictures reach new servers a few \
            minutes after the rest: the command first waits until most of the remaining voters have all of them.
            """)

    @Argument(help: ArgumentHelp("The members' names.", valueName: "name"))
    var names: [String]
    @Flag(help: "Remove a majority of the voters at once, and do not wait for pictures: some may be lost.")
    var force = false
    @Option(help: ArgumentHelp("How long to wait for pictures, in seconds.", valueName: "seconds"))
    var wait: Double = 300
    @Flag(help: "Print what would happen, and change nothing.")
    var dryRun = false
    @OptionGroup var connection: ConnectionOptions

    func run() async throws {
        try await connection.withClient(as: dryRun ? .user : .operator) { client in
            try await MemberRemoval(client: client, force: force, wait: wait).run(names, dryRun: dryRun) {
                Terminal.line($0)
            }
        }
    }
}
