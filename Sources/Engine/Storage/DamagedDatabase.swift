import FileSystems

/// Reads the rows that a damaged database had at its last checkpoint, without SQLite, and changes no file.
///
/// It reads page after page, so it needs neither the schema nor the trees' interior pages. Free pages have no rows, because of `secure_delete`.
package struct DamagedDatabase {
    /// Whether a page is the one that was written last.
    package enum Age: Comparable {
        case current, unknown, outdated
    }

    package enum Column: Equatable {
        case int(Int64)
        case blob([UInt8])
        case other
    }

    /// A row of some table.
    package struct Row {
        /// Nil in a table without row ids.
        package var id: Int64?
        /// Nil if a part of the row is on an unreadable page.
        package var columns: [Column]?
        /// The worst of its pages.
        package var age: Age
    }

    /// The number of pages that the database should have.
    package private(set) var pageCount = 0
    package var isMissing: Bool { file == nil }

    private let file: (any OpenFile)?
    private let log: (any OpenFile)?
    private var sums = PageSums()
    /// The offsets of pages in the log.
    private var logged: [Int: UInt64] = [:]

    /// - Throws: for problems that the operator can solve, such as missing permissions.
    package init(path: String, in files: any FileSystem) throws(StorageError) {
        func open(_ suffix: String) throws(StorageError) -> (any OpenFile)? {
            try unlessLost { () throws(StorageError) -> (any OpenFile)? in
                try reading { () throws(FileSystemError) in try files.open(path + suffix, .read) }
            }
        }
        file = try open("")
        log = try open(DatabaseFile.logSuffix)
        let size = try reading { [file] () throws(FileSystemError) in try file?.size() ?? 0 }
        let bytes = try Self.read(open(DatabaseFile.syncedSuffix), at: 0, count: .max)
        pageCount = Int(size) / PageFormat.pageBytes
        guard let state = SyncedState(bytes) else { return }
        sums = PageSums(file: bytes, epoch: state.epoch)
        try readLog(state)
        pageCount = max(pageCount, Int(state.pages), logged.keys.max() ?? 0)
    }

    /// Only synced frames matter: a checkpoint may have copied some of them, and not the others.
    private mutating func readLog(_ state: SyncedState) throws(StorageError) {
        let header = try Self.read(log, at: 0, count: PageFormat.logHeaderBytes)
        guard header.count == PageFormat.logHeaderBytes,
            state.accepts(log: header.withUnsafeBytes { CurrentLog(header: $0).number }, frames: state.frames)
        else { return }
        for index in 0..<Int(state.frames) {
            let offset = UInt64(PageFormat.logHeaderBytes + index * PageFormat.frameBytes)
            let frame = try Self.read(log, at: offset, count: PageFormat.frameHeaderBytes)
            guard CurrentLog.isFrame(frame, ofLogWith: header) else { continue }
            let page = frame.withUnsafeBytes { $0.bigEndian(at: 0, count: 4) }
            // Each frame adds at most one page.
            guard page <= max(pageCount, Int(state.pages) + 1) + Int(state.frames) else { continue }
            logged[page] = offset + UInt64(PageFormat.frameHeaderBytes)
        }
    }

    private static func read(_ file: (any OpenFile)?, at offset: UInt64, count: Int) throws(StorageError) -> [UInt8] {
        try unlessLost { () throws(StorageError) -> [UInt8]? in
            try reading { () throws(FileSystemError) in try file?.readRange(offset, count: count) }
        } ?? []
    }

    private func page(_ number: Int) throws(StorageError) -> (bytes: [UInt8], age: Age)? {
        guard number > 0 else { return nil }
        let (source, offset) = (logged[number] == nil ? file : log, logged[number] ?? PageFormat.offset(ofPage: number))
        guard let page = try unlessLost({ () throws(StorageError) in try source?.wholePage(at: offset) }) else {
            return nil
        }
        guard logged[number] == nil, let sum = sums[number] else { return (page.bytes, .unknown) }
        return (page.bytes, sum == page.sum ? .current : .outdated)
    }

    /// - Parameter number: counted from 1.
    /// - Returns: the rows that begin on a page; nil if it is unreadable.
    package func rows(onPage number: Int) throws(StorageError) -> (rows: [Row], age: Age)? {
        guard let (bytes, age) = try page(number) else { return nil }
        var rows: [Row] = []
        for cell in bytes.withUnsafeBytes({ TreePage($0, among: pageCount)?.cells ?? [] }) {
            var (payload, next, rowAge) = (cell.local, cell.overflow, age)
            while payload.count < cell.payloadBytes, let part = try page(next) {
                payload += part.bytes[4..<PageFormat.contentBytes].prefix(cell.payloadBytes - payload.count)
                next = part.bytes.withUnsafeBytes { $0.bigEndian(at: 0, count: 4) }
                rowAge = max(rowAge, part.age)
            }
            rows.append(Row(id: cell.rowID, columns: payload.withUnsafeBytes(Self.columns), age: rowAge))
        }
        return (rows, age)
    }

    /// Decodes a record (https://sqlite.org/fileformat2.html#record_format); nil if it is incomplete.
    private static func columns(of record: UnsafeRawBufferPointer) -> [Column]? {
        var (offset, columns) = (0, [Column]())
        guard let headerEnd = record.varint(at: &offset).map({ Int($0) }) else { return nil }
        var start = headerEnd
        while offset < headerEnd {
            guard let type = record.varint(at: &offset).map({ Int($0) }), type >= 0 else { return nil }
            let length = type < bytesOfTypes.count ? bytesOfTypes[type] : (type - 12) / 2
            guard length <= record.count - start else { return nil }
            switch type {
            case 1...6:
                let spare = 64 - 8 * length
                columns.append(.int(Int64(record.bigEndian(at: start, count: length) << spare) >> spare))
            case 8, 9: columns.append(.int(Int64(type - 8)))
            case 12... where type.isMultiple(of: 2): columns.append(.blob(Array(record[start..<start + length])))
            default: columns.append(.other)
            }
            start += length
        }
        return columns
    }

    private static let bytesOfTypes = [0, 1, 2, 3, 4, 6, 8, 8, 0, 0, 0, 0]
}

/// - Returns: nil if the file does not exist, or the disk cannot read it.
private func unlessLost<Value>(_ body: () throws(StorageError) -> Value?) throws(StorageError) -> Value? {
    do {
        return try body()
    } catch {
        guard case .fileSystem(let cause) = error.cause, [.notFound, .inputOutput].contains(cause.code) else {
            throw error
        }
        return nil
    }
}
