import CommandArguments
import Foundation
import InputFiles

struct DemoCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "demo", abstract: "Run a whole cluster on this machine, with its web pages, until Ctrl-C.",
        discussion: """
              starling demo
              starling demo --check              runs the whole scenario unattended, and exits with 0 if all is well
              starling demo --check --kills 20   kills the leader 20 times

            Starts the servers as processes, fills the microblog with sample posts, and suggests what to try: post at \
            one server and read at another, kill a server, restart it. Until you create the first account, the pages \
            sign you in as guest, and programs post under any name. The data stays in the data directory \
            (~/.local/share/starling/demo, or --data) for the next time. While it runs, `starling post`, `starling timeline` and \
            other commands need no flags, unless you have saved another cluster: then the demo says how to reach it.

            For a large demo, `--fortunes /usr/share/games/fortunes` adds 15,000 quotations of Debian's package fortunes.

            While it runs you can type: status, kill NAME, stop NAME, start NAME, quit. `cut NAME` separates a server from the \
            others, `pause NAME` freezes it, and `heal` ends both.
            """)

    @Option(
        help: ArgumentHelp(
            "How many servers, 1 to 7. Default: 3, or as many as the data directory has.", valueName: "count"))
    var servers: Int?
    @Option(help: ArgumentHelp("The data directory.", valueName: "directory"))
    var data: String?
    @Option(
        help: ArgumentHelp(
            "The first server's peer port; the client port is 20 above it, and the HTTP port 40. Default: 7440.",
            valueName: "port"))
    var portBase: Int?
    @Option(help: "How the servers talk to each other: zeromq, or http with certificates.")
    var transport = TransportName.zeromq
    @Option(
        help: ArgumentHelp(
            "Also post the quotations in this directory, which has files of the program fortune.",
            valueName: "directory"))
    var fortunes: String?
    @Flag(name: .customLong("no-load"), help: "Do not load posts.")
    var noLoad = false
    @Flag(help: "Restart a server automatically, one second after it died.")
    var restart = false
    @Flag(help: "Run the whole scenario unattended: load, post, kill the leader under load, compare, restart, compare.")
    var check = false
    @Option(help: ArgumentHelp("With --check: how many times to kill the leader.", valueName: "count"))
    var kills = 1

    func validate() throws {
        try checkRange("--servers", servers, in: 1...7)
        try checkRange("--port-base", portBase, in: 1_024...65_000)
        try checkRange("--kills", kills, in: 1...1_000)
        if check, restart { throw ValidationError("--check starts servers again by itself: leave out --restart") }
        if check, let servers, servers < 3 {
            throw ValidationError("--check kills servers, so it needs at least 3 of them")
        }
    }

    private var posts: DemoPosts? { noLoad ? nil : DemoPosts(fortunes: fortunes) }

    func run() async throws {
        let signals = StopSignals()
        if check {
            let story = DemoCheck(
                servers: servers, data: data, portBase: portBase, posts: posts, kills: kills, transport: transport)
            try await story.run(until: signals)
        } else {
            let directory = DemoDirectory(path: Self.absolute(data ?? DemoDirectory.standard()))
            let (plan, isNew) = try directory.plan(servers: servers, portBase: portBase)
            let cluster = try DemoCluster(directory, plan, transport)
            try await Demo(cluster: cluster, isNew: isNew, posts: posts, restarts: restart).run(until: signals)
        }
    }

    static func absolute(_ path: String) -> String {
        let path = UserDirectories.expanded(path)
        // The name of a pipe must stay as it is.
        guard OpenDescriptor.number(named: path) == nil else { return path }
        return URL(fileURLWithPath: path).standardizedFileURL.path
    }
}
