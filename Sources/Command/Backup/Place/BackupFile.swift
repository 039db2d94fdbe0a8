import Foundation
import Glibc
import Synchronization
import WriteAheadLog

/// A backup file that only its owner can read. It gets its name when it is complete and durable. An interrupted backup
/// therefore leaves no file that looks complete.
final class BackupFile: Sendable {
    private let target: String
    private let temporary: String
    private let file = Mutex<FileHandle?>(nil)

    /// - Parameter isShared: whether another server may write the same file at once.
    init(_ target: String, isShared: Bool = false) {
        self.target = target
        temporary = target + (isShared ? ".\(UInt64.random(in: 0 ... .max)).tmp" : ".tmp")
    }

    private static let pieceBytes = 1 << 20

    func copy(_ source: String) throws {
        do {
            let original = try FileHandle(forReadingFrom: URL(fileURLWithPath: source))
            try begin()
            while let piece = try original.read(upToCount: Self.pieceBytes), !piece.isEmpty {
                try append([UInt8](piece))
            }
            try finish()
        } catch {
            discard()
            if error is CLIError { throw error }
            throw CLIError(.failed, "\(source) cannot be copied to \(target): \(error.localizedDescription)")
        }
    }

    func begin() throws(CLIError) {
        unlink(temporary)
        let descriptor = open(temporary, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0o600)
        guard descriptor >= 0 else {
            throw CLIError(.failed, "\(target) cannot be made: \(String(cString: strerror(errno)))")
        }
        file.withLock { $0 = FileHandle(fileDescriptor: descriptor, closeOnDealloc: true) }
    }

    func append(_ bytes: [UInt8]) throws(CLIError) {
        do {
            try file.withLock { try $0?.write(contentsOf: Data(bytes)) }
        } catch {
            throw CLIError(.failed, "\(target) cannot be written: \(error.localizedDescription)")
        }
    }

    func finish() throws {
        try file.withLock { try $0.take()?.synchronize() }
        do throws(SnapshotRestorationError) {
            _ = try SnapshotRestoration(temporary, files: PosixFileSystem()).verify()
        } catch {
            throw CLIError(.failed, "the copy is damaged: \(error)")
        }
        try PosixFileSystem().rename(temporary, to: target)
        try PosixFileSystem().syncDirectory(UserDirectories.parent(target))
    }

    func discard() {
        file.withLock { $0 = nil }
        unlink(temporary)
    }
}
