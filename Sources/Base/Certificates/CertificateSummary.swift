import Foundation
import InputFiles
import StarlingCrypto
import ZeroMQ

/// The contents of a certificate, for people.
public struct CertificateSummary: Sendable {
    public var name: String
    public var issuer: String
    public var isAuthority: Bool
    /// The public key of the certificate's member in Z85; nil if it is for no member.
    public var memberKey: String?
    public var hosts: [String]
    public var notValidBefore: Date
    public var notValidAfter: Date

    init(_ certificate: Certificate) {
        name = certificate.subjectName
        issuer = certificate.issuerName
        isAuthority = certificate.isAuthority
        memberKey = certificate.memberKey?.z85
        hosts = certificate.hosts
        notValidBefore = certificate.notValidBefore
        notValidAfter = certificate.notValidAfter
    }

    /// The number of whole days until the certificate expires; negative when it has expired.
    public func daysLeft(now: Date = Date()) -> Int {
        Int((notValidAfter.timeIntervalSince(now) / 86_400).rounded(.down))
    }
}

extension CertificateFiles {
    /// Summaries of all certificates in a PEM file.
    public static func summaries(of path: String) throws(InputError) -> [CertificateSummary] {
        try PEM.certificates(at: path).map(CertificateSummary.init)
    }
}
