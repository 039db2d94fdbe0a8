import Certificates
import InputFiles
import WebBasics

import NIOSSL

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
        var context: NIOSSLContext
        /// Seconds since 1970.
        var notValidBefore: UInt64
        var notValidAfter: UInt64
        var isSelfSigned: Bool
        var isPlaceholder: Bool

        /// Whether the certificate expires within two weeks, or a quarter of its lifetime if that is shorter.
        func isEnding(at now: UInt64) -> Bool {
            notValidAfter < now + min(14 * 86_400, (notValidAfter - min(notValidBefore, notValidAfter)) / 4)
        }
    }

    /// The cipher suites of TLS 1.2 that have authenticated encryption. Those of TLS 1.3 all have it.
    private static let ciphers: [NIOTLSCipher] = [
        .TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256, .TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256,
        .TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384, .TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384,
        .TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305_SHA256, .TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305_SHA256,
    ]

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
        let chain = try chain(pair)
        guard let privateKey = try? NIOSSLPrivateKey(bytes: Array(pair.keyText.utf8), format: .pem) else {
            throw .certificate(
                "\(key): the private key is of a kind that browsers do not use: make an RSA or P-256 key")
        }
        var configuration = TLSConfiguration.makeServerConfiguration(
            certificateChain: chain.map { .certificate($0) }, privateKey: .privateKey(privateKey))
        configuration.minimumTLSVersion = .tlsv12
        configuration.cipherSuiteValues = Self.ciphers
        configuration.applicationProtocols = ["http/1.1"]
        do {
            return Loaded(
                context: try NIOSSLContext(configuration: configuration),
                notValidBefore: UInt64(clamping: chain[0].notValidBefore),
                notValidAfter: UInt64(clamping: chain[0].notValidAfter), isSelfSigned: pair.isSelfSigned,
                isPlaceholder: isPlaceholder)
        } catch NIOSSLError.failedToLoadPrivateKey {
            throw .certificate(
                "\(key) is the key of another certificate, and does not belong to \(certificate): name the key with which that was requested"
            )
        } catch {
            throw .certificate("the certificate \(certificate) with the key \(key) cannot be used: \(error)")
        }
    }

    private func chain(_ pair: PageCertificate) throws(GatewayError) -> [NIOSSLCertificate] {
        var chain: [NIOSSLCertificate] = []
        for bytes in pair.encodedChain {
            guard let read = try? NIOSSLCertificate(bytes: bytes, format: .der) else {
                throw .certificate("\(certificate) holds a certificate that cannot be read: copy the file again")
            }
            chain.append(read)
        }
        return chain
    }

    // MARK: - Its dates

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
        guard loaded.isSelfSigned else { return nil }
        return
            "the certificate \(certificate), valid from \(start) to \(end), is self-signed: browsers refuse it unless they were told to trust it"
    }

    private static func day(_ seconds: UInt64) -> String { Timestamp.readable(milliseconds: seconds * 1_000) }
}
