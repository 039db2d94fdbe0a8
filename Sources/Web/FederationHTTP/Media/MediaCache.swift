import CoreFoundation
import Glibc
import Foundation
import HexCoding
import Sodium
import Synchronization

/// Pieces of remote files, on this server's disk. The least recently used ones are evicted first.
final class MediaCache: Sendable {
    private struct Entry {
        var bytes: Int
        /// Uses are numbered.
        var use: UInt64
        var stored: Date
        /// The piece itself, if the disk had no room.
        var content: [UInt8]?
    }

    private struct State {
        var entries: [String: Entry] = [:]
        var onDisk = 0
        var inMemory = 0
        var uses: UInt64 = 0
        /// Whether the files of the last start are known.
        var isRead = false
    }

    /// The files of a deleted post must leave the disk within a week.
    static let lifetime: TimeInterval = 5 * 86_400
    /// The log may be on the same disk, and needs the space more urgently.
    private static let bytesLeftFree: UInt64 = 1 << 30
    private static let memoryLimit = 24 << 20
    /// Each file takes at least a block.
    private static let leastBytes = 4_096

    private let directory: String
    private let isTemporary: Bool
    private let limit: Int
    private let state = Mutex(State())

    /// - Parameter directory: made with the first piece. If it is nil, the files are temporary.
    init(directory: String?, limit: Int) {
        isTemporary = directory == nil
        self.directory = directory ?? "\(NSTemporaryDirectory())/starling-pictures-\(UInt64.random(in: 0 ... .max))"
        self.limit = limit
    }

    deinit { if isTemporary { try? FileManager.default.removeItem(atPath: directory) } }

    /// The name of the entry for a key of any length.
    static func name(_ key: String) -> String {
        Hex.encode(SHA256.hash(key))
    }

    private func path(_ name: String) -> String { "\(directory)/\(name)" }

    func has(_ name: String) -> Bool {
        state.withLock { state in
            readDirectory(&state)
            return state.entries[name] != nil
        }
    }

    /// At most this range of a piece; nil if there is none. No file stays open, because thousands may read slowly.
    func read(_ name: String, _ range: Range<Int>) -> [UInt8]? {
        let entry = state.withLock { state -> Entry? in
            readDirectory(&state)
            state.uses += 1
            state.entries[name]?.use = state.uses
            return state.entries[name]
        }
        guard let entry else { return nil }
        if let content = entry.content { return Array(content[range.clamped(to: content.indices)]) }
        let file = open(path(name), O_RDONLY | O_CLOEXEC)
        guard file >= 0 else { return nil }
        defer { close(file) }
        return [UInt8](unsafeUninitializedCapacity: range.count) {
            $1 = max(0, pread(file, $0.baseAddress, range.count, range.lowerBound))
        }
    }

    func keep(_ piece: ArraySlice<UInt8>, as name: String) {
        // If the disk fails, the piece stays in memory.
        try? FileManager.default.createDirectory(atPath: directory, withIntermediateDirectories: true)
        let isWritten =
            hasRoom && (try? Data(piece).write(to: URL(fileURLWithPath: path(name)), options: .atomic)) != nil
        let evicted = state.withLock { state in
            readDirectory(&state)
            state.uses += 1
            set(
                Entry(
                    bytes: max(piece.count, Self.leastBytes), use: state.uses, stored: Date(),
                    content: isWritten ? nil : Array(piece)), name, &state)
            return state.onDisk > limit || state.inMemory > Self.memoryLimit ? evict(&state) : []
        }
        for name in evicted + (isWritten ? [] : [name]) { unlink(path(name)) }
    }

    func remove(_ name: String) {
        state.withLock { set(nil, name, &$0) }
        unlink(path(name))
    }

    /// Removes the pieces that are older than `lifetime`.
    func expire(at now: Date = Date()) {
        let old = state.withLock { state in
            readDirectory(&state)
            return Array(state.entries.filter { $0.value.stored + Self.lifetime < now }.keys)
        }
        for name in old { remove(name) }
    }

    private var hasRoom: Bool {
        var disk = statvfs()
        return statvfs(directory, &disk) != 0 || UInt64(disk.f_bavail) * UInt64(disk.f_frsize) > Self.bytesLeftFree
    }

    private func set(_ new: Entry?, _ name: String, _ state: inout State) {
        for case (let entry?, let sign) in [(state.entries[name], -1), (new, 1)] {
            if entry.content == nil { state.onDisk += sign * entry.bytes } else { state.inMemory += sign * entry.bytes }
        }
        state.entries[name] = new
    }

    /// Evicts many pieces at once, because each call sorts all of them.
    private func evict(_ state: inout State) -> [String] {
        var removed: [String] = []
        for (name, entry) in state.entries.sorted(by: { $0.value.use < $1.value.use })
        where entry.content == nil ? state.onDisk > limit / 10 * 9 : state.inMemory > Self.memoryLimit / 10 * 9 {
            set(nil, name, &state)
            removed.append(name)
        }
        return removed
    }

    /// Finds the files that an earlier process left.
    private func readDirectory(_ state: inout State) {
        guard !state.isRead else { return }
        state.isRead = true
        for name in (try? FileManager.default.contentsOfDirectory(atPath: directory)) ?? [] where name.utf8.count == 64
        {
            var status = stat()
            guard stat(path(name), &status) == 0 else { continue }
            set(
                Entry(
                    bytes: max(status.st_size, Self.leastBytes), use: 0,
                    stored: Date(timeIntervalSince1970: Double(status.st_mtim.tv_sec))), name, &state)
        }
    }
}
