import Glibc
import Microblog

/// Writes a zip file while it is sent. The files are not packed, because pictures would not become smaller.
struct ZipWriter {
    private var directory: [UInt8] = []
    private var (offset, count) = (0, 0)

    /// Fields of four bytes hold this instead of a larger number.
    private static let large = 0xFFFF_FFFF

    /// - Returns: the file's header. The file's bytes must follow it.
    mutating func begin(_ name: String, byteCount: Int, checksum: UInt32, time: WallTime) -> [UInt8] {
        let bytes = Array(name.utf8)
        // Numbers that are too large for their fields come after the name.
        let largeSizes = byteCount >= Self.large ? little(byteCount, 8) + little(byteCount, 8) : []
        let largeOffset = offset >= Self.large ? little(offset, 8) : []
        let (own, all) = (Self.extra(largeSizes), Self.extra(largeSizes + largeOffset))
        /// The fields that both headers contain.
        let version = little(all.isEmpty ? 20 : 45, 2)
        let size = little(min(byteCount, Self.large), 4)
        let description =
            little(0x800, 2) + little(0, 2) + Self.date(time) + little(Int(checksum), 4) + size + size
            + little(bytes.count, 2)
        directory += little(0x0201_4B50, 4) + version + version + description + little(all.count, 2)
        directory += little(0, 10) + little(min(offset, Self.large), 4) + bytes + all
        let head = little(0x0403_4B50, 4) + version + description + little(own.count, 2) + bytes + own
        offset += head.count + byteCount
        count += 1
        return head
    }

    private static func extra(_ numbers: [UInt8]) -> [UInt8] {
        numbers.isEmpty ? [] : little(1, 2) + little(numbers.count, 2) + numbers
    }

    /// The directory, which comes after the last file.
    func end() -> [UInt8] {
        var end = directory
        if offset >= Self.large || count >= 0xFFFF {
            end += little(0x0606_4B50, 4) + little(44, 8) + little(45, 2) + little(45, 2) + little(0, 8)
            end += little(count, 8) + little(count, 8) + little(directory.count, 8) + little(offset, 8)
            end += little(0x0706_4B50, 4) + little(0, 4) + little(offset + directory.count, 8) + little(1, 4)
        }
        let (count, offset) = (min(count, 0xFFFF), min(offset, Self.large))
        end += little(0x0605_4B50, 4) + little(0, 4) + little(count, 2) + little(count, 2)
        return end + little(directory.count, 4) + little(offset, 4) + little(0, 2)
    }

    /// The date and time in the zip format: in steps of two seconds, from 1980.
    private static func date(_ moment: WallTime) -> [UInt8] {
        var (seconds, parts) = (time_t(moment.seconds), tm())
        gmtime_r(&seconds, &parts)
        let time = parts.tm_hour << 11 | parts.tm_min << 5 | parts.tm_sec / 2
        let date = max(0, parts.tm_year - 80) << 9 | (parts.tm_mon + 1) << 5 | parts.tm_mday
        return little(Int(time), 2) + little(Int(date), 2)
    }
}

private func little(_ number: Int, _ count: Int) -> [UInt8] {
    (0..<count).map { $0 < 8 ? UInt8(truncatingIfNeeded: number >> (8 * $0)) : 0 }
}
