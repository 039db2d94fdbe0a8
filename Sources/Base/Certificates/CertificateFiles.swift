import Foundation
import InputFiles

/// The files of a server's certificate, of its TLS key, and of the authorities that it trusts.
public struct CertificateFiles: Equatable, Sendable {
    /// A PEM file with the server's own certificate first, and then intermediate ones, if there are any.
    public var certificate: String
    public var key: String
    /// A PEM file with the certificates of one or more authorities.
    public var authority: String

    public init(certificate: String, key: String, authority: String) {
        self.certificate = certificate
        self.key = key
        self.authority = authority
    }

    /// The names that `starling cert` gives to files in a directory.
    public init(inDirectory directory: String, ofServer name: String) {
        self.init(
            certificate: "\(directory)/\(name).cert.pem", key: "\(directory)/\(name).key.pem",
            authority: Self.authorityFile(in: directory))
    }

    public static func authorityFile(in directory: String) -> String { "\(directory)/authority.cert.pem" }
    public static func authorityKeyFile(in directory: String) -> String { "\(directory)/authority.key.pem" }

    private var paths: [String] { [certificate, key, authority] }

    /// Changes whenever one of the files has been replaced or written to.
    public var stamp: Stamp { Stamp(files: paths.map(FileStamp.init(of:))) }

    public struct Stamp: Equatable, Sendable {
        var files: [FileStamp]
    }
}
