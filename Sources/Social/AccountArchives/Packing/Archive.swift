import Microblog
import InputFiles
import Localization

/// A zip or tar file on the disk. Its entries are found by name and read from there. No file is ever written under a name from an archive.
struct Archive: Sendable {
    struct Entry: Sendable {
        enum Packing: Sendable {
            /// The content is at `offset`, and is not packed.
            case tar
            /// The content comes after a header at `offset`, and is packed by one of the methods of zip files.
            case zip(method: Int, checksum: UInt32)
        }

        var offset: Int
        /// The size in the archive.
        var packedSize: Int
        var size: Int
        var packing: Packing
    }

    let file: TemporaryFile
    let entries: [String: Entry]

    static let byteLimit = 10 << 30
    static let entryLimit = 200_000
    /// No file that is needed has a longer name.
    private static let nameBytes = 255

    /// - Parameter unpack: unpacks a tar file from gzip.
    init(_ file: TemporaryFile, unpack: (TemporaryFile) throws(BlogError) -> TemporaryFile) throws(BlogError) {
        let beginning = try file.piece(at: 0, upTo: 4)
        if beginning.starts(with: Self.zipMark) {
            self.file = file
            entries = try Self.zipEntries(file)
        } else {
            self.file = beginning.starts(with: Self.gzipMark) ? try unpack(file) : file
            entries = try Self.tarEntries(self.file)
        }
    }

    static let zipMark = Array("PK\u{3}\u{4}".utf8)
    static let gzipMark: [UInt8] = [0x1F, 0x8B]
    static let tarMark = (offset: 257, text: Array("ustar".utf8))

    /// - Parameter beginning: the first bytes of the file. 512 are enough.
    static func isOne(_ beginning: [UInt8]) -> Bool {
        beginning.starts(with: zipMark) || beginning.starts(with: gzipMark)
            || beginning.dropFirst(tarMark.offset).starts(with: tarMark.text)
    }

    // MARK: - Limits

    /// The maximum size after unpacking, because a small archive can contain a huge file. Text becomes ten or twenty times smaller, and pictures
    /// hardly do.
    static func maximumBytes(packed: Int) -> Int { min(byteLimit, 100 * packed + 64 << 20) }

    static let tooLarge = BlogError.unreadable(
        "its content is larger than \(byteLimit >> 30) GiB, or more than a hundred times as large as the archive")
    static let damaged = BlogError.unreadable("the archive is damaged, or was not completely saved. Save it again")
    static let tooMany = BlogError.unreadable("it holds more than \(entryLimit) files")

    static func name(_ bytes: some Collection<UInt8>) -> String? {
        let name = String(decoding: bytes, as: UTF8.self).replacing("\\", with: "/")
        let plain = name.hasPrefix("./") ? String(name.dropFirst(2)) : name
        // Macs add files of their own.
        let isWanted = !plain.hasPrefix("__MACOSX/") && !plain.hasSuffix("/") && !plain.isEmpty
        return isWanted && plain.utf8.count <= nameBytes ? plain : nil
    }
}
