import OutgoingHTTP
import Timeouts
import WebBasics

/// A server to which messages are submitted. libcurl speaks SMTP and TLS with it.
package struct SMTPServer: Equatable, Sendable {
    package enum Security: String, CaseIterable, Sendable {
        /// Nothing is sent to a server that does not offer STARTTLS.
        case startTLS = "starttls"
        case implicitTLS = "tls"
        case unencrypted = "none"

        package var defaultPort: Int {
            switch self {
            case .startTLS: 587
            case .implicitTLS: 465
            case .unencrypted: 25
            }
        }
    }

    package var host = ""
    package var port = Security.startTLS.defaultPort
    package var security = Security.startTLS
    /// Empty for no authentication.
    package var user = ""
    package var password = ""
    /// The certificate of a private authority, as PEM. Empty to trust only the system's authorities.
    package var authority = ""

    package init() {}

    /// The host as it stands in a URL; nil if it is neither a name nor an IP address.
    package var urlHost: String? {
        MailAddress.isHostName(host) ? host : IPAddress(host).map(Self.urlHost)
    }

    static func urlHost(_ address: IPAddress) -> String { address.isVersion4 ? "\(address)" : "[\(address)]" }

    /// libcurl cannot be cancelled while it looks up a name, so it gets only addresses.
    private static let lookup = NameLookup.ofSystem()
    /// How long an address may take to greet before the next one is tried, too.
    private static let headStart = Duration.seconds(1)

    /// Returns when the server has accepted the message, or within about a second if the task is cancelled.
    /// - Returns: nil if the server has accepted the message.
    package func send(_ message: MailMessage, within timeout: Duration) async -> SMTPFailure? {
        await send(message, within: timeout, lookup: Self.lookup)
    }

    func send(_ message: MailMessage, within timeout: Duration, lookup: NameLookup) async -> SMTPFailure? {
        guard let urlHost else { return SMTPFailure(.connection, "") }
        let deadline = ContinuousClock.now + timeout
        let addresses = AddressRace.interleaved(await addresses(by: lookup, within: timeout))
        guard !Task.isCancelled else { return SMTPFailure(.other, "the mail was cancelled") }
        guard !addresses.isEmpty else { return SMTPFailure(.connection, "Could not resolve host: \(host)") }
        let url = "\(security == .implicitTLS ? "smtps" : "smtp")://\(urlHost):\(port)/\(message.sender.domain)"
        let hasConnected = { (failure: SMTPFailure?) in failure?.cause != .connection }
        return await AddressRace.run(addresses, headStart: Self.headStart, preferring: hasConnected) { address, entry in
            await MailSubmission(message, to: self, url: url, at: address, entry: entry, until: deadline).run()
        }.result
    }

    private func addresses(by lookup: NameLookup, within timeout: Duration) async -> [IPAddress] {
        if let address = IPAddress(host) { return [address] }
        return await withTimeout(timeout) { await lookup.addresses(of: host) } ?? []
    }
}
