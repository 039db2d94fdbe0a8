import Foundation
import InputFiles
import StarlingCrypto

/// An object in a file of certificates and keys: a block of a PEM file, or a whole DER file.
struct PEMBlock: Equatable {
    /// The kind of object, as in the line `-----BEGIN CERTIFICATE-----`.
    var label: String
    /// The object in DER. It is nil if the block is damaged, or encrypted by an old program.
    var bytes: [UInt8]?
    var isEncrypted = false
    /// Whether this is a DER file.
    private var isFile = false

    private static let certificateLabel = "CERTIFICATE"
    /// Other labels of certificates that openssl reads.
    private static let otherCertificateLabels = ["X509 CERTIFICATE", "TRUSTED CERTIFICATE"]
    /// This label also matches encrypted keys, but not `PUBLIC KEY`.
    private static let keyLabel = "PRIVATE KEY"

    var isCertificate: Bool { label == Self.certificateLabel }
    var isKey: Bool { label.hasSuffix(Self.keyLabel) }

    /// Reads all objects of a file, whatever else is in it.
    static func all(at path: String) throws(InputError) -> [PEMBlock] { all(in: try InputFile.certificate(path)) }

    /// - Parameter bytes: what `InputFile.certificate` returns.
    static func all(in bytes: [UInt8]) -> [PEMBlock] {
        if let value = firstValue(in: bytes), let label = label(ofDER: value) {
            return [PEMBlock(label: label, file: value)]
        }
        var blocks: [PEMBlock] = []
        var lines: [Substring]?
        for line in String(decoding: bytes, as: UTF8.self).split(separator: "\n") {
            if line.hasPrefix("-----BEGIN ") {
                lines = []
            } else if line.hasPrefix("-----END "), let body = lines {
                blocks.append(PEMBlock(String(line.dropFirst(9).prefix { $0 != "-" }), body))
                lines = nil
            } else {
                lines?.append(line)
            }
        }
        return blocks
    }

    private init(label: String, file: [UInt8]) {
        self.label = label
        bytes = file
        isFile = true
        isEncrypted = label.hasPrefix("ENCRYPTED")
    }

    private init(_ label: String, _ lines: [Substring]) {
        self.label = Self.otherCertificateLabels.contains(label) ? Self.certificateLabel : label
        isEncrypted = label.hasPrefix("ENCRYPTED") || lines.contains { $0.hasPrefix("Proc-Type:") }
        // After a certificate, `openssl x509 -trustout` adds for what it is trusted.
        bytes = Data(base64Encoded: lines.joined()).flatMap { Self.firstValue(in: Array($0)) }
    }

    // MARK: - DER

    /// The first value of these bytes, without anything behind it, such as a line end.
    private static func firstValue(in bytes: [UInt8]) -> [UInt8]? {
        var rest = bytes[...]
        guard DERValue(takingFrom: &rest)?.tag == .sequence else { return nil }
        return bytes.dropLast(rest.count)
    }

    /// The label that an object in DER would have in a PEM file. Its first two parts tell what it is.
    private static func label(ofDER bytes: [UInt8]) -> String? {
        guard let parts = DERValue(bytes)?.parts, parts.count >= 2 else { return nil }
        return switch (parts[0].tag, parts[1].tag) {
        case (.sequence, .sequence): certificateLabel
        case (.sequence, .octetString): "ENCRYPTED \(keyLabel)"
        case (.sequence, .bitString): "PUBLIC KEY"
        case (.objectIdentifier, _): "PKCS7"
        // The version is 3 (RFC 7292).
        case (.integer, .sequence) where parts[0].content.last == 3: "PKCS12"
        case (.integer, .sequence): keyLabel
        case (.integer, .octetString): "EC \(keyLabel)"
        case (.integer, .integer): "RSA \(keyLabel)"
        default: nil
        }
    }

    // MARK: - PEM

    /// The block as it stands in a PEM file. A damaged one is empty.
    var text: String { PEMText.block(label, bytes ?? []) + "\n" }

    /// Advice for a file that has no object of the wanted kind; nil if its contents suggest nothing.
    static func hint(for blocks: [PEMBlock], at path: String) -> String? {
        let format = blocks.first?.isFile == true ? " -inform DER" : ""
        return switch blocks.first?.label {
        case "PKCS7"?:
            "it is a PKCS#7 file. Convert it to PEM: openssl pkcs7 -print_certs\(format) -in \(path) -out NEW"
        case "PKCS12"?:
            "it is a PKCS#12 file, with a password. Convert its certificate and key to PEM: openssl pkcs12 -nodes -in \(path) -out NEW"
        case let label? where label.hasSuffix("CERTIFICATE REQUEST"):
            "it is a request for a certificate; use the certificate that the authority issued for it"
        case "PUBLIC KEY"?: "it is a public key"
        case let label? where label.hasSuffix(keyLabel): "it is a key"
        default: blocks.contains(where: \.isCertificate) ? "it is a certificate" : nil
        }
    }
}
