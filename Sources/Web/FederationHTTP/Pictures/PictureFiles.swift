import Foundation
import Glibc
import Sodium
import Synchronization

/// Copies of remote pictures, as files on this server's disk. The least recently used ones are evicted first.
final class PictureFiles: Sendable {
    private struct State {
        /// The size and last use of each file, by its name. Uses are numbered.
        var files: [String: (bytes: UInt64, use: UInt64)] = [:]
        var bytes: UInt64 = 0
        var uses: UInt64 = 0
        /// Whether the files of the last start are known.
        var isRead = false
    }

    /// The log may be on the same disk, and needs the space more urgently.
    private static let bytesLeftFree: UInt64 = 1 << 30

    private let directory: String
    private let isTemporary: Bool
    private let limit: UInt64
    private let state = Mutex(State())

    /// - Parameter directory: made with the first picture. If it is nil, the files are temporary.
    init(directory: String?, limit: UInt64) {
        isTemporary = directory == nil
        self.directory = directory ?? "\(NSTemporaryDirectory())/starling-pictures-\(UInt64.random(in: 0 ... .max))"
        self.limit = limit
    }

    deinit { if isTemporary { try? FileManager.default.removeItem(atPath: directory) } }

    private static func name(of url: String) -> String {
        SHA256.hash(url).map { ($0 < 16 ? "0" : "") + String($0, radix: 16) }.joined()
    }

    private func path(_ name: String) -> String { "\(directory)/\(name)" }

    /// The picture from this URL; nil if there is no copy. This reads the disk.
    func picture(from url: String) -> [UInt8]? {
        let name = Self.name(of: url)
        let isPresent = state.withLock { state in
            readDirectory(&state)
            guard let file = state.files[name] else { return false }
            state.uses += 1
            state.files[name] = (file.bytes, state.uses)
            return true
        }
        return isPresent ? FileManager.default.contents(atPath: path(name)).map(Array.init) : nil
    }

    /// Keeps a copy if the disk has enough free space.
    func keep(_ picture: [UInt8], from url: String) {
        let (name, count) = (Self.name(of: url), UInt64(picture.count))
        try? FileManager.default.createDirectory(atPath: directory, withIntermediateDirectories: true)
        guard hasRoom, (try? Data(picture).write(to: URL(fileURLWithPath: path(name)), options: .atomic)) != nil else {
            return
        }
        let old = state.withLock { state in
            readDirectory(&state)
            state.uses += 1
            state.bytes -= state.files[name]?.bytes ?? 0
            state.files[name] = (count, state.uses)
            state.bytes += count
            return state.bytes > limit ? removeOldest(&state) : []
        }
        for name in old { unlink(path(name)) }
    }

    private var hasRoom: Bool {
        var disk = statvfs()
        return statvfs(directory, &disk) != 0 || UInt64(disk.f_bavail) * UInt64(disk.f_frsize) > Self.bytesLeftFree
    }

    /// Evicts many pictures at once, because each call sorts all of them.
    private func removeOldest(_ state: inout State) -> [String] {
        var removed: [String] = []
        for (name, file) in state.files.sorted(by: { $0.value.use < $1.value.use }) {
            guard state.bytes > limit / 10 * 9 else { break }
            state.files[name] = nil
            state.bytes -= file.bytes
            removed.append(name)
        }
        return removed
    }

    /// Finds the files that an earlier process left.
    private func readDirectory(_ state: inout State) {
        guard !state.isRead else { return }
        state.isRead = true
        let found = (try? FileManager.default.contentsOfDirectory(atPath: directory)) ?? []
        for name in found where name.utf8.count == 64 {
            var status = stat()
            guard stat(path(name), &status) == 0 else { continue }
            state.uses += 1
            state.files[name] = (UInt64(status.st_size), state.uses)
            state.bytes += UInt64(status.st_size)
        }
    }
}
