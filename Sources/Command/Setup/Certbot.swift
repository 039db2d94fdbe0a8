import Certificates
import Foundation
import Glibc
import HTTPServer
import InputFiles
import WriteAheadLog

/// Certificates that certbot gets with the hooks of `AcmeCommand`. `starling setup` of earlier releases had it renew one for each server.
enum Certbot {
    private static let directory = "/etc/letsencrypt"

    /// The file by which certbot renews a certificate for our servers; nil if there is none for this name.
    private static func renewal(of name: String, in directory: String) -> (path: String, text: String)? {
        let path = "\(directory)/renewal/\(name).conf"
        guard let text = FileManager.default.contents(atPath: path).map({ String(decoding: $0, as: UTF8.self) }),
            text.contains("starling acme answer")
        else { return nil }
        return (path, text)
    }

    /// The authority from which certbot gets a certificate for our servers; nil if it gets none for this name.
    static func authority(for name: String, in directory: String = directory) -> String? {
        let lines = renewal(of: name, in: directory)?.text.split(separator: "\n") ?? []
        return lines.first { $0.hasPrefix("server = ") }.map { String($0.dropFirst("server = ".count)) }
    }

    /// Gives the certificate to a server that renews it from now on, and has certbot renew it no more. Leaves out new servers, because they refuse to
    /// begin in a data directory with other files.
    /// - Parameter file: the server's file for the certificate and its key, in its data directory.
    static func handOver(_ name: String, to file: String, in directory: String = directory) throws {
        var owner = stat()
        let data = UserDirectories.parent(file)
        guard let (path, text) = renewal(of: name, in: directory),
            !LogDirectory.isNew(data, files: PosixFileSystem()), stat(data, &owner) == 0
        else { return }
        let live = "\(directory)/live/\(name)"
        if try !OptionalFile.exists(file),
            let certificate = try? PageCertificate(certificate: "\(live)/fullchain.pem", key: "\(live)/privkey.pem")
        {
            try NewFile.replace(file, Array(certificate.text.utf8), mode: 0o600, forSameReaders: false)
            guard lchown(file, owner.st_uid, owner.st_gid) == 0 else {
                throw CLIError(.failed, "\(file) cannot be given to the service: \(String(cString: strerror(errno)))")
            }
        }
        let (section, setting) = ("[renewalparams]\n", "autorenew = ")
        guard !text.contains(setting) else { return }
        try NewFile.replace(path, Array(text.replacing(section, with: "\(section)\(setting)False\n").utf8), mode: 0o644)
    }

    /// Whether a renewed certificate is for the public name of a server of this machine. After a move, certbot also renews the former one.
    /// - Parameter domains: the certificate's names, separated by spaces.
    static func isWanted(_ domains: String, in paths: ServicePaths) -> Bool {
        let files = (try? FileManager.default.contentsOfDirectory(atPath: paths.settings)) ?? []
        let names = files.filter { $0.hasSuffix(".yaml") }.compactMap { file in
            (try? ConfigFile(path: "\(paths.settings)/\(file)").values)?[.publicAddress].flatMap(PublicAddress.init)?
                .name
        }
        let renewed = domains.split(separator: " ").map(String.init)
        return names.isEmpty || renewed.isEmpty
            || names.contains { name in renewed.contains { HostPattern.covers($0, name) } }
    }

    /// Copies a certificate to the place where the service reads it. The service uses it within seconds.
    static func install(from directory: String, in paths: ServicePaths) throws(CLIError) {
        let certificate = try UserFile.text("\(directory)/fullchain.pem", .certificate)
        let key = try UserFile.text("\(directory)/privkey.pem", .certificate)
        do {
            try FileManager.default.createDirectory(
                atPath: UserDirectories.parent(paths.webKey), withIntermediateDirectories: true,
                attributes: [.posixPermissions: 0o755])
            try Machine.write(key, to: paths.webKey)
            try Machine.write(certificate, to: paths.webCertificate)
        } catch {
            throw CLIError(.failed, "the certificate cannot be given to the service: \(error)")
        }
    }
}
