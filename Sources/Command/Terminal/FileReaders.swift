import Foundation
import Glibc
import InputFiles
import Synchronization

/// Protects files with secrets or personal data from other users. With the usual `umask`, a shell makes the file after
/// `>` readable for all users of the machine.
enum FileReaders {
    /// Restricts a file to its owner before secrets are written to it, if all users could read it. A file that only a group can read
    /// is left alone: the owner has chosen that.
    static func takeFromOthers(_ descriptor: Int32 = STDOUT_FILENO) {
        var status = stat()
        guard fstat(descriptor, &status) == 0, status.isForAll else { return }
        guard fchmod(descriptor, status.st_mode & 0o700) != 0 else { return }
        Terminal.complain("all users of this machine can read the output file")
    }

    private static let warned = Mutex<Set<String>>([])

    /// Warns once about a file with a secret that every user of the machine can read.
    static func warn(of path: String) {
        guard isForAll(path), warned.withLock({ $0.insert(path).inserted }) else { return }
        Terminal.complain("all users of this machine can read \(path.inOneLine). Run: chmod 600 \(path.inOneLine)")
    }

    /// Whether every user can read a file: its mode allows it, and so does each directory above it.
    static func isForAll(_ path: String) -> Bool {
        var status = stat()
        guard stat(path, &status) == 0, status.isForAll else { return false }
        var directory = URL(fileURLWithPath: path).resolvingSymlinksInPath()
        while directory.path != "/" {
            directory.deleteLastPathComponent()
            guard stat(directory.path, &status) == 0, status.st_mode & 0o001 != 0 else { return false }
        }
        return true
    }
}

extension stat {
    /// Whether all users may read this regular file. Pipes and devices do not store anything.
    fileprivate var isForAll: Bool { st_mode & S_IFMT == S_IFREG && st_mode & 0o004 != 0 }
}
