import Certificates
import ClusterStatus
import Foundation
import HTTPServer
import ServerLogging
import Microblog
import OutgoingHTTP
import TupleSpace
import WebBasics

/// One server at a time orders a certificate, and all servers together keep to the authority's limits.
extension CertificateRenewal {
    /// The server that orders a certificate extends its claim by this time. If the server dies, another one takes over then.
    private static let lease = Duration.seconds(300)
    /// A server that stops during an order waits this long for the release of its claim.
    static let releaseTime = Duration.seconds(2)

    /// - Parameter shared: the certificate that the servers have shared so far.
    mutating func order(insteadOf shared: SharedCertificate?, isFirst: Bool) async throws {
        // The index knows the former names of the site. A wrong clock would waste certificates.
        guard microblog.view.state.isSettled, let now = microblog.clock.certainNow else { return }
        let check = NameCheck(await cluster.snapshot())
        guard check != nil || !settings.checksName else { return }
        let prospect = check?.orderProspect ?? .good
        guard gate.isOpen(prospect, isFirst: isFirst, at: now) else { return try awaitName(prospect) }
        let known = try await microblog.site.orderAttempts(for: settings.name)
        guard known.mayTry(at: now, isPrompted: gate.isPrompted) else { return try note(known, at: now) }
        let claim = microblog.site.orderClaim(for: settings.name)
        guard try await claim.state() == .free, try await claim.take(for: Self.lease) else { return }
        let problem = await claim.extended(by: Self.lease) { () async -> (any Error)? in
            do { try await order(insteadOf: shared, at: now) } catch { return error }
            return nil
        }
        // A server that stops releases its claim, too. Otherwise nobody could order until the lease has ended.
        let release = Task { try await BackOff.whileBusy { try await claim.release() } }
        let released = await release.result
        if let problem { throw problem }
        try released.get()
    }

    private mutating func order(insteadOf shared: SharedCertificate?, at now: WallTime) async throws {
        let (site, name) = (microblog.site, settings.name)
        // Another server may have ordered a certificate since this one looked.
        var attempts = try await site.orderAttempts(for: name, consistency: .linearizable)
        guard attempts.mayTry(at: now, isPrompted: gate.isPrompted),
            try await site.sharedCertificate(for: name, consistency: .linearizable) == shared,
            // After these reads, the server also knows whether it has been removed.
            await members().contains(settings.keys.publicKey)
        else { return }
        gate.noteOrder(at: now)
        attempts.begin(at: now)
        try await site.remember(attempts, for: name)
        let certificate: PageCertificate
        do throws(AuthorityProblem) {
            certificate = try await self.certificate()
        } catch {
            // If this server stops during the order, the authority is not the reason.
            try Task.checkCancellation()
            let now = microblog.clock.now
            attempts.fail(error.description, at: now, pause: error.pause)
            let next = Timestamp.readable(
                milliseconds: (attempts.nextTry(at: now, isPrompted: false) ?? now).milliseconds)
            report(
                "there is no new certificate for \(name): \(error). Port 80 of \(name) must lead to the servers, which try again at \(next)"
            )
            // The other servers must keep the pause that the authority asks for.
            try await BackOff.whileBusy { try await site.remember(attempts, for: name) }
            return try note(attempts, at: now)
        }
        logger.notice("\(settings.authority) has issued a certificate for \(name)")
        // If one of these fails, the other is enough to keep the certificate.
        do { try write(certificate) } catch { report("\(error)") }
        // Another server may have passed the old one on again, to new members.
        try await BackOff.whileBusy { [self] in try await share(certificate, isNew: true) }
        let lifetime = certificate.notValidAfter.timeIntervalSince(certificate.notValidBefore)
        attempts.succeed(at: microblog.clock.now, validFor: .milliseconds(UInt64(max(0, lifetime) * 1_000)))
        try await BackOff.whileBusy { try await site.remember(attempts, for: name) }
    }

    private func certificate() async throws(AuthorityProblem) -> PageCertificate {
        var order = CertificateOrder(
            at: settings.authority, by: AuthorityAccount(ofServer: settings.keys.secretKey), email: settings.email,
            pause: settings.pause, send: settings.send
        ) { [site = microblog.site] token, text in
            // Authorities allow few attempts, so a busy moment must not waste one.
            try await BackOff.whileBusy { try await site.share(text, toChallenge: token) }
        }
        // Old links lead to the new name, and browsers check the certificate for the old one first.
        let former = Set(microblog.site.knownAddresses.compactMap { PublicAddress($0) }.filter(\.isSecure).map(\.name))
        return try await order.certificate(for: settings.name, and: former.subtracting([settings.name]).sorted())
    }

    private func note(_ attempts: OrderAttempts, at now: WallTime) throws {
        guard !attempts.problem.isEmpty else { return }
        let next = attempts.nextTry(at: now, isPrompted: gate.isPrompted)
        try CertificateDelay(reason: attempts.problem, awaitsName: false, nextTry: next?.milliseconds)
            .write(in: settings.directory)
    }

    private mutating func awaitName(_ prospect: NameCheck.OrderProspect) throws {
        let reason =
            prospect == .partial
            ? "the authority would find the site only at some addresses of \(settings.name)"
            : "the authority would not find the site at \(settings.name)"
        report(
            "there is no new certificate, because \(reason). `starling cluster status` says why. The servers order one as soon as that changes"
        )
        try CertificateDelay(reason: reason, awaitsName: true).write(in: settings.directory)
    }

    static func send() -> CertificateOrder.Send {
        var limits = OutgoingHTTP.Limits()
        // Authorities may take long to sign.
        limits.inAll = .seconds(30)
        limits.silence = .seconds(30)
        let http = OutgoingHTTP(reach: .anywhere, limits: limits)
        return { method, text, body in
            guard let url = OutgoingURL(text) else {
                throw AuthorityProblem("\(text) is not the address of an authority")
            }
            var headers: [(name: String, value: String)] = [("User-Agent", "starling")]
            if !body.isEmpty { headers.append(("Content-Type", "application/jose+json")) }
            let reply = try await http.send(OutgoingRequest(method, url, headers: headers, body: body))
            return (reply.status, reply.headers, reply.body)
        }
    }
}
