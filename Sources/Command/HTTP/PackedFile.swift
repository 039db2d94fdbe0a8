import AccountArchives
import Glibc
import InputFiles
import Microblog

/// An archive that is sent directly from the disk, because it may be larger than memory.
final class PackedFile: Sendable {
    let byteCount: Int
    private let descriptor: Int32

    private static let pieceBytes = 256 << 10

    /// Returns nil if the file is no archive, or cannot be opened. The caller then reads it as any other file, and that reports the problem.
    init?(_ path: String) {
        descriptor = open(path, O_RDONLY | O_CLOEXEC)
        guard descriptor >= 0 else { return nil }
        let end = lseek(descriptor, 0, SEEK_END)
        byteCount = max(0, Int(end))
        // Pipes have no known end.
        guard end > 0, IncomingData.isPacked(Array(bytes(at: 0).prefix(512))) else { return nil }
    }

    deinit { if descriptor >= 0 { close(descriptor) } }

    /// Reads the next piece. The result is empty if the file cannot be read.
    func bytes(at offset: Int) -> [UInt8] {
        let wanted = min(Self.pieceBytes, byteCount - offset)
        return [UInt8](unsafeUninitializedCapacity: wanted) { buffer, count in
            count = max(0, pread(descriptor, buffer.baseAddress, wanted, off_t(offset)))
        }
    }
}
