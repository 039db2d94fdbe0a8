import CommandArguments
import CMemory
import Cluster
import Gateways
import Glibc
import HTTPServer
import Microblog
import Raft
import Replica
import TupleSpace

struct ServeCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "serve", abstract: "Run one server of a cluster.",
        discussion: """
            Create the plan once, then start every server with its own plan file:

              starling cluster plan --servers a=127.0.0.1:7440,b=127.0.0.1:7441,c=127.0.0.1:7442 --out plan
              starling serve --data a --name a --plan plan/a.plan.json

            Or add a server to a running cluster; `starling cluster add --help` shows both sides:

              starling serve --data d --name d --join 127.0.0.1:7460 --client-file plan/client.json \\
                --peer 127.0.0.1:7443 --client 127.0.0.1:7463 --http 127.0.0.1:7483

            Or give all servers the same list and secret, and start them in any order:

              starling serve --data a --name a --cluster-servers a.example,b.example,c.example \\
                --cluster-secret-file secret --open

            Add --open if clients or browsers on other machines must be able to connect. Behind NAT, add --announce with the public address.

            The server listens at the addresses of its plan, unless flags name others. The first start of a cluster waits \
            until all its servers are running. Ctrl-C or SIGTERM stops the server cleanly, a second one at once; after \
            kill -9 it continues from its data directory. Once it has started, SIGUSR1 makes it take a snapshot.
            """)

    @OptionTable(Setting.flagsOfServer)
    var flags: [Setting: [String]]
    @Option(help: Settings.configHelp)
    var config: String?
    @Flag(
        help: ArgumentHelp(
            "Stop when standard input ends: the program that started this server is gone.", visibility: .hidden))
    var endsWithInput = false
    @Flag(
        help: ArgumentHelp(
            "Serve the pages of `starling demo`: until there are accounts, visitors act as a guest.",
            visibility: .hidden))
    var demo = false
    @Option(
        help: ArgumentHelp(
            "Support no higher feature level than this, as an older program does: for tests of upgrades.",
            visibility: .hidden))
    var featureLevel: UInt32?
    @Option(
        help: ArgumentHelp(
            "Cost of password hashes, as a power of two; 17. Lower it only in tests.",
            visibility: .hidden))
    var passwordRounds: Int?

    @Option(
        help: ArgumentHelp(
            "Tell of problems, and call heartbeat-url, this many times sooner: for tests.", visibility: .hidden))
    var timeLapse = 1

    func validate() throws {
        try checkRange("--time-lapse", timeLapse, in: 1...300)
        try checkRange("--feature-level", featureLevel, in: FeatureLevels.released...FeatureLevels.highest)
        try checkRange("--password-rounds", passwordRounds, in: 1...24)
    }

    func run() async throws {
        // A start can take long, and the signal's default action would end the process meanwhile.
        signal(SIGUSR1, SIG_IGN)
        // Until the server serves, a stop has nothing to finish. The first process of a container ignores signals that have no handler.
        for number in [SIGINT, SIGTERM] { signal(number) { _ in _exit(0) } }
        ServerMemory.tuneAllocator()
        ServerMemory.spareAddresses()
        defer { LogWriter.shared.flush() }
        let settings = try Settings(
            flags: flags.mapValues { $0.isEmpty ? nil : $0.joined(separator: ",") }, config: config)
        let listed = try await ListedStart.begin(settings)
        var plan = try await ServePlan(settings)
        listed?.complete(&plan)
        try plan.replaceLostAddress()
        for name in settings.unknownVariables { plan.log.warn("the environment variable \(name) is not a setting") }
        plan.limitConnections()
        plan.gateway.isDemo = demo
        plan.watch.lapse = timeLapse
        plan.gateway.microblog.log = { [log = plan.log] in log.warn($0) }
        if let passwordRounds { plan.gateway.microblog.passwordRounds = passwordRounds }
        if let featureLevel { plan.configuration.settings.raft.supportedFeatureLevel = featureLevel }
        try await ServerProcess(plan, endsWithInput: endsWithInput).run()
    }
}
