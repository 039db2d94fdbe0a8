import Blobs
import FileSystems
import InputFiles
import Synchronization

/// The blobs that were used last, on this machine's disk.
final class RecentBlobs: Sendable {
    struct Limits: Sendable {
        var bytes = 1 << 30
        /// The maximum number of blobs. Each is an open file.
        var count = 512
        /// Bytes that stay free on that disk, which the log may share.
        var bytesLeftFree: UInt64 = 256 << 20
    }

    struct Copy: Sendable {
        var file: BlobFile
        /// The version of the object in the bucket that has the same bytes; nil if it is not known.
        var version: String?
        fileprivate var used: UInt64
    }

    private struct State {
        var files: [BlobID: Copy] = [:]
        var bytes = 0
        var clock: UInt64 = 0

        /// - Returns: false if there is no blob.
        mutating func removeOldest() -> Bool {
            guard let oldest = files.min(by: { $0.value.used < $1.value.used }) else { return false }
            files[oldest.key] = nil
            bytes -= oldest.value.file.byteCount
            return true
        }
    }

    private let limits: Limits
    private let directory: String
    private let freeBytes: @Sendable () -> UInt64
    private let state = Mutex(State())

    convenience init(in directory: String, limits: Limits = Limits()) {
        self.init(in: directory, limits: limits) { (try? PosixFileSystem().freeBytes(at: directory)) ?? 0 }
    }

    /// - Parameter freeBytes: returns the free bytes of the disk.
    init(in directory: String, limits: Limits, freeBytes: @escaping @Sendable () -> UInt64) {
        self.directory = directory
        self.limits = limits
        self.freeBytes = freeBytes
    }

    subscript(id: BlobID) -> BlobFile? {
        state.withLock { state in
            state.clock += 1
            state.files[id]?.used = state.clock
            return state.files[id]?.file
        }
    }

    /// All blobs here.
    var all: [BlobID: Copy] { state.withLock { $0.files } }

    /// Reads a part of a blob for another server.
    func piece(of id: BlobID, at offset: UInt64, upTo count: UInt64) -> (total: UInt64, bytes: [UInt8])? {
        guard let file = self[id]?.file else { return nil }
        let total = UInt64(file.byteCount)
        guard offset < max(1, total), let bytes = try? file.read(at: Int(offset), upTo: Int(clamping: count)) else {
            return nil
        }
        return (total, bytes)
    }

    func note(_ version: String?, of id: BlobID) {
        if let version { state.withLock { $0.files[id]?.version = version } }
    }

    /// Stores a blob, and removes others to make room. If the disk still has no room, the blob stays in memory as long as somebody reads it.
    /// - Parameter version: the version of the object in the bucket; nil if the blob came from another server.
    func keep(_ id: BlobID, _ content: [UInt8], version: String? = nil) -> any OpenBlob {
        if let known = self[id] {
            note(version, of: id)
            return known
        }
        guard hasRoom(for: content.count), let file = try? TemporaryFile(content, in: directory) else {
            return BytesInMemory(content)
        }
        let blob = BlobFile(file: file)
        state.withLock { state in
            state.clock += 1
            if let former = state.files.updateValue(Copy(file: blob, version: version, used: state.clock), forKey: id) {
                state.bytes -= former.file.byteCount
            }
            state.bytes += blob.byteCount
            while state.bytes > limits.bytes || state.files.count > limits.count, state.removeOldest() {}
        }
        return blob
    }

    private func hasRoom(for count: Int) -> Bool {
        while freeBytes() < limits.bytesLeftFree + UInt64(count) {
            guard state.withLock({ $0.removeOldest() }) else { return false }
        }
        return true
    }
}
