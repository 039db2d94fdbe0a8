import ByteCoding
import FileSystems

/// The layout of a database and its log: SQLite's (https://sqlite.org/fileformat2.html), with a checksum at the end of each page.
///
/// SQLite never sees a checksum. Its own copies of pages have zeros in that place.
enum PageFormat {
    static let pageBytes = 4_096
    static let checksumBytes = 4
    static let databaseHeaderBytes = 100
    static let logHeaderBytes = 32
    /// In the log, each page follows a header. Together they are a frame.
    static let frameHeaderBytes = 24
    static let frameBytes = frameHeaderBytes + pageBytes

    static let contentBytes = pageBytes - checksumBytes

    /// The only page of a database without tables, as SQLite sees it.
    ///
    /// SQLite would write this page with a rollback journal, and without room for the checksum.
    static let firstPage: [UInt8] = {
        var page = [UInt8](repeating: 0, count: pageBytes)
        func set(_ offset: Int, _ bytes: [UInt8]) { page.replaceSubrange(offset..<offset + bytes.count, with: bytes) }
        func twoBytes(_ number: Int) -> [UInt8] { [UInt8(number >> 8), UInt8(number & 0xFF)] }
        set(0, Array("SQLite format 3".utf8))
        set(16, twoBytes(pageBytes))
        // The versions 2 select the write-ahead log. The last three numbers are the same in all databases.
        set(18, [2, 2, UInt8(checksumBytes), 64, 32, 32])
        // The number of pages.
        set(28, [0, 0, 0, 1])
        // The schema is a table leaf without cells.
        set(databaseHeaderBytes, [13, 0, 0, 0, 0] + twoBytes(contentBytes))
        return page
    }()

    /// Puts the checksum into a page that will be written at this offset.
    static func seal(_ page: UnsafeMutableRawBufferPointer, at offset: UInt64) {
        page.storeBytes(of: checksum(page, at: offset).littleEndian, toByteOffset: contentBytes, as: UInt32.self)
    }

    /// The checksum in a sealed page.
    static func storedSum(of page: UnsafeMutableRawBufferPointer) -> UInt32 {
        UInt32(littleEndian: page.loadUnaligned(fromByteOffset: contentBytes, as: UInt32.self))
    }

    /// Removes the checksum from a page that was read at this offset.
    /// - Returns: false if the checksum was wrong.
    static func unseal(_ page: UnsafeMutableRawBufferPointer, at offset: UInt64) -> Bool {
        let stored = storedSum(of: page)
        page.storeBytes(of: 0, toByteOffset: contentBytes, as: UInt32.self)
        return stored == checksum(page, at: offset)
    }

    /// The offset is included, so that a whole page in the wrong place is noticed.
    private static func checksum(_ page: UnsafeMutableRawBufferPointer, at offset: UInt64) -> UInt32 {
        let seed = withUnsafeBytes(of: offset.littleEndian) { crc32c($0) }
        return crc32c(UnsafeRawBufferPointer(rebasing: page[..<contentBytes]), continuing: seed)
    }

    /// The number of the database's page with the byte at this offset.
    static func page(at offset: UInt64) -> Int { Int(offset) / pageBytes + 1 }

    static func offset(ofPage number: Int) -> UInt64 { UInt64((number - 1) * pageBytes) }

    /// The number of the log's frame with the byte at this offset. The log's header counts as a part of the first frame.
    static func frame(at offset: UInt64) -> Int { max(0, Int(offset) - logHeaderBytes) / frameBytes + 1 }
}

extension OpenFile {
    /// Reads a page and its checksum without SQLite; nil if it is cut short or damaged.
    func wholePage(at offset: UInt64) throws(StorageError) -> (bytes: [UInt8], sum: UInt32)? {
        var bytes = try reading { () throws(FileSystemError) in try readRange(offset, count: PageFormat.pageBytes) }
        guard bytes.count == PageFormat.pageBytes else { return nil }
        let (sum, isWhole) = bytes.withUnsafeMutableBytes {
            (PageFormat.storedSum(of: $0), PageFormat.unseal($0, at: offset))
        }
        return isWhole ? (bytes, sum) : nil
    }
}
