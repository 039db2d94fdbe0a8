import OutgoingHTTP
import Timeouts
import WebBasics

/// A connection to a mail server. It opens with its first message, and stays open for the next ones, because providers limit logins.
///
/// Each call returns within about a second if its task is cancelled.
package actor SMTPConnection {
    /// libcurl cannot be cancelled while it looks up a name, so it gets only addresses.
    private static let systemLookup = NameLookup.ofSystem()
    /// How long an address may take to greet before the next one is tried, too.
    private static let headStart = Duration.seconds(1)

    package nonisolated let server: SMTPServer
    private let lookup: NameLookup
    private var session: SMTPSession?

    package init(to server: SMTPServer) { self.init(to: server, lookup: Self.systemLookup) }

    init(to server: SMTPServer, lookup: NameLookup) { (self.server, self.lookup) = (server, lookup) }

    /// - Returns: nil if the server has accepted the message.
    package func send(_ message: MailMessage, within timeout: Duration) async -> SMTPFailure? {
        let deadline = ContinuousClock.now + timeout
        if let used = session.take() {
            let result = await MailSubmission(.message(message), in: used, until: deadline).run()
            if result.failure == nil { session = used }
            guard result.needsNewConnection else { return result.failure }
        }
        return await open(for: .message(message), until: deadline)
    }

    /// Signs in and names the sender on a new connection, but sends no message.
    /// - Parameter asRecipient: whether to name the sender as the recipient, too.
    /// - Returns: nil if the server has accepted all of that.
    package func check(sender: MailAddress, asRecipient: Bool = false, within timeout: Duration) async -> SMTPFailure? {
        await close()
        let deadline = ContinuousClock.now + timeout
        var failure = await open(for: .sender(sender), until: deadline)
        if asRecipient, let session {
            failure = await MailSubmission(.ownAddress(sender), in: session, until: deadline).run().failure
        }
        await close()
        return failure
    }

    package func close() async { await session.take()?.close() }

    private func open(for content: MailSubmission.Content, until deadline: ContinuousClock.Instant)
        async -> SMTPFailure?
    {
        guard server.urlHost != nil else { return SMTPFailure(.connection, "") }
        let addresses = AddressRace.interleaved(await addresses(within: ContinuousClock.now.duration(to: deadline)))
        guard !Task.isCancelled else { return SMTPFailure(.other, "the mail was cancelled") }
        guard !addresses.isEmpty else { return SMTPFailure(.connection, "Could not resolve host: \(server.host)") }
        typealias Attempt = (failure: SMTPFailure?, session: SMTPSession)
        let hasConnected = { @Sendable (attempt: Attempt) in attempt.failure?.cause != .connection }
        let attempt = await AddressRace.run(addresses, headStart: Self.headStart, preferring: hasConnected) {
            [server] address, entry -> Attempt in
            let session = SMTPSession(to: server, at: address)
            let submission = MailSubmission(content, in: session, entry: entry, until: deadline)
            return (await submission.run().failure, session)
        }.result
        if attempt.failure == nil { session = attempt.session }
        return attempt.failure
    }

    private func addresses(within timeout: Duration) async -> [IPAddress] {
        if let address = IPAddress(server.host) { return [address] }
        return await withTimeout(timeout) { [lookup, server] in await lookup.addresses(of: server.host) } ?? []
    }
}
