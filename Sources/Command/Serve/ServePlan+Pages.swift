import Certificates
import Cluster
import Gateways
import HTTPServer
import InputFiles
import Microblog
import WebBasics
import ZeroMQ

/// The settings of the pages.
extension ServePlan {
    static func gateway(
        _ settings: Settings, _ http: ListenAddress, _ data: String
    ) throws(CLIError) -> GatewayConfiguration {
        var gateway = GatewayConfiguration(host: http.host, port: Int(http.port))
        gateway.setupSecret = settings[.setupSecret] ?? Secret(prefix: "").text
        gateway.microblog.directory = data
        gateway.limitsRequests = try settings.flag(.requestLimits)
        gateway.certificate = try webCertificate(settings)
        gateway.publicAddress = try publicAddress(settings)
        gateway.trustedProxies = try trustedProxies(settings)
        gateway.outgoingHosts = try outgoingHosts(settings)
        return gateway
    }

    static func webCertificate(_ settings: Settings) throws(CLIError) -> WebCertificateFiles? {
        let certificate = settings[.webCertificate].map(UserDirectories.expanded)
        let key = settings[.webCertificateKey].map(UserDirectories.expanded)
        if let certificate, let key {
            return WebCertificateFiles(certificate: certificate, key: key)
        }
        guard let alone = [Setting.webCertificate, .webCertificateKey].first(where: { settings[$0] != nil }) else {
            return nil
        }
        throw CLIError(
            .wrongUsage,
            "\(settings.origin(of: alone)): web-certificate and web-certificate-key belong together: a certificate and its key"
        )
    }

    /// Reads the certificate for browsers, so that a wrong one is found before the server loads its data. This is no wrong usage either: see `text(of:)`.
    static func check(_ certificate: WebCertificateFiles, _ settings: Settings) throws(CLIError) {
        do throws(GatewayError) {
            try certificate.check()
        } catch {
            throw CLIError(.failed, "\(settings.origin(of: .webCertificate)): \(error)")
        }
    }

    static func publicAddress(_ settings: Settings) throws(CLIError) -> PublicAddress? {
        guard let text = settings[.publicAddress] else { return nil }
        guard let address = PublicAddress(text) else {
            throw CLIError(
                .wrongUsage,
                "\(settings.origin(of: .publicAddress)): \"\(text)\" is not a site address such as https://starling.example: it must have no path, and international names in Punycode"
            )
        }
        return address
    }

    static func trustedProxies(_ settings: Settings) throws(CLIError) -> TrustedProxies {
        do throws(TrustedProxies.Unreadable) {
            return try TrustedProxies(settings[.trustedProxies] ?? "")
        } catch {
            throw CLIError(
                .wrongUsage,
                "\(settings.origin(of: .trustedProxies)): \"\(error.text)\" is neither an address nor a network, such as 10.0.0.0/8"
            )
        }
    }

    /// The address that redirects to the pages, or nil if there is none.
    static func redirect(_ settings: Settings) throws(CLIError) -> ListenAddress? {
        guard let text = settings[.httpRedirect] else { return nil }
        let name = settings.origin(of: .httpRedirect)
        guard try publicAddress(settings)?.isSecure == true else {
            throw CLIError(
                .wrongUsage,
                "\(name) redirects to the public address, which has to begin with https://: set public-address, too")
        }
        return try ListenAddress(text, name, isOpen: settings.isOpen())
    }

    /// - Returns: nil if the server has no name, or cannot check it: an outgoing proxy hides the DNS, and loopback has no visitors.
    func nameSurvey(_ settings: Settings) throws(CLIError) -> NameSurvey? {
        let own = configuration.plan.own
        guard settings[.outgoingProxy] == nil, let host = Endpoint(own.peerAddress)?.host, host != "localhost",
            IPAddress(host).map(NameSurvey.isOwnName) != true
        else { return nil }
        let port = announced.flatMap { Endpoint($0.http) }?.port ?? http.port
        // Containers are reached through the ports or the service that somebody publishes for them.
        let isForwarded =
            try settings.flag(.forwarded) || settings[.trustedProxies] != nil || settings[.clusterServers] != nil
            || gateway.certificate == nil || Int(port) != gateway.publicAddress?.port
        var survey = NameSurvey(
            server: own.name, gateway.publicAddress, isForwarded: isForwarded, ordersCertificate: gateway.renewal != nil
        )
        survey?.listensEverywhere = http.endpoint.isWildcard
        return survey
    }

    /// The address of this server's own pages, which people can open.
    /// - Parameter port: the port at which the server listens. The settings may say 0.
    func page(port: Int) -> String {
        let known = Endpoint(configuration.plan.own.httpAddress)?.reachable(at: "localhost").host ?? "localhost"
        let endpoint = Endpoint(host: http.host, port: UInt16(port)).reachable(at: known)
        return "http\(gateway.certificate == nil ? "" : "s")://\(listed?.announcedHTTP ?? endpoint.description)"
    }
}
