import CommandArguments
import Cluster
import ClusterStatus
import Foundation
import HTTPServer
import Microblog

struct SetupCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "setup", abstract: "Make this machine a server that runs as a service.",
        discussion: """
              sudo starling setup

            Asks a few questions, shows what it will write, and starts the server. Then it prints the site's address, the \
            link for the first account, and a line to paste on each further machine. With flags and --yes it asks nothing:

              sudo starling setup --yes --machines 3 --public-address https://starling.example --acme

            With --dns-failover or --floating-address, visitors get to another machine within seconds when one fails. \
            Without them, the name needs an address record for each machine. `setup` prints the records to enter.

            Backups go to /var/backups/starling, unless you name a folder on another disk or a bucket. If there are \
            backups already, `setup` prints a link that restores the site:

              sudo starling setup --backups /mnt/backup/starling

            The server's settings are in /etc/starling/NAME.yaml, its data is in /var/lib/starling/NAME, and its service \
            is starling@NAME. You may repeat the command; it then changes the settings that you give. To start \
            over on this machine, with the same place for backups:

              sudo starling setup --reset
            """)

    @Option(help: ArgumentHelp("The server's name: 1 to 63 of a-z, 0-9 and -. Default: a.", valueName: "name"))
    var name: String?
    @Option(
        help: ArgumentHelp(
            "This machine's address, where the other servers reach it. Default: one is found.", valueName: "host"))
    var address: String?
    @Option(
        help: ArgumentHelp(
            "Where to listen, if --address belongs to a router (NAT): an address of this machine, or '*' for all.",
            valueName: "host"))
    var listen: String?
    @Option(
        help: ArgumentHelp(
            "How many machines the cluster will have. A line for each further one is printed. Default: 1, or 3 if you are asked for a public name and give one.",
            valueName: "count"))
    var machines: Int?
    @Option(
        help: ArgumentHelp(
            "Join a cluster with the invitation that `starling setup` or `starling cluster invite` printed.",
            valueName: "invitation"))
    var join: String?
    @Option(
        help: ArgumentHelp("Where people reach the pages, such as https://starling.example.", valueName: "address"))
    var publicAddress: String?
    @Flag(help: "Have the servers get a certificate for that name, and renew it. You agree to the authority's terms.")
    var acme = false
    @Option(help: ArgumentHelp("With --acme: the e-mail address for the authority's notices.", valueName: "address"))
    var email: String?
    @Option(help: ArgumentHelp("With --acme: another authority than Let's Encrypt.", valueName: "url"))
    var acmeServer: String?
    @Option(
        help: ArgumentHelp("A certificate of your own for that name, PEM, with intermediate ones.", valueName: "file"))
    var webCertificate: String?
    @Option(help: ArgumentHelp("Its private key, PEM.", valueName: "file"))
    var webCertificateKey: String?
    @Option(
        help: ArgumentHelp("Pages are reached through a proxy, which comes from this address.", valueName: "address"))
    var proxy: String?
    @Flag(help: "The public name leads to a router or load balancer, which passes connections on to this machine.")
    var forwarded = false
    @Flag(
        help: "Make the machines the name servers of the public name, which then resolves only to healthy ones (gdnsd)."
    )
    var dnsFailover = false
    @Option(
        help: ArgumentHelp(
            "An unused address of the machines' common network, which moves to a healthy machine (keepalived).",
            valueName: "address"))
    var floatingAddress: String?
    @Flag(help: "Turn --dns-failover or --floating-address off.")
    var noFailover = false
    @Option(
        help: ArgumentHelp(
            "The folder for backups, below /mnt, /media, /srv or /var/backups. Default: the place that this machine used last, or /var/backups/starling.",
            valueName: "directory"))
    var backups: String?
    @Option(help: ArgumentHelp("A bucket for backups instead, such as https://s3.example/backups.", valueName: "url"))
    var backupStore: String?
    @Option(help: ArgumentHelp("With --backup-store: a file with the bucket's key, as ID:SECRET.", valueName: "file"))
    var objectStoreKeyFile: String?
    @Option(help: ArgumentHelp("With --backup-store: the bucket's region. Default: us-east-1.", valueName: "name"))
    var objectStoreRegion: String?
    @Flag(help: "Stop the server of this machine, and move its settings and data out of the way.")
    var reset = false
    @Flag(help: "Restart or reset the server even if the cluster still counts on it.")
    var force = false
    @Flag(help: "Ask nothing.")
    var yes = false
    @Flag(help: "Show what would be written, and change nothing.")
    var dryRun = false

    static func checkHost(_ flag: String, _ host: String?) throws {
        guard let host, ServerPlacement(name: "a", at: host)?.host != host else { return }
        throw ValidationError("\(flag): give a host name or an IP address without a port, not \"\(host)\"")
    }

    func validate() throws {
        try Self.checkHost("--address", address)
        if let machines { try checkRange("--machines", machines, in: 1...9) }
        if let name, !PlannedServer.isValid(name: name) {
            throw ValidationError("--name: a name is 1 to 63 of a-z, 0-9 and -, not \"\(name)\"")
        }
        guard (webCertificate == nil) == (webCertificateKey == nil) else {
            throw ValidationError("--web-certificate and --web-certificate-key belong together")
        }
        guard [acme, webCertificate != nil, proxy != nil].count(where: { $0 }) < 2 else {
            throw ValidationError("the pages have one certificate: give --acme, --web-certificate or --proxy")
        }
        guard acme || email == nil && acmeServer == nil else {
            throw ValidationError("--email and --acme-server belong to --acme")
        }
        guard [dnsFailover, floatingAddress != nil, noFailover].count(where: { $0 }) < 2 else {
            throw ValidationError("a site has one failover: give --dns-failover, --floating-address or --no-failover")
        }
        try validateBackups()
        let others = [
            address, listen, join, publicAddress, email, acmeServer, webCertificate, proxy, backups, backupStore,
        ]
        let hasFlags = acme || forwarded || choosesFailover
        guard !reset || others.allSatisfy({ $0 == nil }) && machines == nil && !hasFlags else {
            throw ValidationError("--reset can be combined only with --name, --force, --yes and --dry-run")
        }
        guard join == nil || machines == nil && name == nil else {
            throw ValidationError("--join excludes --name and --machines: the invitation has this information")
        }
    }

    private func validateBackups() throws {
        guard backups == nil || backupStore == nil else {
            throw ValidationError("backups go to a folder or to a bucket: give either --backups or --backup-store")
        }
        guard backupStore != nil || objectStoreKeyFile == nil && objectStoreRegion == nil else {
            throw ValidationError("--object-store-key-file and --object-store-region belong to --backup-store")
        }
        guard let backups, !backups.hasPrefix("/") else { return }
        throw ValidationError(
            backups.contains("://")
                ? "--backups takes a folder: give a bucket with --backup-store"
                : "--backups: give the folder's whole path, such as /mnt/backup/starling, not \"\(backups)\"")
    }

    /// How the flags say that pages are encrypted, or nil if they do not say it.
    var pages: SetupPlan.Pages? {
        if acme { return .acme }
        if let webCertificate, let webCertificateKey {
            let file = { (path: String) in URL(fileURLWithPath: UserDirectories.expanded(path)).path }
            return .certificate(file(webCertificate), key: file(webCertificateKey))
        }
        return proxy.map { .proxy($0) }
    }

    var choosesFailover: Bool { dnsFailover || floatingAddress != nil || noFailover }

    /// The failover that the flags choose. Without such a flag, the former one stays.
    func failover(after former: Failover?) throws(CLIError) -> Failover? {
        if noFailover { return nil }
        if let floatingAddress {
            return .floating(try Failover.floatingAddress(floatingAddress), isForwarded: forwarded)
        }
        if !dnsFailover, case .floating(let address, let wasForwarded)? = former {
            return .floating(address, isForwarded: forwarded || wasForwarded)
        }
        return dnsFailover || former == .dns ? .dns : nil
    }

    /// The flags that the commands for further machines repeat.
    func sharedFlags(_ plan: SetupPlan) -> String {
        (yes ? " --yes" : "") + plan.flags
    }

    func run() async throws {
        if !dryRun { try Machine.requireService() }
        if reset { return try await SetupReset(name: name).run(asks: !yes, force: force, dryRun: dryRun) }
        var joining: JoinTarget?
        if let join { joining = try await JoinTarget.find(join) }
        var draft = try SetupDraft(self, joining)
        try await draft.backups.check(in: .outsideData(of: draft.plan.name))
        if address == nil { await draft.replaceLostAddress() }
        let questions = SetupQuestions(isAsking: !yes && !dryRun, joining: joining)
        let (plan, machines) = try questions.complete(draft, self)
        let known = try joining?.status.clientPlan() ?? (try? ClientPlan.read(from: plan.paths.clientFile))
        let members = known?.servers.filter { $0.name != plan.name }.map(\.clientAddress)
        // With a failover, the name may lead elsewhere until the operator has entered the records that setup prints.
        let hasFailover = plan.failover != nil || draft.formerFailover != nil
        // The cluster's own name may lead to a load balancer, which an invitation does not say.
        let isNewName = plan.publicAddress?.description != joining?.status.publicAddress
        try SetupCheck(
            plan, checksName: isNewName && !plan.isForwarded && !hasFailover, former: draft.former,
            members: members ?? []
        ).run(
            machines: machines)
        var status = joining?.status
        if status == nil, hasFailover { status = try await plan.currentStatus() }
        let failover = FailoverSetup(plan, former: draft.formerFailover, status)
        try await failover.check(settings: plan.settings(former: draft.former), isForwarded: forwarded)
        let files = try SetupFiles(
            plan, former: draft.former, kept: draft.kept, joining?.status, secret: Secret(prefix: "").text)
        files.show()
        failover.show()
        for note in draft.backups.notes { Terminal.line(note) }
        if dryRun {
            return await NameAdvice(plan, hosts: failover.hosts, nil).preview.forEach { Terminal.line($0) }
        }
        try questions.confirm()
        let certificate = plan.pages == .acme ? NewCertificate(plan: plan) : nil
        let move = SetupMove(plan, draft, isRequested: address != nil)
        // A server with a new address may be cut off until its restart.
        let formerAddress = SetupPlan(name: plan.name, settings: draft.former, paths: plan.paths)?.address
        try await SetupRun(
            plan: plan, files: files, joining: joining, certificate: certificate, failover: failover,
            backups: draft.backups, move: move,
            asksToStop: !force && formerAddress == plan.address
        )
        .perform(machines: machines, flags: sharedFlags(plan))
    }
}
