import CommandArguments
import ClusterStatus
import TupleJSON

struct ClusterMayStopCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "may-stop", abstract: "Ask whether the cluster can do without a server now.",
        discussion: """
              starling cluster may-stop b
              starling cluster may-stop b --wait 300 && sudo reboot

            A server may stop if a majority of the voters remains that is healthy, has caught up, has all picture files \
            and is connected. With one or two voters, every stop interrupts the site: the answer says so, and is yes \
            unless the other server has a problem. Ask again before each further server.

            Exits with 0 for yes, 1 for no, and 5 if no server answers. GET /stopz asks the same.
            """)

    @Argument(help: ArgumentHelp("The server. Default: that of this machine or container.", valueName: "name"))
    var name: String?
    @Option(help: ArgumentHelp("Wait at most so long for a yes.", valueName: "seconds"))
    var wait = 0
    @OptionGroup var connection: ConnectionOptions
    @Flag(help: "Print JSON.")
    var json = false

    func validate() throws { try checkRange("--wait", wait, in: 0...86_400) }

    func run() async throws {
        let settings = try connection.settings()
        let installed = ServicePaths().servers
        guard let server = name ?? settings[.name] ?? (installed.count == 1 ? installed.first : nil) else {
            throw CLIError(.wrongUsage, "name the server, as in `starling cluster may-stop a`")
        }
        let verdict = try await ClusterAddress(settings).verdict(stopping: server, waiting: .seconds(wait))
        if json {
            Terminal.json([
                "server": .string(verdict.server), "may_stop": .bool(verdict.mayStop),
                "interrupts_site": .bool(verdict.interruptsSite),
                "obstacles": .array(verdict.obstacles.map { .string($0) }),
            ])
        } else {
            Terminal.line(verdict.text)
        }
        guard verdict.mayStop else { throw CLIError(.failed, "") }
    }
}
