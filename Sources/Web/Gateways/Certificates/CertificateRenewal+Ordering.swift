import Certificates
import Foundation
import HTTPServer
import InputFiles
import ServerLogging
import Microblog
import OutgoingHTTP
import TupleSpace

/// One server at a time orders a certificate, and all servers together keep to the authority's limits.
extension CertificateRenewal {
    /// The server that orders a certificate extends its claim by this time. If the server dies, another one takes over then.
    private static let lease = Duration.seconds(300)

    /// - Parameter shared: the certificate that the servers have shared so far.
    mutating func order(insteadOf shared: SharedCertificate?) async throws {
        // The index knows the former names of the site. A wrong clock would waste certificates.
        guard microblog.view.state.isSettled, let now = microblog.clock.certainNow else { return }
        let known = try await microblog.site.orderAttempts(for: settings.name)
        guard known.mayTry(at: now, isPrompted: isNew) else { return try note(known.problem) }
        let claim = microblog.site.orderClaim(for: settings.name)
        guard try await claim.state() == .free, try await claim.take(for: Self.lease) else { return }
        let problem = await claim.extended(by: Self.lease) { () async -> (any Error)? in
            do { try await order(insteadOf: shared, at: now) } catch { return error }
            return nil
        }
        if let problem {
            try? await claim.release()
            throw problem
        }
        try await BackOff.whileBusy { try await claim.release() }
    }

    private mutating func order(insteadOf shared: SharedCertificate?, at now: WallTime) async throws {
        let (site, name) = (microblog.site, settings.name)
        // Another server may have ordered a certificate since this one looked.
        var attempts = try await site.orderAttempts(for: name, consistency: .linearizable)
        guard attempts.mayTry(at: now, isPrompted: isNew),
            try await site.sharedCertificate(for: name, consistency: .linearizable) == shared,
            // After these reads, the server also knows whether it has been removed.
            await members().contains(settings.keys.publicKey)
        else { return }
        isNew = false
        attempts.begin(at: now)
        try await site.remember(attempts, for: name)
        let certificate: PageCertificate
        do throws(AuthorityProblem) {
            certificate = try await self.certificate()
        } catch {
            // If this server stops during the order, the authority is not the reason.
            try Task.checkCancellation()
            report(
                "there is no new certificate for \(name): \(error). Port 80 of \(name) must lead to the servers, which try again by themselves"
            )
            attempts.fail(error.description, at: microblog.clock.now, pause: error.pause)
            // The other servers must keep the pause that the authority asks for.
            try await BackOff.whileBusy { try await site.remember(attempts, for: name) }
            return try note(error.description)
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

    /// Tells `starling setup` on this machine why there is no certificate.
    private func note(_ problem: String) throws(InputError) {
        let file = Self.problemFile(in: settings.directory)
        guard !problem.isEmpty, FileManager.default.contents(atPath: file) != Data(problem.utf8) else { return }
        try NewFile.replace(file, Array(problem.utf8), mode: 0o600, forSameReaders: false)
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
