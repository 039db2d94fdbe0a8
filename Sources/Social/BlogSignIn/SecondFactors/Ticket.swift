import Base64Coding
import BlogModel
import Sodium
import TupleSpace

/// A signed text that works once, at any server, for a few minutes: a challenge for a passkey, a session's right to add a factor, or a round through the provider.
///
/// Only used tickets are stored, so visitors cannot fill the cluster by asking for them.
struct Ticket: Sendable {
    private let nonce: String
    /// The expiry, the nonce and their signature, in URL-safe Base64.
    let text: String

    /// - Parameter key: differs for each purpose.
    init(key: [UInt8], until end: WallTime) {
        nonce = Base64URL.encode(RandomBytes.make(24))
        let body = "\(end).\(nonce)"
        text = Base64URL.encode("\(body).\(ClientApplication.sign(body, key))".utf8)
    }

    init(_ text: String, key: [UInt8], at now: WallTime) throws(BlogError) {
        let parts = String(decoding: Base64URL.decode(text) ?? [], as: UTF8.self).split(separator: ".")
        guard parts.count == 3, let expiry = WallTime(digits: parts[0]), now < expiry,
            ConstantTime.areEqual(parts[2].utf8, ClientApplication.sign("\(parts[0]).\(parts[1])", key).utf8)
        else { throw .expiredTicket }
        nonce = String(parts[1])
        self.text = text
    }

    /// The steps that use the ticket up. Their record outlasts the ticket, in case the clock is set back.
    var steps: [Transaction.Step] {
        // Only a digest is stored, because an authenticator app's key follows from its ticket.
        let used = UsedTicket.fields(digest: .string(Secret.digest(nonce).text))
        return [
            .absent(space: BlogSpaces.credentials, .init(exactly: used)),
            .write(used, to: BlogSpaces.credentials, lease: .lasting(BlogLimits.ticketLifetime * 12)),
        ]
    }
}
