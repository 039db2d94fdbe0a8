import BlogJobs
import BlogModel
import BlogStore
import TupleSpace

/// The tuples by which servers share the certificate for browsers. Until there is an account, anybody can write to the settings. That is why a
/// server believes only certificates that a member has sealed.
extension SiteService {
    /// - Parameter name: the host name for which the certificate is.
    package func sharedCertificate(
        for name: String, consistency: Consistency = .local
    ) async throws(Failure) -> SharedCertificate? {
        try await settings(SharedCertificate.template(for: name), consistency).flatMap { SharedCertificate($0) }
    }

    /// Passes a certificate on to all servers.
    package func share(_ certificate: SharedCertificate, for name: String, until expires: WallTime) async throws {
        let lease = min(max(expires.since(clock.now), .milliseconds(1)), .longestLease)
        try await replace(
            SharedCertificate.template(for: name), by: certificate.fields(for: name), for: .lasting(lease))
    }

    /// The work of ordering a certificate.
    package func orderClaim(for name: String) -> Claim {
        Claim(.certificate(host: .string(name)), of: database)
    }

    package func orderAttempts(
        for name: String, consistency: Consistency = .local
    ) async throws(Failure) -> OrderAttempts {
        try await settings(OrderAttempts.template(for: name), consistency).flatMap { OrderAttempts($0) }
            ?? OrderAttempts()
    }

    package func remember(_ attempts: OrderAttempts, for name: String) async throws {
        try await replace(
            OrderAttempts.template(for: name), by: attempts.fields(for: name), for: .lasting(OrderAttempts.week))
    }

    // MARK: - Certificates that expire soon

    /// A server repeats its warning after this time. So the warnings of removed servers disappear.
    private static let warningLifetime = TimeSpan.days(1)

    package func expiringCertificates() async throws(Failure) -> [ExpiringCertificate] {
        try await server.readAll(
            ExpiringCertificate.all, from: BlogSpaces.settings, page: Page(limit: 100), consistency: .local
        ).tuples.compactMap { ExpiringCertificate($0.tuple.fields) }.sorted { $0.server < $1.server }
    }

    /// Has all servers warn of a server's certificate, or no more. It writes only if that changes something.
    /// - Parameter warning: nil if the certificate is good.
    package func warn(_ warning: ExpiringCertificate?, of name: String) async throws {
        let template = ExpiringCertificate.template(of: name)
        let known = try await settings(template, .local).flatMap { ExpiringCertificate($0) }
        guard known != warning else { return }
        if let warning {
            try await replace(template, by: warning.fields, for: .lasting(Self.warningLifetime))
        } else {
            let steps: [Transaction.Step] = [.takeIfAny(space: BlogSpaces.settings, .init(template))]
            try await database.submit(BlogTransaction(steps))
        }
    }

    // MARK: - Tuples

    private func settings(_ template: Template, _ consistency: Consistency) async throws(Failure) -> [Value]? {
        try await server.read(template, from: BlogSpaces.settings, timeout: .none, consistency: consistency)
            .tuple?.tuple.fields
    }

    private func replace(_ template: Template, by fields: [Value], for lease: Timeout) async throws {
        let steps: [Transaction.Step] = [
            .takeIfAny(space: BlogSpaces.settings, .init(template)),
            .write(fields, to: BlogSpaces.settings, lease: lease),
        ]
        try await database.submit(BlogTransaction(steps))
    }
}
