import CommandArguments

/// A setting. Its value comes from a flag, the environment, the config file or the saved context, in this order of
/// precedence.
enum Setting: String, CaseIterable {
    case servers
    case clientFile = "client-file"
    case operatorFile = "operator-file"
    case token
    case tokenFile = "token-file"
    case requestTimeout = "request-timeout"
    case curve
    case user
    case data
    case name
    case plan
    case join
    case clusterServers = "cluster-servers"
    case clusterSecret = "cluster-secret"
    case clusterSecretFile = "cluster-secret-file"
    case formerClusterSecret = "former-cluster-secret"
    case members
    case announce
    case announceHTTP = "announce-http"
    case peer
    case client
    case http
    case httpRedirect = "http-redirect"
    case open
    case anyoneCanWrite = "anyone-can-write"
    case needsAdmin = "needs-admin"
    case transport
    case certificate
    case certificateKey = "certificate-key"
    case authority
    case web
    case setupSecret = "setup-secret"
    case webCertificate = "web-certificate"
    case webCertificateKey = "web-certificate-key"
    case acmeServer = "acme-server"
    case acmeEmail = "acme-email"
    case publicAddress = "public-address"
    case trustedProxies = "trusted-proxies"
    case forwarded
    case requestLimits = "request-limits"
    case outgoingHost = "outgoing-host"
    case outgoingProxy = "outgoing-proxy"
    case objectStore = "object-store"
    case objectStoreRegion = "object-store-region"
    case objectStoreKey = "object-store-key"
    case objectStoreKeyFile = "object-store-key-file"
    case backups
    case backupStore = "backup-store"
    case heartbeatURL = "heartbeat-url"
    case memoryMebibytes = "memory-mebibytes"
    case diskMebibytes = "disk-mebibytes"
    case snapshotEntries = "snapshot-entries"
    case trailingEntries = "trailing-entries"
    case trailingMebibytes = "trailing-mebibytes"
    case segmentMebibytes = "segment-mebibytes"
    case leaseReads = "lease-reads"
    case logFormat = "log-format"
    case logLevel = "log-level"

    /// The setting's name in the config file. With two hyphens before it, this is also its flag.
    var key: String { rawValue }

    var environmentName: String {
        "STARLING_" + String(key.uppercased().map { $0 == "-" ? "_" : $0 })
    }

    /// How the command line of `serve` gives a setting.
    private enum ServeFlag {
        case value, repeatedValue
        /// `--key` means yes, and `--no-key` means no. The flag has its own help text.
        case yes(String), no(String)
        /// Other users of the machine can read a command line.
        case absent
    }

    /// Everything about a setting but its name.
    private struct Record {
        var meaning: String
        /// The placeholder for the value in the help text.
        var valueName: String
        var standard: String?
        var isList = false
        var isSecret = false
        var isOfServer = true
        var flag: ServeFlag

        init(
            _ meaning: String, _ valueName: String, standard: String? = nil, isList: Bool = false,
            isSecret: Bool = false, isOfServer: Bool = true, flag: ServeFlag? = nil
        ) {
            self.meaning = meaning
            self.valueName = valueName
            self.standard = standard
            self.isList = isList
            self.isSecret = isSecret
            self.isOfServer = isOfServer
            self.flag = flag ?? (isSecret ? .absent : .value)
        }
    }

    var meaning: String { record.meaning }

    /// The default; nil if there is none, or if it depends on other settings.
    var standard: String? { record.standard }

    /// Whether the value is a path. In a config file, it is relative to that file.
    var isPath: Bool { ["file", "directory"].contains(record.valueName) }

    /// Whether the value in a config file may be a list.
    var isList: Bool { record.isList }

    /// Whether commands must not show the value.
    var isSecret: Bool { record.isSecret }

    /// Whether `serve` reads the setting.
    var isOfServer: Bool { record.isOfServer }

    /// The help text of the setting's flag.
    var help: ArgumentHelp {
        let byDefault = standard.map { " Default: \($0)." } ?? ""
        return ArgumentHelp("\(meaning)\(byDefault) (\(environmentName))", valueName: record.valueName)
    }

    /// The flags of `serve`. Those that clients have, too, come last.
    static var flagsOfServer: [OptionTable<Setting>.Row] {
        let ordered = allCases.drop { $0 != .data } + allCases.prefix { $0 != .data }
        return ordered.filter(\.isOfServer).compactMap(\.flag)
    }

    private var flag: OptionTable<Setting>.Row? {
        switch record.flag {
        case .value: (self, key, .option, help)
        case .repeatedValue: (self, key, .repeatedOption, help)
        case .yes(let text): (self, key, .flag("yes"), ArgumentHelp("\(text) (\(environmentName)=yes)"))
        case .no(let text): (self, "no-\(key)", .flag("no"), ArgumentHelp("\(text) (\(environmentName)=no)"))
        case .absent: nil
        }
    }

    private var record: Record {
        switch self {
        case .servers:
            Record(
                "Client addresses of one or more servers; the others are found.", "host:port,…", isList: true,
                isOfServer: false)
        case .clientFile:
            Record(
                "The client file, with the servers' public keys. Without one: the saved cluster, a running demo, or "
                    + "/etc/starling/client.json.", "file")
        case .operatorFile:
            Record(
                "The operator file, with a key that may change the cluster, or the plan file of a server.",
                "file", isOfServer: false)
        case .token:
            Record(
                "Your access token, as `starling admin token create` prints it.", "token", isSecret: true,
                isOfServer: false)
        case .tokenFile: Record("A file that contains only your access token.", "file", isOfServer: false)
        case .requestTimeout:
            Record(
                "How long a request is tried, at one server after another, in seconds.", "seconds", standard: "10",
                isOfServer: false)
        case .curve:
            Record(
                "Whether connections are encrypted: yes or no.", "yes|no", standard: "yes",
                flag: .no("Do not encrypt connections, on any server: for tests and benchmarks."))
        case .user:
            Record(
                "The user name to post as: letters, digits and _. Default: your login name.", "name", isOfServer: false)
        case .data: Record("The server's data directory; it is created if needed.", "directory")
        case .name: Record("The server's name in the plan.", "name")
        case .plan: Record("The server's plan file; `starling cluster plan` writes it.", "file")
        case .join: Record("Client addresses of a running cluster to join, instead of a plan.", "host:port,…")
        case .clusterServers:
            Record(
                "Instead of a plan: the host names of all servers, which form a cluster by themselves. A server's name is "
                    + "the first label of its host; or write NAME=HOST:PORT.", "host,…", isList: true)
        case .clusterSecret:
            Record("The secret that these servers share: at least 32 random characters.", "text", isSecret: true)
        case .clusterSecretFile: Record("A file that contains only the secret that these servers share.", "file")
        case .formerClusterSecret:
            Record(
                "The secret that these servers shared before, while they change to a new one.", "text", isSecret: true)
        case .announceHTTP:
            Record(
                "The address at which browsers and programs reach the pages of a listed server, such as a port that a container publishes.",
                "address")
        case .announce:
            Record(
                "The host at which others reach this server, if it listens at another, as behind NAT. With other forwarded "
                    + "ports: HOST:PEER:CLIENT:HTTP.", "host")
        case .members:
            Record(
                "Members to know from the start, as `starling cluster members --json` prints them: for a server that was "
                    + "away while the others moved.", "file")
        case .open:
            Record(
                "Whether clients and browsers on other machines may connect: yes or no.", "yes|no", standard: "no",
                flag: .yes(
                    "Let clients and browsers on other machines connect. Until the first account exists, they need an "
                        + "operator's token."))
        case .anyoneCanWrite:
            Record(
                "Whether anyone on any machine can read and write everything until the first account exists: yes or no.",
                "yes|no", standard: "no",
                flag: .yes(
                    "Let anyone on any machine read and write everything until the first account exists: for a classroom."
                ))
        case .needsAdmin:
            Record(
                "Whether even programs on this machine need an operator's token until the first account exists: yes or no.",
                "yes|no", standard: "no",
                flag: .yes("Until the first account exists, require an operator's token even on this machine."))
        case .peer: Record("Where to listen for the other servers.", "host:port")
        case .client: Record("Where to listen for native clients.", "host:port")
        case .http: Record("Where to listen for HTTP.", "host:port")
        case .httpRedirect:
            Record(
                "Where to listen for plain HTTP, to redirect browsers to the public address and to answer the challenges of "
                    + "certificate authorities, such as *:80.", "host:port")
        case .transport:
            Record(
                "How servers talk to each other, the same on all of them: zeromq, or http with certificates.", "name",
                standard: "zeromq")
        case .certificate:
            Record(
                "With transport http: this server's certificate, PEM. Default: NAME.cert.pem beside the plan. Changed "
                    + "certificates and keys are used without a restart.", "file")
        case .certificateKey:
            Record("With transport http: its private key, PEM. Default: NAME.key.pem beside the plan.", "file")
        case .authority:
            Record(
                "With transport http: certificates of the authorities to trust, PEM. Default: authority.cert.pem beside "
                    + "the plan.", "file")
        case .web:
            Record(
                "The address of a server's page, such as https://starling.example. Default: one is found.", "url",
                isOfServer: false)
        case .setupSecret:
            Record(
                "The secret that the page asks for before the first account is created. Default: a random one, which the "
                    + "log shows.", "text", isSecret: true)
        case .webCertificate:
            Record(
                "The certificate for browsers, PEM, with intermediate ones; pages are then at https. A changed file is "
                    + "used without a restart.", "file")
        case .webCertificateKey: Record("The private key of the certificate for browsers, PEM.", "file")
        case .acmeServer:
            Record(
                "Instead of a certificate: the authority from which the servers get one for the public address, and renew it, by "
                    + "ACME, such as https://acme-v02.api.letsencrypt.org/directory. You agree to its terms.", "url")
        case .acmeEmail: Record("The e-mail address for that authority's notices.", "address")
        case .publicAddress:
            Record(
                "The address at which people reach the pages, such as https://starling.example; links, feeds and cookies "
                    + "use it.", "address")
        case .trustedProxies:
            Record(
                "Addresses and networks of proxies to trust about the client's address and scheme, such as "
                    + "127.0.0.1,10.0.0.0/8.", "address,…", isList: true)
        case .forwarded:
            Record(
                "Whether the public name leads to a router or load balancer, and not to the machines: yes or no.",
                "yes|no",
                standard: "no",
                flag: .yes(
                    "The public name leads to a router or load balancer: expect no DNS records for the machines."))
        case .requestLimits:
            Record(
                "Whether there are limits on how often a client may send HTTP requests: yes or no.", "yes|no",
                standard: "yes", flag: .no("Do not limit how often a client may send HTTP requests: for benchmarks."))
        case .outgoingHost:
            Record(
                "The addresses of hosts in your private network that the server may contact, such as push.example=10.0.0.5, or "
                    + "push.example=http://10.0.0.5:8080 without encryption. All other requests go only to the public Internet.",
                "host=address,…", isList: true, flag: .repeatedValue)
        case .outgoingProxy:
            Record(
                "An HTTP proxy for requests to the Internet, such as http://proxy.internal:3128 or http://user:password@10.0.0.2:3128.",
                "url", isSecret: true, flag: .value)
        case .objectStore:
            Record(
                "An S3-compatible bucket for the pictures, the same on all servers, such as "
                    + "https://s3.example/bucket. Default: the servers' own disks.", "url")
        case .objectStoreRegion: Record("The region of the object store.", "name", standard: "us-east-1")
        case .objectStoreKey:
            Record("The object store's access key: its id, a colon and the secret.", "id:secret", isSecret: true)
        case .objectStoreKeyFile:
            Record("A file that contains only the object store's access key, as ID:SECRET.", "file")
        case .backups:
            Record(
                "A folder for backups, best on another disk. Once there are accounts, there is one every night. Default: the "
                    + "folder backups in the data directory, for backups that admins make on the page.", "directory")
        case .backupStore:
            Record(
                "A bucket for backups instead of a folder, such as https://s3.example/backups. It has the region and the key of the "
                    + "object store.", "url")
        case .heartbeatURL:
            Record(
                "An address to call every two minutes while the site is well, such as that of a check at Healthchecks. The service there "
                    + "tells you when the calls stop.", "url", isSecret: true, flag: .value)
        case .memoryMebibytes:
            Record(
                "How much memory the server may use, in MiB: half of it is for tuples. The smallest server sets the limit for all. "
                    + "Default: what the machine or container has, shared by the servers that are started together.",
                "count")
        case .diskMebibytes:
            Record(
                "How much of its disk the server may use, in MiB: a quarter of it is for posts. The smallest server sets the limit for all. "
                    + "Default: the size of the disk with the data directory.", "count")
        case .snapshotEntries:
            Record(
                "Log entries between two snapshots while the state is small. A snapshot is also taken after 200000 "
                    + "commands or 128 MiB.", "count", standard: "200000")
        case .trailingEntries:
            Record(
                "Log entries kept after a snapshot, for servers that are a little behind.", "count", standard: "10000")
        case .trailingMebibytes:
            Record(
                "The maximum MiB of log entries kept after a snapshot; they are in memory, and a restart reads them.",
                "count", standard: "32")
        case .segmentMebibytes:
            Record(
                "Size of a log segment in MiB, 1 to 1024. A few are allocated ahead: small disks want small ones.",
                "count", standard: "16")
        case .leaseReads:
            Record(
                "Whether the leader answers linearizable reads without asking the others: yes or no.", "yes|no",
                standard: "no",
                flag: .yes(
                    "While this server leads, answer linearizable reads without asking the others. This is safe only "
                        + "if, over a tenth of a second, no server's clock runs faster than another's by half; a "
                        + "virtual machine that is paused and resumed with its clock set back breaks that."))
        case .logFormat:
            Record("How log lines look: plain, text (with time and level) or json.", "format", standard: "plain")
        case .logLevel:
            Record(
                "The lowest level to log: trace, debug (every HTTP request), info, notice, warning, error or critical.",
                "level", standard: "info")
        }
    }
}

/// The source of a value. Earlier cases have a higher precedence than later ones.
enum SettingSource: Equatable {
    case flag
    case environment(String)
    case file(String)
    case context(String)
    case standard

    var rank: Int {
        switch self {
        case .flag: 0
        case .environment: 1
        case .file: 2
        case .context: 3
        case .standard: 4
        }
    }

    var text: String {
        switch self {
        case .flag: "flag"
        case .environment(let name): "environment: \(name)"
        case .file(let path): "config file: \(path)"
        case .context(let path): "saved context: \(path)"
        case .standard: "default"
        }
    }
}

struct SettingValue: Equatable {
    var text: String
    var source: SettingSource
    /// The line in the file, if the value comes from one.
    var line: Int?
}
