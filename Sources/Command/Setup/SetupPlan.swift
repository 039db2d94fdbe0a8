import Cluster
import Foundation
import HTTPServer
import Raft
import ZeroMQ

/// The answers to `starling setup`, and the settings that follow from them.
struct SetupPlan: Equatable {
    /// Which program encrypts the pages.
    enum Pages: Equatable {
        /// None, for a private network.
        case plain
        /// A proxy that connects from these addresses.
        case proxy(String)
        case certificate(String, key: String)
        /// The server, with a certificate that the servers order and renew.
        case acme
    }

    /// How the server finds its cluster.
    enum Start: Equatable {
        /// By a plan, because it is the first server.
        case plan
        /// By the client addresses of members, which it asks to add it.
        case joining(String)
        /// It is a member already, and its data directory contains the members.
        case member
    }

    var name: String
    /// The host at which the other machines reach this one.
    var address: String
    /// The host at which the server listens for peers and clients; nil if that is `address`.
    var listen: String?
    /// The address at which people reach the pages, or nil if they use the machine's own address.
    var publicAddress: PublicAddress?
    var pages = Pages.plain
    /// The ACME directory of the authority that issues the certificate.
    var acmeServer = ServiceDefaults.letsEncrypt
    /// The address to which the authority may write.
    var acmeEmail: String?
    /// Nil if the name leads to fixed addresses.
    var failover: Failover?
    /// Whether the name leads to a router or load balancer, which passes connections on.
    var isForwarded = false
    /// Whether the settings name a bucket, which `setup` does not pass on to other machines.
    var sharesObjectStore = false
    /// The new place of the backups, or nil if the settings keep theirs.
    var backups: PlaceChoice?
    var start = Start.plan
    var paths = ServicePaths()

    var isEncrypted: Bool {
        switch pages {
        case .plain, .proxy: false
        case .certificate, .acme: true
        }
    }

    private var peerListener: Endpoint { Endpoint(host: listen ?? address, port: ServiceDefaults.peerPort) }
    private var clientListener: Endpoint { Endpoint(host: listen ?? address, port: ServiceDefaults.clientPort) }
    /// The address at which this machine reaches its own server.
    var localClientAddress: Endpoint { clientListener.reachable(at: "127.0.0.1") }
    var clientAddress: Endpoint { Endpoint(host: address, port: ServiceDefaults.clientPort) }
    /// The HTTP address that the cluster's members know.
    var httpAddress: Endpoint { Endpoint(host: address, port: isEncrypted ? 443 : ServiceDefaults.pagePort) }

    /// The addresses at which the server listens.
    var ports: [Endpoint] {
        let pages = isEncrypted ? [httpAddress.port, 80] : [httpAddress.port]
        return [peerListener, clientListener] + pages.map { Endpoint(host: "*", port: $0) }
    }

    /// The flags with which `setup` does the same on another machine.
    var flags: String {
        // A failover's own flags say whether connections are forwarded.
        pageFlags + (failover?.flags ?? (isForwarded ? " --forwarded" : ""))
    }

    /// The files that the operator must copy to another machine before `flags` work there.
    var sharedFiles: [String] {
        guard case .certificate(let file, let key) = pages else { return [] }
        return file == key ? [file] : [file, key]
    }

    /// The steps that the operator must take on another machine, besides `setup`.
    var preparation: [String] {
        let copy =
            "First copy \(sharedFiles.joined(separator: " and ")) to the same place there, readable for the user \(Machine.user)."
        let store = "Afterwards, give the new server the same settings for the object store, and restart it."
        return (sharedFiles.isEmpty ? [] : [copy]) + (sharesObjectStore ? [store] : [])
    }

    private var pageFlags: String {
        switch pages {
        case .plain: ""
        case .certificate(let file, let key):
            " --web-certificate \(file.shellWord) --web-certificate-key \(key.shellWord)"
        case .proxy(let addresses): " --proxy \(addresses.shellWord)"
        case .acme:
            " --acme" + (acmeEmail.map { " --email \($0.shellWord)" } ?? "")
                + (acmeServer == ServiceDefaults.letsEncrypt ? "" : " --acme-server \(acmeServer.shellWord)")
        }
    }

    /// Nil if the site has no name.
    var nameSurvey: NameSurvey? {
        let isDirect = !isForwarded && isEncrypted && publicAddress?.port == Int(httpAddress.port)
        return NameSurvey(server: name, publicAddress, isForwarded: !isDirect, ordersCertificate: pages == .acme)?.with(
            failover)
    }

    /// The address of the page for people.
    var page: String { publicAddress.map { "\($0)/" } ?? "http://\(httpAddress)/" }

    /// All settings whose values are not the defaults.
    /// - Parameter former: the values in the current settings file. Those that `setup` does not ask for stay as they are.
    func settings(former: [Setting: String] = [:]) -> [Setting: String] {
        var values = former
        values[.open] = "yes"
        values[.plan] = nil
        values[.join] = nil
        values[.clientFile] = nil
        switch start {
        case .plan: values[.plan] = former[.plan] ?? paths.plan(of: name)
        case .joining(let members): (values[.join], values[.clientFile]) = (members, paths.clientFile)
        case .member: break
        }
        values[.peer] = peerListener.description
        values[.client] = clientListener.description
        // Somebody may have added forwarded ports.
        if listen == nil || Self.announcedHost(former) != address { values[.announce] = listen.map { _ in address } }
        // Somebody may have changed the address, for example to let only a proxy connect.
        if values[.http].flatMap({ Endpoint($0) })?.port != httpAddress.port {
            values[.http] = "*:\(httpAddress.port)"
        }
        values[.httpRedirect] = isEncrypted ? "*:80" : nil
        values[.publicAddress] = publicAddress?.description
        backups?.apply(to: &values)
        // Naming the folder turns nightly backups on.
        if values[.backupStore] == nil { values[.backups] = values[.backups] ?? paths.backups }
        values[.forwarded] = isForwarded ? "yes" : nil
        values[.trustedProxies] = nil
        values[.webCertificate] = nil
        values[.webCertificateKey] = nil
        values[.acmeServer] = nil
        values[.acmeEmail] = nil
        switch pages {
        case .plain: break
        case .proxy(let addresses): values[.trustedProxies] = addresses
        case .certificate(let file, let key): (values[.webCertificate], values[.webCertificateKey]) = (file, key)
        case .acme: (values[.acmeServer], values[.acmeEmail]) = (acmeServer, acmeEmail)
        }
        return values
    }
}

extension SetupPlan {
    private static func announcedHost(_ settings: [Setting: String]) -> String? {
        settings[.announce].flatMap { ServerPlacement(name: "a", at: $0) }?.host
    }

    /// Restores the plan from the settings file of an earlier setup. Returns nil if the file lacks the peer address.
    init?(name: String, settings: [Setting: String], paths: ServicePaths = ServicePaths()) {
        let announced = Self.announcedHost(settings)
        guard let peer = settings[.peer].flatMap({ Endpoint($0) }), !peer.isWildcard || announced != nil else {
            return nil
        }
        self.init(name: name, address: announced ?? peer.host, listen: announced.map { _ in peer.host }, paths: paths)
        readPages(from: settings)
        start = settings[.join].map { .joining($0) } ?? (settings[.plan] == nil ? .member : .plan)
    }

    /// The part of a running server's settings that further machines repeat, however the server was started.
    init(sharing settings: Settings, of name: String) {
        self.init(name: name, address: "")
        var values = settings.values.mapValues(\.text)
        for file in [Setting.webCertificate, .webCertificateKey] {
            values[file] = values[file].map { URL(fileURLWithPath: UserDirectories.expanded($0)).path }
        }
        readPages(from: values)
    }

    private mutating func readPages(from settings: [Setting: String]) {
        isForwarded =
            (try? Settings(flags: [.forwarded: settings[.forwarded] ?? "no"], config: nil).flag(.forwarded)) == true
        sharesObjectStore = settings[.objectStore] != nil || settings[.backupStore] != nil
        publicAddress = settings[.publicAddress].flatMap { PublicAddress($0) }
        if let authority = settings[.acmeServer] {
            pages = .acme
            acmeServer = authority
            acmeEmail = settings[.acmeEmail]
        } else if let certificate = settings[.webCertificate], let key = settings[.webCertificateKey] {
            pages = certificate == paths.webCertificate ? .acme : .certificate(certificate, key: key)
            acmeServer = publicAddress.flatMap { Certbot.authority(for: $0.name) } ?? acmeServer
        } else if let proxies = settings[.trustedProxies] {
            pages = .proxy(proxies)
        }
    }
}

extension ServicePaths {
    /// Reads the plan that a server has in its data directory, or returns nil if there is none.
    func storedPlan(of server: String) throws(CLIError) -> ServerPlan? {
        let path = PlanSource.pathOfJoined(data(of: server))
        return try OptionalFile.exists(path) ? PlanSource.read(path, name: server) : nil
    }
}
