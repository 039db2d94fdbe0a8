import Glibc
import WriteAheadLog

/// A file that may be absent. Unlike `FileManager`, this never takes an error for absence, so use it before anything is replaced or deleted.
enum OptionalFile {
    static func exists(_ path: String) throws(CLIError) -> Bool {
        if access(path, F_OK) == 0 { return true }
        let code = errno
        guard code == ENOENT || code == ENOTDIR else {
            throw CLIError(.failed, "\(path) cannot be examined: \(String(cString: strerror(code)))")
        }
        return false
    }

    /// - Returns: nil if there is no such file.
    static func contents(_ path: String, upTo count: Int = .max) throws(CLIError) -> [UInt8]? {
        do throws(FileSystemError) {
            return try PosixFileSystem().open(path, .read).readRange(0, count: count)
        } catch {
            guard error.code == .notFound || error.code == .notDirectory else {
                throw CLIError(.failed, "\(path) cannot be read: \(error.message)")
            }
            return nil
        }
    }
}
