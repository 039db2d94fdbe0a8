import Blobs
import Glibc
import InputFiles
import WriteAheadLog

/// The data directory that a salvage reads. No server can start on it meanwhile, and none of its files changes, so it may be mounted read-only.
final class DamagedDirectory {
    private static let (blockBytes, pieceBytes) = (4_096, 1 << 20)

    let path: String
    let names: [String]
    private let files = PosixFileSystem()
    private let lock: Int32

    init(_ path: String, mayBeInUse: Bool = false) throws {
        self.path = path
        names = try PosixFileSystem().list(path)
        // `FileSystem.lock` would write to the file.
        lock = mayBeInUse ? -1 : open(path + "/lock", O_RDONLY | O_CLOEXEC)
        if lock >= 0, flock(lock, LOCK_EX | LOCK_NB) != 0, errno == EWOULDBLOCK {
            throw CLIError(.failed, "\(path) is in use: stop its server first")
        }
    }

    deinit { if lock >= 0 { close(lock) } }

    /// Copies a file, with zeros for the blocks that the disk cannot read.
    /// - Returns: false if there were such blocks.
    func copy(_ name: String, to target: String) throws -> Bool {
        let (source, copy) = (try files.open("\(path)/\(name)", .read), try files.open(target, .create))
        let size = Int(try source.size())
        var isWhole = true
        for start in stride(from: 0, to: size, by: Self.pieceBytes) {
            if let piece = try Self.unlessUnreadable({ try source.readRange(UInt64(start), count: Self.pieceBytes) }) {
                try copy.write(piece, at: UInt64(start))
                continue
            }
            for offset in stride(from: start, to: min(size, start + Self.pieceBytes), by: Self.blockBytes) {
                let count = min(Self.blockBytes, size - offset)
                let block = try Self.unlessUnreadable { try source.readRange(UInt64(offset), count: count) }
                if block == nil { isWhole = false }
                try copy.write(block ?? [UInt8](repeating: 0, count: count), at: UInt64(offset))
            }
        }
        return isWhole
    }

    /// Nil if the file is missing, or the disk cannot read it.
    func contents(of file: String) throws -> [UInt8]? {
        try Self.unlessUnreadable { try files.open(file, .read).readAll() }
    }

    /// - Returns: the pictures that are missing or damaged here.
    func copyPictures(_ needed: Set<BlobID>, to data: String) throws -> [BlobID] {
        let source = BlobDirectory(LogDirectory<PosixFileSystem>.blobs(in: path), files: files)
        var target = BlobDirectory(LogDirectory<PosixFileSystem>.blobs(in: data), files: files)
        let bar = ProgressBar("copying pictures", total: needed.count)
        defer { bar.end() }
        var lost: [BlobID] = []
        for (number, id) in needed.sorted().enumerated() {
            if let content = try Self.unlessUnreadable({ try source.open(id)?.readAll() }), BlobID(of: content) == id {
                try target.add(content, as: id)
            } else {
                lost.append(id)
            }
            bar.show(number + 1)
        }
        return lost
    }

    func copyCertificates(to data: String) throws {
        for name in names where name.hasSuffix(".pem") {
            if let bytes = try contents(of: "\(path)/\(name)") {
                try NewFile.make("\(data)/\(name)", bytes, mode: 0o600)
            }
        }
    }

    /// Other errors, such as missing permissions, end the salvage: the operator can correct them.
    private static func unlessUnreadable(_ read: () throws -> [UInt8]?) throws -> [UInt8]? {
        do {
            return try read()
        } catch let error as FileSystemError where error.code == .inputOutput || error.code == .notFound {
            return nil
        }
    }
}
