import Certificates
import Foundation
import InputFiles
import StarlingSockets
import WebBasics

/// The files of the certificate and the key that a server shows to browsers.
package struct WebCertificateFiles: Sendable {
    /// The file of the certificate and its intermediate certificates.
    package var certificate: String
    /// The file of the private key, which may be the same.
    package var key: String
    /// The name for which the servers order the certificate themselves; nil if somebody else renews the files.
    package var orderedName: String?

    package init(certificate: String, key: String) {
        self.certificate = certificate
        self.key = key
    }

    /// The certificate to show while there is none in the files.
    package var placeholder: PageCertificate?

    /// The certificate in the files, as the TLS library uses it.
    struct Loaded: Sendable {
        var settings: TLSSettings
        /// Seconds since 1970.
        var notValidBefore: UInt64
        var notValidAfter: UInt64
        var isSelfSigned: Bool
        var isPlaceholder: Bool
        var keyKind: String

        /// Whether the certificate expires within two weeks, or a quarter of its lifetime if that is shorter.
        func isEnding(at now: UInt64) -> Bool {
            notValidAfter < now + min(14 * 86_400, (notValidAfter - min(notValidBefore, notValidAfter)) / 4)
        }
    }

    /// - Throws: an error that says which file cannot be used, why, and how to fix it.
    package func check() throws(GatewayError) { _ = try load() }

    func load() throws(GatewayError) -> Loaded {
        let pair: PageCertificate
        var isPlaceholder = false
        do throws(InputError) {
            pair = try PageCertificate(certificate: certificate, key: key)
        } catch {
            guard let placeholder else { throw .certificate("\(error)") }
            pair = placeholder
            isPlaceholder = true
        }
        func seconds(_ date: Date) -> UInt64 { UInt64(max(0, date.timeIntervalSince1970)) }
        return Loaded(
            settings: try settings(of: pair), notValidBefore: seconds(pair.notValidBefore),
            notValidAfter: seconds(pair.notValidAfter), isSelfSigned: pair.isSelfSigned, isPlaceholder: isPlaceholder,
            keyKind: pair.keyKind)
    }

    private func settings(of pair: PageCertificate) throws(GatewayError) -> TLSSettings {
        let unreadable = "\(certificate) holds a certificate that cannot be read: copy the file again"
        let unusable = "\(key): the private key is of a kind that browsers do not use: make an RSA or P-256 key"
        let foreign =
            "\(key) is the key of another certificate, and does not belong to \(certificate): name the key with which that was requested"
        switch pair.defect {
        case .unreadableCertificate: throw .certificate(unreadable)
        case .unusableKey(let reason): throw .certificate("\(unusable) (\(reason))")
        case .keyOfAnotherCertificate: throw .certificate(foreign)
        case .weakCertificate(let reason):
            throw .certificate("\(certificate): browsers would refuse it, so get a new one: \(reason)")
        case nil: break
        }
        do {
            return try TLSSettings(.webServer, chain: pair.encodedChain, key: pair.encodedKey)
        } catch {
            throw .certificate("the certificate \(certificate) with the key \(key) cannot be used: \(error)")
        }
    }

    // MARK: - Warnings

    /// Proxies and programs accept these keys, so the server uses them.
    private static let unpopularKeys = ["P-521", "Ed25519"]

    /// - Parameter now: seconds since 1970.
    /// - Returns: why browsers refuse the certificate, or will soon, and what to do; nil if it is good.
    package func warning(now: UInt64) throws(GatewayError) -> String? { warning(about: try load(), now: now) }

    func warning(about loaded: Loaded, now: UInt64) -> String? {
        // The server that orders the certificate logs why there is none yet.
        guard !loaded.isPlaceholder else { return nil }
        let (start, end) = (Self.day(loaded.notValidBefore), Self.day(loaded.notValidAfter))
        let remedy =
            orderedName != nil
            ? "the servers renew it themselves, and log why they could not"
            : "replace \(Set([certificate, key]).sorted().joined(separator: " and ")), which is used without a restart"
        if loaded.notValidAfter < now {
            return "browsers refuse the certificate \(certificate): it expired on \(end): \(remedy)"
        }
        if loaded.notValidBefore > now {
            return
                "browsers refuse the certificate \(certificate): it is not valid before \(start), and it is \(Self.day(now)) by this machine's clock"
        }
        if loaded.isEnding(at: now) {
            return "the certificate \(certificate) expires on \(end): \(remedy)"
        }
        if Self.unpopularKeys.contains(loaded.keyKind) {
            return
                "browsers such as Chromium refuse the certificate \(certificate), because its key is \(loaded.keyKind): get one with an RSA, P-256 or P-384 key"
        }
        guard loaded.isSelfSigned else { return nil }
        return
            "the certificate \(certificate), valid from \(start) to \(end), is self-signed: browsers refuse it unless they were told to trust it"
    }

    private static func day(_ seconds: UInt64) -> String { Timestamp.readable(milliseconds: seconds * 1_000) }
}
