import Foundation
import WebBasics

/// Signed messages to a certificate authority, and its answers (RFC 8555, section 6).
struct AuthorityConnection {
    let directoryURL: String
    let account: AuthorityAccount
    let send: CertificateOrder.Send
    /// Lets the time pass that the authority needs. Tests replace it.
    var sleep: @Sendable (Duration) async throws -> Void = { try await Task.sleep(for: $0) }
    /// Each signed message needs the nonce of the answer before.
    private var nonce: String?
    /// The authority tells this address when it first sees the account's key.
    private var accountURL: String?

    /// How often a message is sent at most. An authority may refuse a nonce, such as an old one, and then sends a new one.
    private static let attempts = 4
    /// The longest pause within an order.
    static let longestPause = Duration.seconds(120)

    init(to directoryURL: String, by account: AuthorityAccount, _ send: @escaping CertificateOrder.Send) {
        self.directoryURL = directoryURL
        self.account = account
        self.send = send
    }

    /// - Parameter email: where the authority may write about problems.
    /// - Returns: the address for new orders.
    mutating func open(email: String?) async throws -> String {
        let directory: AuthorityMessages.Directory = try read(try await ask("GET", directoryURL), "the directory")
        nonce = Self.header("Replay-Nonce", of: try await ask("HEAD", directory.newNonce))
        let account = AuthorityMessages.Account(contact: email.map { ["mailto:\($0)"] })
        accountURL = Self.header("Location", of: try await post(account, to: directory.newAccount))
        return directory.newOrder
    }

    /// Sends a request without a signature.
    private func ask(_ method: String, _ url: String) async throws -> CertificateOrder.Reply {
        let reply = try await send(method, url, [])
        guard !Self.isBusy(reply) else { throw Self.problem(in: reply) }
        return reply
    }

    /// - Parameter message: nil to ask for a resource.
    mutating func post(_ message: (any Encodable)?, to url: String) async throws -> CertificateOrder.Reply {
        let payload = try message.map { try JSONEncoder.forAuthorities.encode($0) } ?? Data()
        for attempt in 1...Self.attempts {
            guard let nonce else { throw AuthorityProblem("the authority \(directoryURL) sent no nonce") }
            let reply = try await send(
                "POST", url, try account.sign(payload, to: url, nonce: nonce, address: accountURL))
            self.nonce = Self.header("Replay-Nonce", of: reply) ?? self.nonce
            if (200..<300).contains(reply.status) { return reply }
            guard attempt < Self.attempts else { throw Self.problem(in: reply) }
            if Self.refusal(in: reply)?.type == "urn:ietf:params:acme:error:badNonce" { continue }
            guard Self.isBusy(reply), let pause = Self.pause(after: reply), pause <= Self.longestPause else {
                throw Self.problem(in: reply)
            }
            // Authorities allow few orders, so a busy moment must not waste one.
            try await sleep(pause)
        }
        preconditionFailure("the last attempt returns or throws")
    }

    private static func isBusy(_ reply: CertificateOrder.Reply) -> Bool { [429, 503].contains(reply.status) }

    private static func refusal(in reply: CertificateOrder.Reply) -> AuthorityMessages.Refusal? {
        try? JSONDecoder().decode(AuthorityMessages.Refusal.self, from: Data(reply.body))
    }

    private static func problem(in reply: CertificateOrder.Reply) -> AuthorityProblem {
        let refusal = refusal(in: reply)
        var problem = AuthorityProblem(
            "the authority answers \(reply.status): \(refusal?.words ?? "without a reason")", pause: pause(after: reply)
        )
        problem.refusedNames = refusal?.names ?? []
        problem.isOfNames = refusal?.isOfNames ?? false
        return problem
    }

    /// The pause that `Retry-After` asks for, if any. A date counts by the authority's clock.
    static func pause(after reply: CertificateOrder.Reply) -> Duration? {
        let now = header("Date", of: reply).flatMap(Timestamp.seconds(http:)) ?? UInt64(clamping: time(nil))
        let pause = Timestamp.pause(retryAfter: header("Retry-After", of: reply), now: now)
        return pause > .zero ? pause : nil
    }

    /// - Parameter what: the resource, for errors.
    func read<Message: Decodable>(_ reply: CertificateOrder.Reply, _ what: String) throws(AuthorityProblem) -> Message {
        guard reply.status < 400, let message = try? JSONDecoder().decode(Message.self, from: Data(reply.body)) else {
            throw AuthorityProblem("\(directoryURL) is not an ACME certificate authority: \(what) cannot be read")
        }
        return message
    }

    static func header(_ name: String, of reply: CertificateOrder.Reply) -> String? {
        reply.headers.first { $0.name.lowercased() == name.lowercased() }?.value
    }
}
