import SMTP

/// How a server hands mails over. Only tests change it.
package struct MailTransport: Sendable {
    /// Returns nil if the mail server has accepted the message within the time.
    package var send: @Sendable (SMTPConnection, MailMessage, Duration) async -> SMTPFailure? = {
        await $0.send($1, within: $2)
    }
    /// Returns nil if the mail server accepts the login and the sender.
    package var check: @Sendable (SMTPServer, MailAddress) async -> SMTPFailure? = {
        await SMTPConnection(to: $0).check(sender: $1, within: .seconds(15))
    }
    /// Whether the mail server would take a mail from this sender to itself.
    package var takesOwnAddress: @Sendable (SMTPServer, MailAddress) async -> Bool = {
        await SMTPConnection(to: $0).check(sender: $1, asRecipient: true, within: .seconds(15)) == nil
    }
    /// The time between two looks at the queue.
    package var interval = Duration.seconds(1)
    /// The times between attempts during a pause. The last one repeats.
    package var probeSeconds: [UInt64] = [10, 20, 40, 90, 180, 360, 900]

    package init() {}
}
