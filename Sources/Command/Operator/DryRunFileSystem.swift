import Synchronization
import WriteAheadLog

/// Reads real files, and keeps all changes in memory. Opening a log or a database repairs it, and this shows the result without a change on the disk.
/// Only locks are real.
final class DryRunFileSystem: FileSystem {
    private let disk = PosixFileSystem()
    /// The files that were opened or renamed, by their paths; nil for a removed one.
    private let known = Mutex<[String: DryRunFile?]>([:])

    func open(_ path: String, _ access: FileAccess) throws(FileSystemError) -> DryRunFile {
        if access != .create, let entry = known.withLock({ $0[path] }) {
            guard let entry else { throw FileSystemError("open", path, .notFound, "No such file or directory") }
            return entry
        }
        let file = try DryRunFile(path, over: access == .create ? nil : disk.open(path, .read))
        known.withLock { $0[path] = file }
        return file
    }

    func list(_ directory: String) throws(FileSystemError) -> [String] {
        var names = Set(try disk.list(directory))
        for (path, file) in known.withLock({ $0 }) where path.hasPrefix(directory + "/") {
            let name = String(path.dropFirst(directory.count + 1))
            if file == nil { names.remove(name) } else if !name.contains("/") { names.insert(name) }
        }
        return names.sorted { $0.utf8.lexicographicallyPrecedes($1.utf8) }
    }

    func rename(_ path: String, to newPath: String) throws(FileSystemError) {
        let file = try open(path, .read)
        remove(path)
        known.withLock { $0[newPath] = file }
    }

    func remove(_ path: String) { known.withLock { $0[path] = .some(nil) } }
    func createDirectory(_ path: String) {}
    func syncDirectory(_ path: String) {}
    func freeBytes(at path: String) throws(FileSystemError) -> UInt64 { try disk.freeBytes(at: path) }
    func lock(_ path: String, holder: String) throws(FileSystemError) -> PosixLock {
        try disk.lock(path, holder: holder)
    }
}

/// A real file, or an empty one, below the blocks that were written to it.
final class DryRunFile: OpenFile {
    private static let blockBytes = 1 << 16
    private static let zeros = [UInt8](repeating: 0, count: blockBytes)

    let path: String
    private let original: PosixFile?
    private let length: Mutex<UInt64>
    private let written = Mutex<[Int: [UInt8]]>([:])

    fileprivate init(_ path: String, over original: PosixFile?) throws(FileSystemError) {
        let size = try original?.size() ?? 0
        self.path = path
        self.original = original
        length = Mutex(size)
    }

    func size() -> UInt64 { length.withLock { $0 } }
    func allocate(_ length: UInt64) { self.length.withLock { $0 = max($0, length) } }
    func syncData() {}
    func close() {}

    func read(into buffer: UnsafeMutableRawBufferPointer, at offset: UInt64) throws(FileSystemError) -> Int {
        let count = min(buffer.count, Int(size() - min(size(), offset)))
        let found = try original?.read(into: buffer, at: offset) ?? 0
        UnsafeMutableRawBufferPointer(rebasing: buffer[found...]).initializeMemory(as: UInt8.self, repeating: 0)
        for (number, inBlock, inBuffer) in Self.parts(count, at: offset) {
            written.withLock { $0[number] }?[inBlock].withUnsafeBytes {
                UnsafeMutableRawBufferPointer(rebasing: buffer[inBuffer]).copyMemory(from: $0)
            }
        }
        return count
    }

    func write(_ bytes: UnsafeRawBufferPointer, at offset: UInt64) throws(FileSystemError) {
        for (number, inBlock, inBuffer) in Self.parts(bytes.count, at: offset) {
            var block = try readRange(UInt64(number * Self.blockBytes), count: Self.blockBytes)
            block += Self.zeros[block.count...]
            block.withUnsafeMutableBytes {
                UnsafeMutableRawBufferPointer(rebasing: $0[inBlock])
                    .copyMemory(from: UnsafeRawBufferPointer(rebasing: bytes[inBuffer]))
            }
            // A new segment is filled with zeros, and all such blocks share their memory.
            let kept = block == Self.zeros ? Self.zeros : block
            written.withLock { $0[number] = kept }
        }
        allocate(offset + UInt64(bytes.count))
    }

    /// Splits a buffer at the borders of the blocks.
    private static func parts(_ count: Int, at offset: UInt64) -> [(Int, Range<Int>, Range<Int>)] {
        var (parts, done) = ([(Int, Range<Int>, Range<Int>)](), 0)
        while done < count {
            let (number, start) = (Int(offset) + done).quotientAndRemainder(dividingBy: blockBytes)
            let length = min(blockBytes - start, count - done)
            parts.append((number, start..<start + length, done..<done + length))
            done += length
        }
        return parts
    }
}
