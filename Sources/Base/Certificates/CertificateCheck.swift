import Foundation
import InputFiles
import StarlingCrypto
import ZeroMQ

/// Verifies the certificate of the other side of a connection.
public enum CertificateCheck {
    /// The most certificates of the other side: its own, the intermediate ones, and the authority's.
    static let maximumChain = Certificate.maximumIntermediates + 2

    /// - Parameters:
    ///   - chain: the certificates of the other side in DER, its own first. The handshake has proved that it has the TLS key.
    ///   - authorities: the authorities that are trusted.
    /// - Returns: the public key of the member to which the certificate belongs.
    public static func member(
        of chain: [[UInt8]], authorities: [Certificate], now: Date = Date()
    ) throws(InputError) -> CurvePublicKey {
        guard chain.count <= maximumChain else {
            throw InputError("certificate", "\(chain.count) were presented, and at most \(maximumChain) are allowed")
        }
        guard let chain = try? chain.map({ try Certificate(der: $0) }) else {
            throw InputError("certificate", "one of those that were presented cannot be read")
        }
        guard let leaf = chain.first else { throw InputError("certificate", "no certificate was presented") }
        let subject = "certificate of \"\(leaf.subjectName)\""
        if let problem = timeProblem(leaf, now: now) { throw InputError(subject, problem) }
        guard leaf.isIssued(byOneOf: authorities, through: Array(chain.dropFirst()), at: now) else {
            if let expired = authorities.first(where: {
                leaf.namesAsIssuer($0) && timeProblem($0, now: now) != nil
            }) {
                throw InputError(
                    subject, "its authority \"\(expired.subjectName)\" \(timeProblem(expired, now: now) ?? "")")
            }
            if let signer = signer(of: chain, among: authorities),
                let reason = leaf.objection(under: signer, through: Array(chain.dropFirst()), at: now)
            {
                throw InputError(subject, "is refused with its authority \"\(signer.subjectName)\": \(reason)")
            }
            let trusted = authorities.map { "\"\($0.subjectName)\"" }.joined(separator: ", ")
            throw InputError(
                subject,
                "was issued by \"\(leaf.issuerName)\", and not by an authority that is trusted here: \(trusted)")
        }
        guard !leaf.isAuthority else { throw InputError(subject, "is an authority's, not a server's") }
        guard let member = leaf.memberKey else { throw InputError(subject, "names no member's key") }
        return member
    }

    /// Says why servers that trust these authorities would refuse a member's own chain; nil if they would accept it.
    ///
    /// It is also nil if none of the authorities has signed the chain, because the other servers may trust other authorities.
    static func problem(ofOwn chain: [Certificate], authorities: [Certificate], now: Date) -> String? {
        if let weakness = chain.weakness { return weakness }
        guard signer(of: chain, among: authorities) != nil else { return nil }
        do {
            _ = try member(of: chain.map(\.der), authorities: authorities, now: now)
            return nil
        } catch {
            return error.description
        }
    }

    private static func signer(of chain: [Certificate], among authorities: [Certificate]) -> Certificate? {
        authorities.first { authority in chain.contains { $0.isSigned(by: authority) } }
    }

    static func timeProblem(_ certificate: Certificate, now: Date) -> String? {
        if certificate.notValidAfter < now { return "expired on \(certificate.notValidAfter.dayAndTime)" }
        if certificate.notValidBefore > now {
            return
                "is not valid before \(certificate.notValidBefore.dayAndTime), and it is \(now.dayAndTime) by this machine's clock"
        }
        return nil
    }
}

extension [Certificate] {
    /// The first weakness of a key or a signature, with the name of its certificate.
    var weakness: String? {
        compactMap { one in one.weakness.map { "certificate of \"\(one.subjectName)\": \($0)" } }.first
    }
}
