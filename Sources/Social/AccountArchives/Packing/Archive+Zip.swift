import Microblog
import InputFiles
import Localization

/// Reads zip files, as PKWARE's APPNOTE.TXT describes them.
extension Archive {
    private static let directoryBytes = 64 << 20

    static func zipEntries(_ file: TemporaryFile) throws(BlogError) -> [String: Entry] {
        let end = try zipEnd(file)
        guard end.count <= entryLimit else { throw tooMany }
        guard end.size <= directoryBytes, end.offset <= file.byteCount else { throw damaged }
        let directory = ZipFields(try file.piece(at: end.offset, upTo: end.size))
        let maximum = maximumBytes(packed: file.byteCount)
        var entries: [String: Entry] = [:]
        var (offset, unpacked) = (0, 0)
        for _ in 0..<end.count {
            guard try directory.number(offset, 4) == 0x0201_4B50 else { throw damaged }
            guard try directory.number(offset + 8, 2) & 1 == 0 else {
                throw .unreadable("the archive has a password. Open it, and pack it again without one")
            }
            let nameEnd = offset + 46 + (try directory.number(offset + 28, 2))
            let extraEnd = nameEnd + (try directory.number(offset + 30, 2))
            let entry = try zipEntry(directory, offset, extra: nameEnd..<extraEnd)
            unpacked += min(entry.size, maximum)
            guard unpacked <= maximum, entry.size <= maximum else { throw tooLarge }
            if let name = name(try directory.bytes(offset + 46, nameEnd)) { entries[name] = entry }
            offset = extraEnd + (try directory.number(offset + 32, 2))
        }
        return entries
    }

    /// Finds the directory by the file's last record, which may have a comment after it.
    private static func zipEnd(_ file: TemporaryFile) throws(BlogError) -> (count: Int, size: Int, offset: Int) {
        let begin = max(0, file.byteCount - 22 - 0xFFFF)
        let bytes = try file.piece(at: begin, upTo: file.byteCount - begin)
        let mark: [UInt8] = [0x50, 0x4B, 0x05, 0x06]
        let found = stride(from: bytes.count - 22, through: 0, by: -1).first { bytes[$0...].starts(with: mark) }
        guard let found else { throw damaged }
        let fields = ZipFields(bytes)
        if found >= 20, try fields.number(found - 20, 4) == 0x0706_4B50 {
            // A large file has another record, because the usual fields are too short.
            let large = ZipFields(try file.piece(at: try fields.number(found - 12, 8), upTo: 56))
            guard try large.number(0, 4) == 0x0606_4B50 else { throw damaged }
            return (try large.number(32, 8), try large.number(40, 8), try large.number(48, 8))
        }
        return (try fields.number(found + 10, 2), try fields.number(found + 12, 4), try fields.number(found + 16, 4))
    }

    private static func zipEntry(
        _ directory: ZipFields, _ offset: Int, extra: Range<Int>
    ) throws(BlogError) -> Entry {
        // A number that is too large for its field comes after the name, in this order.
        var numbers = [
            try directory.number(offset + 24, 4), try directory.number(offset + 20, 4),
            try directory.number(offset + 42, 4),
        ]
        var field = extra.lowerBound
        while field + 4 <= extra.upperBound {
            let end = field + 4 + (try directory.number(field + 2, 2))
            if try directory.number(field, 2) == 1 {
                var next = field + 4
                for number in numbers.indices where numbers[number] == 0xFFFF_FFFF && next + 8 <= end {
                    numbers[number] = try directory.number(next, 8)
                    next += 8
                }
            }
            field = end
        }
        let packing = Entry.Packing.zip(
            method: try directory.number(offset + 10, 2),
            checksum: UInt32(truncatingIfNeeded: try directory.number(offset + 16, 4)))
        return Entry(offset: numbers[2], packedSize: numbers[1], size: numbers[0], packing: packing)
    }

    /// The place of an entry's content, which comes after another header.
    static func zipContent(at offset: Int, in file: TemporaryFile) throws(BlogError) -> Int {
        guard offset <= file.byteCount else { throw damaged }
        let head = ZipFields(try file.piece(at: offset, upTo: 30))
        guard try head.number(0, 4) == 0x0403_4B50 else { throw damaged }
        return offset + 30 + (try head.number(26, 2)) + (try head.number(28, 2))
    }
}

private struct ZipFields {
    private let content: [UInt8]

    init(_ content: [UInt8]) { self.content = content }

    func bytes(_ begin: Int, _ end: Int) throws(BlogError) -> ArraySlice<UInt8> {
        guard 0 <= begin, begin <= end, end <= content.count else { throw Archive.damaged }
        return content[begin..<end]
    }

    /// Returns a number that is not negative.
    func number(_ offset: Int, _ count: Int) throws(BlogError) -> Int {
        let number = try bytes(offset, offset + count).reversed().reduce(0) { $0 << 8 | Int($1) }
        guard number >= 0 else { throw Archive.damaged }
        return number
    }
}
