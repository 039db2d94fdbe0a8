import CommandArguments
import StarlingClient
import TupleSpace
import ZeroMQ

struct AdaptorCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "adaptor", abstract: "Serve legacy clients: XML-RPC, notifications and the naming service.",
        discussion: """
              starling adaptor -c alice.yaml
              starling adaptor -c alice.yaml -c bob.yaml      several in one process
              starling adaptor --name alice --listen 127.0.0.1:8011

            An adaptor serves one user: _out, _in, _rd, _inp, _rdp and _rdall work on the space blog, where all posts are. \
            It announces what the user does, at any server, by UDP multicast. The files are those of the legacy platform:

              name: alice
              adapter: {host: localhost, port: 8011, max_clients: 100}
              notify:                               usually both of these
                - {address: 224.0.0.1, port: 54321}
                - {address: 224.0.0.1, port: 54322}
              filters: [[null, null, null]]         tuples to announce; usually any of 2 to 5 fields

            For clients that use a naming service, start one. It leads all of them to one shared adaptor, so that they \
            write each post only once:

              starling adaptor --naming 127.0.0.1:8001 --shared 127.0.0.1:8002

            If there are accounts, the adaptor acts with the token in STARLING_TOKEN, or with the operator file. Ctrl-C or \
            SIGTERM waits for calls in progress. Try it:

              python3 -c 'import xmlrpc.client as x; s = x.ServerProxy("http://127.0.0.1:8011", allow_none=True); \
            s._out(["alice", "hello", "from the first days"]); print(s._rdall(["alice", None, None]))'
            """)

    @Option(
        name: [.customShort("c"), .customLong("file")],
        help: ArgumentHelp("An adaptor's config file; may be repeated.", valueName: "file"))
    var files: [String] = []
    @Option(help: ArgumentHelp("Without a file: the user.", valueName: "user"))
    var name: String?
    @Option(help: ArgumentHelp("Without a file: the address to listen at.", valueName: "host:port"))
    var listen: String?
    @Option(
        help: ArgumentHelp(
            "Without a file: the maximum number of connections. Default: \(AdaptorFile.defaultClients).",
            valueName: "count")
    )
    var maxClients: Int?
    @Option(help: ArgumentHelp("The address of the naming service; needs --shared.", valueName: "host:port"))
    var naming: String?
    @Option(
        help: ArgumentHelp(
            "The address of the shared adaptor to which --naming leads; its tuples belong to the user in their first field.",
            valueName: "host:port"))
    var shared: String?
    @Flag(help: "Accept connections from other machines: anyone who connects can read and write everything.")
    var open = false
    @OptionGroup(title: "Cluster")
    var connection: ConnectionOptions

    func validate() throws {
        guard (name == nil) == (listen == nil) else { throw ValidationError("--name and --listen go together") }
        guard (naming == nil) == (shared == nil) else {
            throw ValidationError("--naming and --shared go together: all names resolve to the shared adaptor")
        }
        guard !files.isEmpty || name != nil || naming != nil else {
            throw ValidationError("give -c FILE, or --name USER and --listen HOST:PORT, or --naming and --shared")
        }
        if maxClients != nil, name == nil { throw ValidationError("--max-clients is for an adaptor without a file") }
        if let maxClients, !AdaptorFile.clientRange.contains(maxClients) {
            throw ValidationError(
                "--max-clients must be \(AdaptorFile.clientRange.lowerBound) to \(AdaptorFile.clientRange.upperBound), not \(maxClients)"
            )
        }
    }

    func run() async throws {
        let endpoints = try endpoints()
        let signals = StopSignals()
        try await signals.stopping {
            try await withThrowingTaskGroup(of: Void.self) { group in
                for endpoint in endpoints { group.addTask { try await endpoint.run(connection) } }
                try await group.waitForAll()
            }
        }
        Terminal.line("all adaptors have ended")
    }

    private func endpoints() throws(CLIError) -> [AdaptorEndpoint] {
        var adaptors: [AdaptorFile] = []
        if let name, let listen {
            let address = try ListenAddress(listen, "--listen", isOpen: open)
            if let problem = TokenRecord.problem(inName: name) {
                throw CLIError(.wrongUsage, "--name: a user's name \(problem)")
            }
            var adaptor = AdaptorFile(origin: "--listen", name: name, host: address.host, port: address.port)
            adaptor.clients = maxClients ?? AdaptorFile.defaultClients
            adaptors.append(adaptor)
        }
        for path in files { adaptors.append(try AdaptorFile(path: path)) }
        var endpoints: [AdaptorEndpoint] = []
        for adaptor in adaptors {
            if let other = endpoints.first(where: { $0.name == adaptor.name }) {
                throw CLIError(.wrongUsage, "\(other.origin) and \(adaptor.origin) both have the name \(adaptor.name)")
            }
            let location = adaptor.origin == "--listen" ? adaptor.origin : "\(adaptor.origin): adapter"
            endpoints.append(
                AdaptorEndpoint(
                    kind: .user(adaptor), name: adaptor.name, origin: adaptor.origin,
                    address: try ListenAddress(
                        Endpoint(host: adaptor.host, port: adaptor.port).description, location, isOpen: open)))
        }
        if let naming, let shared {
            let address = try ListenAddress(shared, "--shared", isOpen: open)
            endpoints.append(AdaptorEndpoint(kind: .shared, name: "everybody", origin: "--shared", address: address))
            endpoints.append(
                AdaptorEndpoint(
                    kind: .names(sharedDoor: "http://\(address)"), name: "the names", origin: "--naming",
                    address: try ListenAddress(naming, "--naming", isOpen: open)))
        }
        for (number, endpoint) in endpoints.enumerated() where endpoint.address.port > 0 {
            guard let other = endpoints[..<number].first(where: { $0.address.port == endpoint.address.port }) else {
                continue
            }
            throw CLIError(
                .wrongUsage, "\(other.origin) and \(endpoint.origin) both have the port \(endpoint.address.port)")
        }
        return endpoints
    }
}
