import AccountArchives
import Glibc
import InputFiles
import Microblog
import OutgoingHTTP

/// An archive that is sent directly from the disk, because it may be larger than memory.
final class PackedFile: Sendable {
    private let byteCount: Int
    private let descriptor: Int32

    /// Returns nil if the file is no archive, or cannot be opened. The caller then reads it as any other file, and that reports the problem.
    init?(_ path: String) {
        descriptor = open(path, O_RDONLY | O_CLOEXEC)
        guard descriptor >= 0 else { return nil }
        let end = lseek(descriptor, 0, SEEK_END)
        byteCount = max(0, Int(end))
        // Pipes have no known end.
        guard end > 0, IncomingData.isPacked(bytes(in: 0..<512)) else { return nil }
    }

    deinit { if descriptor >= 0 { close(descriptor) } }

    var upload: OutgoingStreams.Upload { .init(byteCount: byteCount) { self.bytes(in: $0) } }

    /// The result is shorter at the end of the file, and empty if the file cannot be read.
    private func bytes(in range: Range<Int>) -> [UInt8] {
        [UInt8](unsafeUninitializedCapacity: range.count) { buffer, count in
            count = max(0, pread(descriptor, buffer.baseAddress, range.count, off_t(range.lowerBound)))
        }
    }
}
