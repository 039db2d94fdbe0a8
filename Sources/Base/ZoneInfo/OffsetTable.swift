/// The contents of a zone's file, in the format TZif (RFC 9636).
struct OffsetTable: Sendable {
    /// The offset before the first change.
    var first: Int
    /// Ascending by time.
    var changes: [(time: Int, offset: Int)] = []
    /// Holds from the last change on.
    var rule: YearlyRule?

    static let offsets: ClosedRange<Int> = -86_399...86_399

    func offset(at time: Int) -> Int {
        var (low, high) = (0, changes.count)
        while low < high {
            let middle = (low + high) / 2
            if changes[middle].time <= time { low = middle + 1 } else { high = middle }
        }
        if low == changes.count, let rule { return rule.offset(at: time) }
        return low == 0 ? first : changes[low - 1].offset
    }
}

extension OffsetTable {
    /// Returns nil for a damaged file, and for one that counts leap seconds.
    init?(file bytes: [UInt8]) {
        guard let old = Block(bytes, at: 0, timeBytes: 4) else { return nil }
        // From version 2 on, a second block repeats the first with wider times, and a rule follows it.
        let hasRule = bytes[4] != 0
        guard let block = hasRule ? Block(bytes, at: old.end, timeBytes: 8) : old, block.leapSeconds == 0 else {
            return nil
        }
        let indices = block.start + block.changes * block.timeBytes
        let offsets = (0..<block.types).map { bytes.number(at: indices + block.changes + 6 * $0, width: 4) }
        guard let first = offsets.first, offsets.allSatisfy(Self.offsets.contains) else { return nil }
        self.init(first: first)
        for number in 0..<block.changes {
            let time = bytes.number(at: block.start + number * block.timeBytes, width: block.timeBytes)
            let type = Int(bytes[indices + number])
            guard type < offsets.count, changes.last.map({ $0.time < time }) ?? true else { return nil }
            changes.append((time, offsets[type]))
        }
        guard hasRule else { return }
        let lines = bytes[block.end...].split(separator: UInt8(ascii: "\n"), omittingEmptySubsequences: false)
        guard lines.count >= 3, lines[0].isEmpty else { return nil }
        rule = YearlyRule(String(decoding: lines[1], as: UTF8.self))
        if rule == nil, !lines[1].isEmpty { return nil }
    }
}

/// A header, and the place of its data in the file.
private struct Block {
    let timeBytes: Int
    let leapSeconds: Int
    let changes: Int
    let types: Int
    let start: Int
    let end: Int

    init?(_ bytes: [UInt8], at header: Int, timeBytes: Int) {
        self.timeBytes = timeBytes
        start = header + 44
        guard start <= bytes.count, bytes[header...].starts(with: "TZif".utf8) else { return nil }
        let counts: [Int] = (0..<6).map { bytes.number(at: header + 20 + 4 * $0, width: 4) }
        let sizes: [Int] = [1, 1, timeBytes + 4, timeBytes + 1, 6, 1]
        (leapSeconds, changes, types) = (counts[2], counts[3], counts[4])
        end = zip(counts, sizes).map(*).reduce(start, +)
        guard counts.allSatisfy({ $0 >= 0 }), end <= bytes.count else { return nil }
    }
}

extension [UInt8] {
    /// Reads a signed number whose highest byte comes first.
    fileprivate func number(at start: Int, width: Int) -> Int {
        self[start + 1..<start + width].reduce(Int(Int8(bitPattern: self[start]))) { $0 << 8 | Int($1) }
    }
}
