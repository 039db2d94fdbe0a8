/// Why a mail server did not accept a message.
package struct SMTPFailure: Error, Equatable, Sendable {
    /// The raw values are stored.
    package enum Cause: String, Sendable {
        case noLibrary = "no-library"
        case connection, encryption, certificate, login, sender, other
        /// The recipient's address does not exist.
        case deadAddress = "dead-address"
        /// The message is too large, or the recipient's mailbox is full.
        case refused
        /// The server has refused the recipient, or the content. Providers also report blocks and limits of the account in these two ways.
        case recipient, content
    }

    /// The parts of a dialogue, in their order.
    enum Step: Int { case login, sender, recipient, data, end }

    package var cause: Cause
    /// The words of the server or of libcurl, in one line and without the password. They may contain addresses.
    package var detail: String

    package init(_ cause: Cause, _ detail: String) {
        self.cause = cause
        self.detail = detail
    }

    /// Judges a reply by its codes alone (RFC 3463), because each provider has its own words.
    init(reply: String, at step: Step) {
        let (code, status) = (reply.prefix(3), Self.status(in: reply))
        let cause: Cause =
            switch (step, status) {
            // The reply 530 asks for authentication (RFC 4954, section 6).
            case (.sender, _) where code == "530": .login
            case (.sender, _) where code.hasPrefix("5") && status != "5.4.5": .sender
            case (.login, _), (.sender, _): .other
            case (.recipient, _) where code.hasPrefix("5") && Self.deadStatuses.contains(status): .deadAddress
            case (.recipient, "5.2.2"), (_, "5.2.3"), (_, "5.3.4"): .refused
            case (.recipient, _): .recipient
            case (.data, _), (.end, _): .content
            }
        self.init(cause, reply)
    }

    private static let deadStatuses = ["5.1.1", "5.1.2", "5.1.3", "5.1.6", "5.1.10", "5.2.1"]

    /// The enhanced status code, such as `5.1.1`; empty if the reply has none.
    private static func status(in reply: String) -> String {
        let word = reply.dropFirst(4).prefix { $0 != " " }
        let parts = word.split(separator: ".")
        return parts.count == 3 && parts.allSatisfy { Int($0) != nil } ? String(word) : ""
    }

    /// Whether the reply says that the recipient or the message is at fault.
    package var blamesMail: Bool { cause == .deadAddress || cause == .refused }

    package var isPermanent: Bool { detail.hasPrefix("5") }

    /// Whether the server has refused the recipient, and names no policy (RFC 3463, section 3.8). A policy may forbid all mail to
    /// other domains.
    package var mayBlameAddress: Bool { cause == .recipient && !Self.status(in: detail).dropFirst().hasPrefix(".7.") }

    /// Whether the server has refused the content for good, and its status names nothing but the content or a policy.
    package var mayBlameText: Bool {
        let subject = Self.status(in: detail).dropFirst()
        return cause == .content && isPermanent && (subject.isEmpty || [".6.", ".7."].contains(subject.prefix(3)))
    }

    /// Whether the address is dead if the server repeats this reply while it takes other mail. The code 552 means a full mailbox.
    package var suggestsDeadAddress: Bool { mayBlameAddress && isPermanent && !detail.hasPrefix("552") }
}
