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

    @Option(help: Setting.data.help)
    var data: String?
    @Option(help: Setting.name.help)
    var name: String?
    @Option(help: Setting.plan.help)
    var plan: String?
    @Option(help: Setting.join.help)
    var join: String?
    @Option(help: Setting.clusterServers.help)
    var clusterServers: String?
    @Option(help: Setting.clusterSecretFile.help)
    var clusterSecretFile: String?
    @Option(help: Setting.announce.help)
    var announce: String?
    @Option(name: .customLong("announce-http"), help: Setting.announceHTTP.help)
    var announceHTTP: String?
    @Option(help: Setting.clientFile.help)
    var clientFile: String?
    @Option(help: Setting.members.help)
    var members: String?
    @Option(help: Setting.peer.help)
    var peer: String?
    @Option(help: Setting.client.help)
    var client: String?
    @Option(help: Setting.http.help)
    var http: String?
    @Option(help: Setting.httpRedirect.help)
    var httpRedirect: String?
    @Flag(
        help: """
            Let clients and browsers on other machines connect. Until the first account exists, anyone who reaches the two \
            ports can read and write everything. (STARLING_OPEN=yes)
            """)
    var open = false
    @Option(help: Setting.webCertificate.help)
    var webCertificate: String?
    @Option(help: Setting.webCertificateKey.help)
    var webCertificateKey: String?
    @Option(help: Setting.acmeServer.help)
    var acmeServer: String?
    @Option(help: Setting.acmeEmail.help)
    var acmeEmail: String?
    @Option(help: Setting.publicAddress.help)
    var publicAddress: String?
    @Option(help: Setting.trustedProxies.help)
    var trustedProxies: String?
    @Option(help: Setting.outgoingHost.help)
    var outgoingHost: [String] = []
    @Option(help: Setting.outgoingProxy.help)
    var outgoingProxy: String?
    @Option(help: Setting.objectStore.help)
    var objectStore: String?
    @Option(help: Setting.objectStoreRegion.help)
    var objectStoreRegion: String?
    @Option(help: Setting.objectStoreKeyFile.help)
    var objectStoreKeyFile: String?
    @Option(help: Setting.backups.help)
    var backups: String?
    @Option(help: Setting.backupStore.help)
    var backupStore: String?
    @Flag(
        name: .customLong("no-request-limits"),
        help: "Do not limit how often a client may send HTTP requests: for benchmarks. (STARLING_REQUEST_LIMITS=no)")
    var noRequestLimits = false
    @Option(help: Setting.transport.help)
    var transport: String?
    @Option(help: Setting.certificate.help)
    var certificate: String?
    @Option(help: Setting.certificateKey.help)
    var certificateKey: String?
    @Option(help: Setting.authority.help)
    var authority: String?
    @Flag(
        name: .customLong("no-curve"),
        help: "Do not encrypt connections, on any server: for tests and benchmarks. (STARLING_CURVE=no)")
    var noCurve = false
    @Option(help: Setting.snapshotEntries.help)
    var snapshotEntries: String?
    @Option(help: Setting.trailingEntries.help)
    var trailingEntries: String?
    @Option(help: Setting.memoryMebibytes.help)
    var memoryMebibytes: String?
    @Option(help: Setting.diskMebibytes.help)
    var diskMebibytes: String?
    @Option(help: Setting.trailingMebibytes.help)
    var trailingMebibytes: String?
    @Option(help: Setting.segmentMebibytes.help)
    var segmentMebibytes: String?
    @Flag(
        name: .customLong("lease-reads"),
        help: """
            While this server leads, answer linearizable reads without asking the others. This is safe only if, over a \
            tenth of a second, no server's clock runs faster than another's by half; a virtual machine that is paused \
            and resumed with its clock set back breaks that. (STARLING_LEASE_READS=yes)
            """)
    var leaseReads = false
    @Option(help: Setting.logFormat.help)
    var logFormat: String?
    @Option(help: Setting.logLevel.help)
    var logLevel: String?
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

    func validate() throws {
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
        let settings = try Settings(
            flags: [
                .data: data, .name: name, .plan: plan, .join: join, .clientFile: clientFile,
                .clusterServers: clusterServers, .clusterSecretFile: clusterSecretFile, .announce: announce,
                .announceHTTP: announceHTTP,
                .members: members, .open: open ? "yes" : nil, .peer: peer, .client: client, .http: http,
                .httpRedirect: httpRedirect,
                .transport: transport, .certificate: certificate, .certificateKey: certificateKey,
                .authority: authority, .webCertificate: webCertificate, .webCertificateKey: webCertificateKey,
                .acmeServer: acmeServer, .acmeEmail: acmeEmail,
                .publicAddress: publicAddress, .trustedProxies: trustedProxies,
                .outgoingHost: outgoingHost.isEmpty ? nil : outgoingHost.joined(separator: ","),
                .outgoingProxy: outgoingProxy,
                .objectStore: objectStore, .objectStoreRegion: objectStoreRegion,
                .objectStoreKeyFile: objectStoreKeyFile, .backups: backups, .backupStore: backupStore,
                .requestLimits: noRequestLimits ? "no" : nil,
                .curve: noCurve ? "no" : nil, .leaseReads: leaseReads ? "yes" : nil,
                .snapshotEntries: snapshotEntries, .trailingEntries: trailingEntries,
                .trailingMebibytes: trailingMebibytes, .segmentMebibytes: segmentMebibytes,
                .memoryMebibytes: memoryMebibytes, .diskMebibytes: diskMebibytes, .logFormat: logFormat,
                .logLevel: logLevel,
            ], config: config)
        let listed = try await ListedStart.begin(settings)
        var plan = try await ServePlan(settings)
        listed?.complete(&plan)
        try plan.replaceLostAddress()
        for name in settings.unknownVariables { plan.log.warn("the environment variable \(name) is not a setting") }
        plan.limitConnections()
        plan.gateway.isDemo = demo
        plan.gateway.microblog.log = { [log = plan.log] in log.warn($0) }
        if let passwordRounds { plan.gateway.microblog.passwordRounds = passwordRounds }
        if let featureLevel { plan.configuration.settings.raft.supportedFeatureLevel = featureLevel }
        try await ServerProcess(plan, endsWithInput: endsWithInput).run()
    }
}
