internal import CCurl
import StarlingThreads
import WebBasics

/// libcurl's state for one address of a mail server. Only one task at a time has a session, which makes it safe to send.
final class SMTPSession: @unchecked Sendable {
    let server: SMTPServer
    let address: IPAddress
    /// Nil while there is no connection.
    var handle: UnsafeMutableRawPointer?
    /// The ways to sign in that were tried last; nil before the first attempt.
    var mechanisms: String?

    init(to server: SMTPServer, at address: IPAddress) { (self.server, self.address) = (server, address) }

    deinit { if let handle { starling_smtp_close(handle) } }

    func close() async {
        await blocking { if let handle = self.handle.take() { starling_smtp_close(handle) } }
    }
}
