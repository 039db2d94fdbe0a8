import Blobs
import BlogModel
import Glibc
import InputFiles
import Localization
import Synchronization

/// Temporary files for uploads. They are on the disk to save memory, and limits keep them from filling it: the log may be on the same disk.
package final class UploadSpace: Sendable {
    package struct Limits: Sendable {
        /// The limit for all current uploads together.
        var bytes = 1 << 30
        var requestsPerPerson = 8
        /// The number of bytes that must stay free on that disk.
        var bytesLeftFree: UInt64 = 256 << 20

        package init(bytes: Int = 1 << 30, requestsPerPerson: Int = 8, bytesLeftFree: UInt64 = 256 << 20) {
            self.bytes = bytes
            self.requestsPerPerson = requestsPerPerson
            self.bytesLeftFree = bytesLeftFree
        }
    }

    /// The files of one request. They are deleted with it.
    package final class Request: Sendable {
        private let space: UploadSpace
        private let name: AccountName
        private let byteCount = Mutex(0)

        fileprivate init(_ space: UploadSpace, _ name: AccountName) {
            self.space = space
            self.name = name
        }

        deinit {
            let count = byteCount.withLock { $0 }
            space.state.withLock { state in
                state.bytes -= count
                state.requests[name] = state.requests[name].flatMap { $0 > 1 ? $0 - 1 : nil }
            }
        }

        package func file() throws(BlogError) -> TemporaryFile {
            do throws(InputError) { return try TemporaryFile(in: space.directory) } catch { throw BlogError(error) }
        }

        package func append(_ bytes: some Collection<UInt8>, to file: TemporaryFile) throws(BlogError) {
            try space.checkDisk()
            let isIn = space.state.withLock { state in
                guard state.bytes + bytes.count <= space.limits.bytes else { return false }
                state.bytes += bytes.count
                return true
            }
            guard isIn else { throw UploadSpace.full }
            byteCount.withLock { $0 += bytes.count }
            do throws(InputError) { try file.append(bytes) } catch { throw BlogError(error) }
        }
    }

    private struct State {
        var bytes = 0
        var requests: [AccountName: Int] = [:]
    }

    private static let full = BlogError(
        .notReady, "Too many files are being uploaded right now. Try again in a minute.")

    let directory: String
    private let limits: Limits
    private let state = Mutex(State())

    package init(directory: String, limits: Limits = Limits()) {
        self.directory = directory
        self.limits = limits
    }

    /// Makes a temporary file from bytes that are stored already.
    package func file(of bytes: [UInt8]) throws -> TemporaryFile { try TemporaryFile(bytes, in: directory) }

    /// The same for a file that is too large for memory.
    func copy(of content: any OpenBlob) async throws -> TemporaryFile {
        let (file, pieceBytes) = (try TemporaryFile(in: directory), 1 << 20)
        for offset in stride(from: 0, to: content.byteCount, by: pieceBytes) {
            try checkDisk()
            try file.append(await content.read(at: offset, upTo: pieceBytes))
        }
        return file
    }

    /// - Throws: `notReady` if the user has too many requests at once.
    package func request(by name: AccountName) throws(BlogError) -> Request {
        let isIn = state.withLock { state in
            guard state.requests[name, default: 0] < limits.requestsPerPerson else { return false }
            state.requests[name, default: 0] += 1
            return true
        }
        guard isIn else {
            throw limits.requestsPerPerson > 1
                ? Self.full
                : BlogError(.notReady, "Another archive of yours is being imported. Wait until that is done.")
        }
        return Request(self, name)
    }

    /// Checks the free space on the disk. This happens when a file arrives, and not before: most forms contain only
    /// text, which needs no disk space.
    private func checkDisk() throws(BlogError) {
        var disk = statvfs()
        if statvfs(directory, &disk) == 0, UInt64(disk.f_bavail) * UInt64(disk.f_frsize) < limits.bytesLeftFree {
            throw BlogError(.notReady, "This server’s disk is nearly full, so it does not accept files now.")
        }
    }
}

extension BlogError {
    /// An error about an uploaded file.
    package init(_ error: InputError) { self.init(.notReady, Phrase(verbatim: error.description.sentence)) }
}
