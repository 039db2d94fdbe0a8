import Synchronization

/// The memory and the locks that the connections of one database share: SQLite's "wal-index" (https://sqlite.org/walformat.html).
///
/// Only one process uses a database, so this is ordinary memory. SQLite fills it from the log when the database is opened.
final class LogIndexMemory: Sendable {
    /// The locks of one connection, with a bit for each.
    struct Held {
        var shared: UInt8 = 0
        var exclusive: UInt8 = 0
    }

    private struct Locks {
        /// For each lock, the number of connections that share it.
        var sharers = [Int](repeating: 0, count: 8)
        var exclusive: UInt8 = 0
    }

    /// The offsets of the numbers of committed frames and pages in the first region.
    private static let (framesOffset, pagesOffset) = (16, 20)

    /// The addresses of the regions. SQLite guards their contents with the locks.
    private let regions = Mutex<[UInt]>([])
    private let locks = Mutex(Locks())

    deinit {
        regions.withLock { for address in $0 { UnsafeMutableRawPointer(bitPattern: address)?.deallocate() } }
    }

    /// - Parameter extending: whether to make the region if it does not exist. It is then filled with zeros.
    func region(_ number: Int, bytes: Int, extending: Bool) -> UnsafeMutableRawPointer? {
        let address = regions.withLock { regions in
            while extending, regions.count <= number {
                let new = UnsafeMutableRawPointer.allocate(byteCount: bytes, alignment: 8)
                new.initializeMemory(as: UInt8.self, repeating: 0, count: bytes)
                regions.append(UInt(bitPattern: new))
            }
            return number < regions.count ? regions[number] : 0
        }
        return UnsafeMutableRawPointer(bitPattern: address)
    }

    /// The number of committed frames in the log. Only the connection that writes may ask.
    var committedFrames: UInt32 {
        region(0, bytes: 0, extending: false)?.load(fromByteOffset: Self.framesOffset, as: UInt32.self) ?? 0
    }

    /// The size of the database after the log's last commit. Only a checkpoint may ask.
    var committedPages: Int {
        Int(region(0, bytes: 0, extending: false)?.load(fromByteOffset: Self.pagesOffset, as: UInt32.self) ?? .max)
    }

    /// Takes all of the wanted locks, or none.
    /// - Returns: false if another connection is in the way.
    func lock(_ wanted: UInt8, exclusively: Bool, _ held: inout Held) -> Bool {
        locks.withLock { locks in
            guard locks.exclusive & ~held.exclusive & wanted == 0 else { return false }
            if exclusively {
                for lock in locks.sharers.indices where wanted >> lock & 1 == 1 {
                    guard locks.sharers[lock] == Int(held.shared >> lock & 1) else { return false }
                }
                locks.exclusive |= wanted
                held.exclusive |= wanted
            } else {
                for lock in 0..<8 where (wanted & ~held.shared) >> lock & 1 == 1 { locks.sharers[lock] += 1 }
                held.shared |= wanted
            }
            return true
        }
    }

    func unlock(_ released: UInt8, _ held: inout Held) {
        locks.withLock { locks in
            for lock in 0..<8 where (released & held.shared) >> lock & 1 == 1 { locks.sharers[lock] -= 1 }
            locks.exclusive &= ~(released & held.exclusive)
        }
        held.shared &= ~released
        held.exclusive &= ~released
    }
}
