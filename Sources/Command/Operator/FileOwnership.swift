import Foundation
import Glibc
import InputFiles

/// Repairs the ownership of files. Root runs some commands on data that the service's user must be able to read afterwards.
enum FileOwnership {
    /// Gives all files in a directory to the directory's owner. Only root needs this, because other users own the files that they create.
    static func giveFiles(toOwnerOf directory: String) throws(CLIError) {
        var owner = stat()
        guard geteuid() == 0, stat(directory, &owner) == 0, owner.st_uid != 0 else { return }
        let entries = FileManager.default.enumerator(atPath: directory)?.compactMap { $0 as? String } ?? []
        for entry in entries {
            let path = "\(directory)/\(entry)"
            guard lchown(path, owner.st_uid, owner.st_gid) == 0 else {
                throw CLIError(
                    .failed, "\(path) cannot be given to the owner of \(directory): \(String(cString: strerror(errno)))"
                )
            }
        }
    }
}
