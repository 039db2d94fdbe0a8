import Foundation
import Glibc
import InputFiles

/// The reason why a server lacks a certificate that is due. It is in a file, because `starling setup` reads it, too.
package struct CertificateDelay: Codable, Equatable, Sendable {
    package var reason: String
    /// Whether no order was made, because the name does not lead to the servers yet. Otherwise an order has failed.
    package var awaitsName: Bool
    /// When the servers may order again, in milliseconds since 1970. Nil if no limit holds.
    package var nextTry: UInt64?

    private static func file(in directory: String) -> String { "\(directory)/web-certificate.problem" }

    /// - Parameter directory: the server's data directory.
    package static func read(in directory: String) -> Self? {
        FileManager.default.contents(atPath: file(in: directory)).flatMap {
            try? JSONDecoder().decode(Self.self, from: $0)
        }
    }

    package static func remove(in directory: String) { unlink(file(in: directory)) }

    func write(in directory: String) throws {
        guard Self.read(in: directory) != self else { return }
        try NewFile.replace(
            Self.file(in: directory), Array(JSONEncoder().encode(self)), mode: 0o600, forSameReaders: false)
    }
}
