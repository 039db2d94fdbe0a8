import Foundation
import Glibc
import InputFiles
import StarlingCrypto
import ZeroMQ

/// The contents of `CertificateFiles` when they were read.
public struct LoadedCertificates: Sendable {
    public let own: NodeCertificate
    public let authorities: [Certificate]

    public var expires: Date { own.expires }
}

extension CertificateFiles {
    /// Reads and checks all files.
    /// - Parameter member: the member to which the certificate must belong.
    /// - Throws: an error with the file's name that says what is wrong, and what to do about it.
    public func load(for member: CurvePublicKey, now: Date = Date()) throws(InputError) -> LoadedCertificates {
        let authorities = try PEM.certificates(at: authority)
        for found in authorities where !found.isAuthority {
            throw InputError(authority, "\(found.subjectName) is not an authority's certificate")
        }
        let chain = try PEM.certificates(at: certificate)
        let privateKey = try PEM.key(at: key)
        guard chain[0].belongs(to: privateKey) else {
            throw InputError(key, "is not the key of \(certificate)")
        }
        guard let named = chain[0].memberKey else {
            throw InputError(
                certificate, "names no member's key: create the certificate with `starling cert node`")
        }
        guard named == member else {
            throw InputError(
                certificate,
                "is for a server with the key \(named), and this one has \(member): run `starling cert node` with its current plan file"
            )
        }
        if let problem = CertificateCheck.timeProblem(chain[0], now: now) {
            throw InputError(certificate, "\(problem): `starling cert node` makes a new one")
        }
        if let problem = CertificateCheck.problem(ofOwn: chain, authorities: authorities, now: now) {
            throw InputError(certificate, "servers that trust \(authority) would refuse it: \(problem)")
        }
        return LoadedCertificates(own: NodeCertificate(chain: chain, key: privateKey), authorities: authorities)
    }
}

extension CertificateAuthority {
    /// Writes two new files into a directory. The key is readable by its owner only.
    /// - Returns: the paths of the files.
    /// - Throws: if one of them exists.
    public func write(to directory: String) throws(InputError) -> [String] {
        let files = [
            (CertificateFiles.authorityKeyFile(in: directory), try keyText(), mode_t(0o600)),
            (CertificateFiles.authorityFile(in: directory), try certificateText(), mode_t(0o644)),
        ]
        for (path, _, _) in files where access(path, F_OK) == 0 {
            throw InputError(path, "exists already, and is not overwritten")
        }
        for (path, text, mode) in files {
            try NewFile.make(path, Array(text.utf8), mode: mode)
        }
        return files.map(\.0)
    }
}

extension NodeCertificate {
    /// Writes or replaces a server's key and certificate, and adds the authority to those that the server trusts. The key is written first. A server
    /// that reads the files in between notices that they do not match, and reads them again.
    public func write(to files: CertificateFiles, authority: CertificateAuthority) throws(InputError) {
        var changes = [
            (files.key, try keyText(), mode_t(0o600)), (files.certificate, try certificateText(), mode_t(0o644)),
        ]
        var trusted = access(files.authority, F_OK) == 0 ? try PEM.certificates(at: files.authority) : []
        if !trusted.contains(authority.certificate) {
            trusted.append(authority.certificate)
            changes.insert((files.authority, PEM.text(of: trusted), mode_t(0o644)), at: 0)
        }
        for (path, text, mode) in changes {
            try NewFile.replace(path, Array(text.utf8), mode: mode)
        }
    }
}
