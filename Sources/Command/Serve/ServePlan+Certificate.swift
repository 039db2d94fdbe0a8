import Certificates
import Gateways
import HTTPServer
import InputFiles
import Microblog
import OutgoingHTTP
import WebBasics
import ZeroMQ

/// The certificate for browsers that the servers order themselves.
extension ServePlan {
    /// - Returns: the address of the authority's ACME directory, and the name for which it issues the certificate; nil if the settings name none.
    static func authority(_ settings: Settings) throws(CLIError) -> (url: String, name: String)? {
        guard let url = settings[.acmeServer] else { return nil }
        let origin = settings.origin(of: .acmeServer)
        guard settings[.webCertificate] == nil else {
            throw CLIError(
                .wrongUsage,
                "the pages have one certificate: give either \(settings.sourceName(of: .acmeServer)) or \(settings.sourceName(of: .webCertificate))"
            )
        }
        guard OutgoingURL(url)?.isSecure == true else {
            throw CLIError(
                .wrongUsage,
                "\(origin): \"\(url)\" is not the address of an authority, such as \(ServiceDefaults.letsEncrypt)")
        }
        guard let address = try publicAddress(settings), address.isSecure, IPAddress(address.name) == nil else {
            throw CLIError(
                .wrongUsage,
                "\(origin) is for the name in the public address, which has to begin with https://: set public-address, too"
            )
        }
        guard try settings.flag(.curve) else {
            throw CLIError(
                .wrongUsage,
                "\(origin) needs encryption between the servers, which pass the certificate on: remove --no-curve, or curve: no"
            )
        }
        return (url, address.name)
    }

    /// Has the server take part in renewing the certificate, if the settings name an authority.
    static func orderCertificate(
        for gateway: inout GatewayConfiguration, _ settings: Settings, _ data: String, _ keys: CurveKeyPair
    ) throws(CLIError) {
        guard let authority = try Self.authority(settings) else { return }
        gateway.renewal = CertificateRenewal.Settings(
            name: authority.name, directory: data, authority: authority.url, email: settings[.acmeEmail],
            keys: .init(publicKey: keys.publicKey.bytes, secretKey: keys.secretKey))
        let file = CertificateRenewal.certificateFile(in: data)
        var certificate = WebCertificateFiles(certificate: file, key: file)
        certificate.orderedName = authority.name
        certificate.placeholder = try checkingUsage { try PageCertificate.placeholder(for: authority.name) }
        gateway.certificate = certificate
    }
}
