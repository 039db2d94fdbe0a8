import Glibc

/// Tells whether a file was replaced or written to. A pipe can be read only once, so it never counts as changed.
package struct FileStamp: Equatable, Sendable {
    private var values: [Int] = []

    /// The stamp of the file at this path, or of a missing file.
    package init(of path: String) {
        var status = stat()
        guard stat(path, &status) == 0, status.st_mode & S_IFMT == S_IFREG else { return }
        values = [Int(status.st_ino), Int(status.st_size), status.st_mtim.tv_sec, status.st_mtim.tv_nsec]
    }
}
