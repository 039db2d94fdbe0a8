import Federation
import Microblog
import InputFiles
import Localization

/// Reads tar files in the formats of POSIX (pax) and GNU.
extension Archive {
    private static let block = 512

    static func tarEntries(_ file: TemporaryFile) throws(BlogError) -> [String: Entry] {
        var entries: [String: Entry] = [:]
        /// The values of a header before the entry's own header.
        var (longName, longSize): (String?, Int?) = (nil, nil)
        var (offset, heads) = (0, 0)
        while offset + block <= file.byteCount {
            let head = try file.piece(at: offset, upTo: block)
            guard head.contains(where: { $0 != 0 }) else { break }
            heads += 1
            // Each entry may have another header with its long name.
            guard heads <= 2 * entryLimit else { throw tooMany }
            guard isHead(head), let size = longSize ?? number(head[124..<136]) else {
                throw heads == 1 ? .unreadable("the compressed file is not an archive") : damaged
            }
            offset += block
            guard size >= 0, size <= file.byteCount - offset else { throw damaged }
            switch head[156] {
            case UInt8(ascii: "L"):
                longName = name(try file.piece(at: offset, upTo: min(size, 4_096)).prefix { $0 != 0 })
            case UInt8(ascii: "x"):
                let records = paxRecords(try file.piece(at: offset, upTo: min(size, 64 << 10)))
                longName = records["path"].flatMap { name($0.utf8) } ?? longName
                longSize = records["size"].flatMap { Int($0) }
            case 0, UInt8(ascii: "0"), UInt8(ascii: "7"):
                if let name = longName ?? ownName(head) {
                    entries[name] = Entry(offset: offset, packedSize: size, size: size, packing: .tar)
                }
                fallthrough
            default: (longName, longSize) = (nil, nil)
            }
            offset += (size + block - 1) / block * block
        }
        guard entries.count <= entryLimit else { throw tooMany }
        return entries
    }

    /// Checks the header by its checksum, which is computed as if its own field contained spaces.
    private static func isHead(_ head: [UInt8]) -> Bool {
        let sum = head.enumerated().reduce(0) { $0 + ((148..<156).contains($1.offset) ? 32 : Int($1.element)) }
        return number(head[148..<156]) == sum
    }

    private static func ownName(_ head: [UInt8]) -> String? {
        let own = head[..<100].prefix { $0 != 0 }
        let folder = head[345..<500].prefix { $0 != 0 }
        // GNU archives use the folder's field for other data.
        let hasFolder = head[257..<263].elementsEqual(Array("ustar\0".utf8)) && !folder.isEmpty
        return name(hasFolder ? folder + [UInt8(ascii: "/")] + own : own)
    }

    /// Reads octal digits, or a binary number if the first bit is set.
    private static func number(_ field: ArraySlice<UInt8>) -> Int? {
        guard let first = field.first, first & 0x80 == 0 else {
            return field.dropFirst(field.count - 7).reduce(0) { $0 << 8 | Int($1) }
        }
        let digits = field.drop { $0 == 32 }.prefix { $0 != 0 && $0 != 32 }
        return digits.isEmpty ? 0 : Int(String(decoding: digits, as: UTF8.self), radix: 8)
    }

    /// Reads lines such as `30 path=a/long/name`, which begin with their length.
    private static func paxRecords(_ bytes: [UInt8]) -> [String: String] {
        var (records, rest): ([String: String], ArraySlice<UInt8>) = ([:], bytes[...])
        while let space = rest.firstIndex(of: 32),
            let length = Int(String(decoding: rest[..<space], as: UTF8.self)),
            length > space - rest.startIndex + 1, length <= rest.count
        {
            let record = rest[(space + 1)..<(rest.startIndex + length - 1)]
            if let equals = record.firstIndex(of: UInt8(ascii: "=")) {
                let name = String(decoding: record[..<equals], as: UTF8.self)
                records[name] = String(decoding: record[(equals + 1)...], as: UTF8.self)
            }
            rest = rest.dropFirst(length)
        }
        return records
    }
}
