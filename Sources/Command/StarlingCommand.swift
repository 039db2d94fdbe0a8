import CommandArguments
import Glibc

@main
struct StarlingCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "starling",
        abstract: "A microblog and a tuplespace that keep working when a machine fails.",
        discussion: """
            Three to seven servers replicate one tuplespace. You can use any of them, and it works as long as a \
            majority of them runs. Start a whole cluster on this machine:

              starling demo

            While it runs, in another terminal:

              starling post --topic hello "Good morning"
              starling timeline
              starling cluster status

            Exit codes: 0 done, 1 failed, 2 wrong usage, 3 not found or no match in time, 4 not permitted, 5 cluster \
            unavailable, 6 (of serve) removed from the cluster.
            """,
        version: Version.line,
        groupedSubcommands: [
            CommandGroup(
                name: "Cluster",
                subcommands: [
                    DemoCommand.self, SetupCommand.self, ServeCommand.self, UpCommand.self, ClusterCommand.self,
                    CertCommand.self, AcmeCommand.self, FailoverCommand.self,
                    OperatorCommand.self, AdminCommand.self,
                ]),
            CommandGroup(
                name: "Microblog",
                subcommands: [
                    LoginCommand.self, LogoutCommand.self, WhoAmICommand.self, AccountCommand.self, PostCommand.self,
                    TimelineCommand.self,
                    TopicCommand.self, GroupCommand.self, FollowCommand.self, SearchCommand.self,
                    NotificationsCommand.self,
                    StreamCommand.self,
                ]),
            CommandGroup(
                name: "Tuplespace", subcommands: [TupleCommand.self, QueueCommand.self, LockCommand.self]),
            CommandGroup(
                name: "Legacy clients and their history",
                subcommands: [AdaptorCommand.self, ExportCommand.self, ImportCommand.self]),
            CommandGroup(name: "Measuring", subcommands: [BenchCommand.self, SimulateCommand.self]),
            CommandGroup(name: "Learning", subcommands: [LabCommand.self]),
            CommandGroup(
                name: "Program",
                subcommands: [
                    ConfigCommand.self, VersionCommand.self, CompletionsCommand.self, PictureWorkerCommand.self,
                    VideoWorkerCommand.self,
                ]),
        ])

    static func main() async {
        // libdispatch tells the system's log at each start that it may not raise the priority of a thread, which does no harm. All its messages are
        // notices, and our own log does not go there.
        setlogmask((1 << (LOG_WARNING + 1)) - 1)
        OpenFileLimit.raise()
        do {
            var command = try parseAsRoot()
            if var asynchronous = command as? any AsyncParsableCommand {
                try await asynchronous.run()
            } else {
                try command.run()
            }
            Terminal.exit(.done)
        } catch {
            let end = CLIError(explaining: error, root: Self.self)
            end.report()
            Terminal.exit(end.exitCode)
        }
    }
}
