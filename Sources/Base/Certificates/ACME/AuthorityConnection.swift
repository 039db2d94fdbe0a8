import Foundation

/// Signed messages to a certificate authority, and its answers (RFC 8555, section 6).
struct AuthorityConnection {
    let directoryURL: String
    let account: AuthorityAccount
    let send: CertificateOrder.Send
    /// Each signed message needs the nonce of the answer before.
    private var nonce: String?
    /// The authority tells this address when it first sees the account's key.
    private var accountURL: String?

    /// How often a message is sent at most. An authority may refuse a nonce, such as an old one, and then sends a new one.
    private static let attempts = 4

    init(to directoryURL: String, by account: AuthorityAccount, _ send: @escaping CertificateOrder.Send) {
        self.directoryURL = directoryURL
        self.account = account
        self.send = send
    }

    /// - Parameter email: where the authority may write about problems.
    /// - Returns: the address for new orders.
    mutating func open(email: String?) async throws -> String {
        let directory: AuthorityMessages.Directory = try read(try await send("GET", directoryURL, []), "the directory")
        nonce = Self.header("Replay-Nonce", of: try await send("HEAD", directory.newNonce, []))
        let account = AuthorityMessages.Account(contact: email.map { ["mailto:\($0)"] })
        accountURL = Self.header("Location", of: try await post(account, to: directory.newAccount))
        return directory.newOrder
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
            let refusal = try? JSONDecoder().decode(AuthorityMessages.Refusal.self, from: Data(reply.body))
            if refusal?.type == "urn:ietf:params:acme:error:badNonce", attempt < Self.attempts { continue }
            var problem = AuthorityProblem(
                "the authority answers \(reply.status): \(refusal?.words ?? "without a reason")",
                pause: Self.header("Retry-After", of: reply).flatMap { Int64($0) }.map { .seconds($0) })
            problem.refusedNames = refusal?.names ?? []
            problem.isOfNames = refusal?.isOfNames ?? false
            throw problem
        }
        preconditionFailure("the last attempt returns or throws")
    }

    /// - Parameter what: the resource, for errors.
    mutating func resource<Message: Decodable>(_ what: String, at url: String) async throws -> Message {
        try read(try await post(nil, to: url), what)
    }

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
