import Foundation
import InputFiles
import StarlingCrypto

/// Reads and writes certificates and keys as text.
enum PEM {
    static func text(of certificates: [Certificate]) -> String { certificates.map(\.pem).joined() }

    static func text(of key: CertificateKey) throws(InputError) -> String {
        do {
            return try key.pem()
        } catch {
            throw InputError("private key", "cannot be encoded: \(error)")
        }
    }

    /// All certificates of a file, in the file's order.
    static func certificates(at path: String) throws(InputError) -> [Certificate] {
        let all = try PEMBlock.all(at: path)
        let blocks = all.filter(\.isCertificate)
        guard !blocks.isEmpty else {
            throw InputError(path, "holds no certificate\(PEMBlock.hint(for: all, at: path).map { ": \($0)" } ?? "")")
        }
        var certificates: [Certificate] = []
        for (i, block) in blocks.enumerated() {
            guard let bytes = block.bytes, let certificate = try? Certificate(der: bytes) else {
                throw InputError(path, "certificate \(i + 1) of \(blocks.count) cannot be read")
            }
            certificates.append(certificate)
        }
        return certificates
    }

    /// The private key of a file.
    static func key(at path: String) throws(InputError) -> CertificateKey {
        let block = try key(in: try PEMBlock.all(at: path), at: path)
        do {
            return try CertificateKey(der: block.bytes ?? [])
        } catch {
            throw InputError(path, "holds no private key that can be used: \(error)")
        }
    }

    /// The private key among the objects of a file. A file may also have the certificate, or the parameters of the key's curve.
    static func key(in blocks: [PEMBlock], at path: String) throws(InputError) -> PEMBlock {
        guard let key = blocks.first(where: \.isKey) else {
            let hint = PEMBlock.hint(for: blocks, at: path)
            throw InputError(path, "holds no private key that can be read\(hint.map { ": \($0)" } ?? "")")
        }
        guard !key.isEncrypted else {
            throw InputError(
                path,
                "has a password, which a server cannot enter. Remove it with: openssl pkey -in \(path) -out NEW"
            )
        }
        guard key.bytes != nil else { throw InputError(path, "the private key is damaged: copy the file again") }
        return key
    }
}

extension Date {
    /// The time for messages: 2026-12-01 03:14 UTC.
    public var dayAndTime: String {
        formatted(
            Date.VerbatimFormatStyle(
                format:
                    "\(year: .defaultDigits)-\(month: .twoDigits)-\(day: .twoDigits) \(hour: .twoDigits(clock: .twentyFourHour, hourCycle: .zeroBased)):\(minute: .twoDigits) UTC",
                timeZone: .gmt, calendar: Calendar(identifier: .gregorian)))
    }
}
