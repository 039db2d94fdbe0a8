import Base64Coding
import Foundation
import StarlingCrypto

/// Gets one certificate from an authority by ACME (RFC 8555). The authority checks the names over HTTP.
public struct CertificateOrder {
    public typealias Reply = (status: Int, headers: [(name: String, value: String)], body: [UInt8])
    /// Sends a request to the authority. The body of a POST is `application/jose+json`.
    public typealias Send = @Sendable (_ method: String, _ url: String, _ body: [UInt8]) async throws -> Reply
    public typealias Answer = @Sendable (_ token: String, _ text: String) async throws -> Void

    var authority: AuthorityConnection
    private let email: String?
    private let answer: Answer
    private let pause: Duration

    /// - Parameters:
    ///   - authority: the address of its directory.
    ///   - email: where the authority may write about problems.
    ///   - pause: the time before the authority is asked again whether it is ready, unless it names another time.
    ///   - answer: has all servers answer the challenge with this token by this text.
    public init(
        at authority: String, by account: AuthorityAccount, email: String?, pause: Duration,
        send: @escaping Send, answer: @escaping Answer
    ) {
        self.authority = AuthorityConnection(to: authority, by: account, send)
        self.email = email
        self.pause = pause
        self.answer = answer
    }

    /// Orders a certificate with a new key.
    /// - Parameters:
    ///   - name: the name that the certificate must have.
    ///   - others: names that it shall have, too, as far as they still lead here.
    public mutating func certificate(
        for name: String, and others: [String] = []
    ) async throws(AuthorityProblem) -> PageCertificate {
        do {
            let url = try await authority.open(email: email)
            var names = [name] + others
            while true {
                switch try await order(names, at: url) {
                case .certificate(let certificate): return certificate
                case .refused(let refused, let problem):
                    // A former name may belong to somebody else by now.
                    let others = names.filter { !refused.contains($0) }
                    guard others.first == name, others.count < names.count else { throw problem }
                    names = others
                }
            }
        } catch let problem as AuthorityProblem {
            throw problem
        } catch {
            throw AuthorityProblem("the authority \(authority.directoryURL) cannot be used: \(error)")
        }
    }

    private enum Outcome {
        case certificate(PageCertificate)
        case refused([String], AuthorityProblem)
    }

    private mutating func order(_ names: [String], at url: String) async throws -> Outcome {
        let made: Reply
        do {
            let identifiers = names.map { AuthorityMessages.Identifier(value: $0) }
            made = try await authority.post(AuthorityMessages.NewOrder(identifiers: identifiers), to: url)
        } catch let problem as AuthorityProblem where problem.isOfNames && names.count > 1 {
            // An authority that is only out of order must not cost the site its former names.
            let refused = names.filter(problem.refusedNames.contains)
            return .refused(refused.isEmpty ? Array(names.dropFirst()) : refused, problem)
        }
        let order: AuthorityMessages.Order = try authority.read(made, "the order")
        guard let place = AuthorityConnection.header("Location", of: made) else {
            throw AuthorityProblem("the authority sent no order URL")
        }
        var refused: [(name: String, problem: AuthorityProblem)] = []
        for authorization in order.authorizations {
            if let found = try await prove(authorization) { refused.append(found) }
        }
        if let problem = refused.first(where: { $0.name == names[0] })?.problem ?? refused.first?.problem {
            return .refused(refused.map(\.name), problem)
        }
        let key = try P256PrivateKey()
        let request = AuthorityMessages.SigningRequest(
            csr: Base64URL.encode(try SigningRequest.der(for: names, key: key)))
        let finalized = try await authority.post(request, to: order.finalize)
        let url = try await issued(at: place, after: finalized)
        let chain = try await authority.post(nil, to: url)
        return .certificate(
            try PageCertificate(
                CertificateKey(key).pem() + String(decoding: chain.body, as: UTF8.self), place: url))
    }

    /// Proves that a name leads here.
    /// - Returns: nil, or why the authority does not believe it. A former name must not keep the site from getting a certificate for the others.
    private mutating func prove(_ url: String) async throws -> (name: String, problem: AuthorityProblem)? {
        var reply = try await authority.post(nil, to: url)
        var state: AuthorityMessages.Authorization = try authority.read(reply, "a name")
        let name = state.identifier.value.lowercased()
        // The authority remembers for some time that it has checked a name.
        if state.status == "pending" {
            guard let challenge = state.challenges.first(where: { $0.type == "http-01" }), let token = challenge.token
            else {
                return (name, AuthorityProblem("the authority offers no HTTP challenge for \(name)"))
            }
            try await answer(token, "\(token).\(try authority.account.thumbprint)")
            reply = try await authority.post(AuthorityMessages.Empty(), to: challenge.url)
        }
        var polling = AuthorityPolling(every: pause)
        while state.status == "pending", let pause = polling.pause(after: reply) {
            try await authority.sleep(pause)
            reply = try await authority.post(nil, to: url)
            state = try authority.read(reply, "a name")
        }
        switch state.status {
        case "valid": return nil
        case "pending":
            return (name, AuthorityProblem("the authority did not finish validating \(name)"))
        default:
            let reason = state.challenges.lazy.compactMap(\.error).first?.words ?? "it is \(state.status)"
            return (name, AuthorityProblem("the authority could not check that \(name) leads here: \(reason)"))
        }
    }

    /// Waits for the certificate.
    /// - Returns: its address.
    private mutating func issued(at place: String, after finalized: Reply) async throws -> String {
        var polling = AuthorityPolling(every: pause)
        // The reply to the signing request is the order, too. Unless it asks for a pause, the first question follows at once.
        var reply = finalized
        if AuthorityConnection.pause(after: reply) == nil { reply = try await authority.post(nil, to: place) }
        while true {
            let order: AuthorityMessages.Order = try authority.read(reply, "the order")
            if order.status == "valid", let certificate = order.certificate { return certificate }
            guard order.status != "invalid" else {
                throw AuthorityProblem(
                    "the authority refuses the certificate: \(order.error?.words ?? "it does not say why")")
            }
            guard let pause = polling.pause(after: reply) else { break }
            try await authority.sleep(pause)
            reply = try await authority.post(nil, to: place)
        }
        throw AuthorityProblem("the authority did not issue the certificate in time")
    }
}
