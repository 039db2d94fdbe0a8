import CommandArguments

struct ClusterCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "cluster", abstract: "Plan, inspect and change a cluster.",
        discussion: """
            Commands that change the cluster need the operator file: --operator-file, or STARLING_OPERATOR_FILE. You can \
            send them to any server. They first print what will happen, and end when it is done.
            """,
        subcommands: [InstallClientFileCommand.self],
        groupedSubcommands: [
            CommandGroup(name: "Begin", subcommands: [ClusterPlanCommand.self]),
            CommandGroup(
                name: "Look",
                subcommands: [
                    ClusterStatusCommand.self, ClusterMembersCommand.self, ClusterWatchCommand.self,
                    ClusterMayStopCommand.self,
                ]),
            CommandGroup(
                name: "Change",
                subcommands: [
                    ClusterInviteCommand.self, ClusterAddCommand.self, ClusterPromoteCommand.self,
                    ClusterRemoveCommand.self, ClusterReplaceCommand.self,
                    ClusterTransferCommand.self, ClusterMoveCommand.self, ClusterRotateKeyCommand.self,
                ]),
        ])
}
