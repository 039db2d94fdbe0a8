/// A page of one of SQLite's b-trees (https://sqlite.org/fileformat2.html#b_tree_pages).
struct TreePage {
    enum Kind: UInt8 {
        case indexInterior = 2
        case tableInterior = 5
        case indexLeaf = 10
        case tableLeaf = 13
    }

    /// A row, or an entry of an index.
    struct Cell {
        var rowID: Int64?
        var payloadBytes: Int
        /// The beginning of the payload, and the first page of the rest.
        var local: [UInt8]
        var overflow: Int
    }

    let kind: Kind
    private let bytes: UnsafeRawBufferPointer
    /// The place of the cells' offsets.
    private let pointers: Range<Int>

    /// - Parameter pages: the size of the database.
    /// - Returns: nil for the first page, which has only the schema, and for overflow pages and free ones.
    init?(_ page: UnsafeRawBufferPointer, among pages: Int) {
        // Those begin with a page number, which can look like a kind in a file of 128 GiB.
        guard let kind = Kind(rawValue: page[0]), page.bigEndian(at: 0, count: 4) > pages else { return nil }
        self.kind = kind
        bytes = UnsafeRawBufferPointer(rebasing: page[..<PageFormat.contentBytes])
        let start = kind == .tableLeaf || kind == .indexLeaf ? 8 : 12
        pointers = start..<start + 2 * page.bigEndian(at: 3, count: 2)
        guard pointers.upperBound <= contentStart, contentStart <= bytes.count else { return nil }
    }

    private var contentStart: Int { bytes.bigEndian(at: 5, count: 2) }

    /// The gap before the cells, and the free blocks between them. When SQLite moves cells, it leaves copies here, even with `secure_delete`.
    var unused: [Range<Int>] {
        var ranges = [pointers.upperBound..<contentStart]
        var (block, end) = (bytes.bigEndian(at: 1, count: 2), contentStart)
        while block >= end, block + 4 <= bytes.count {
            end = block + bytes.bigEndian(at: block + 2, count: 2)
            guard block + 4 <= end, end <= bytes.count else { break }
            ranges.append(block + 4..<end)
            block = bytes.bigEndian(at: block, count: 2)
        }
        return ranges
    }

    var hasLeftovers: Bool { unused.contains { bytes[$0].contains { $0 != 0 } } }

    /// The interior pages of a table have no payloads, so they give none.
    var cells: [Cell] {
        guard kind != .tableInterior else { return [] }
        return stride(from: pointers.lowerBound, to: pointers.upperBound, by: 2).compactMap {
            cell(at: bytes.bigEndian(at: $0, count: 2))
        }
    }

    private func cell(at start: Int) -> Cell? {
        var offset = start + (kind == .indexInterior ? 4 : 0)
        guard let length = bytes.varint(at: &offset), (0..<1 << 31).contains(length) else { return nil }
        let rowID = kind == .tableLeaf ? bytes.varint(at: &offset) : nil
        let (total, local) = (Int(length), localBytes(of: Int(length)))
        guard offset + local + (local < total ? 4 : 0) <= bytes.count else { return nil }
        return Cell(
            rowID: rowID, payloadBytes: total, local: Array(bytes[offset..<offset + local]),
            overflow: local < total ? bytes.bigEndian(at: offset + local, count: 4) : 0)
    }

    /// The formulas are those of the format's section "Cell Payload Overflow Pages".
    private func localBytes(of payload: Int) -> Int {
        let usable = bytes.count
        let most = kind == .tableLeaf ? usable - 35 : (usable - 12) * 64 / 255 - 23
        guard payload > most else { return payload }
        let least = (usable - 12) * 32 / 255 - 23
        let filling = least + (payload - least) % (usable - 4)
        return filling <= most ? filling : least
    }
}

extension UnsafeRawBufferPointer {
    func bigEndian(at offset: Int, count: Int) -> Int { self[offset..<offset + count].reduce(0) { $0 << 8 | Int($1) } }

    /// Reads one of SQLite's varints; nil if the bytes end within it.
    func varint(at offset: inout Int) -> Int64? {
        var value: Int64 = 0
        for place in 1...9 where offset < count {
            let byte = Int64(self[offset])
            offset += 1
            value = place == 9 ? value << 8 | byte : value << 7 | byte & 0x7F
            if place == 9 || byte < 0x80 { return value }
        }
        return nil
    }
}
