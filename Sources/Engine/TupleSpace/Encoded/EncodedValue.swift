import ByteCoding

/// Checks, skips, hashes and compares encoded values without decoding them.
///
/// Nearly all values are strings, so the code for strings is inlined: a scan stays in registers only as long as no call gets its address. For all
/// other values, a function gets a copy of the scan.
enum EncodedValue {
    /// Moves past a value, and checks everything that the decoder checks.
    @inline(__always)
    static func check(_ scan: inout ByteScan) {
        if scan.skips(ValueTag.string) {
            _ = scan.text()
        } else {
            var other = scan
            check(&other, depth: 0)
            scan = other
        }
    }

    private static func check(_ scan: inout ByteScan, depth: Int) {
        switch scan.byte() {
        case ValueTag.null where !scan.failed: return
        case ValueTag.no, ValueTag.yes: return
        case ValueTag.int: _ = scan.varint()
        case ValueTag.double:
            if !Double(bitPattern: scan.word()).isFinite { scan.fail() }
        case ValueTag.string, ValueTag.symbol: _ = scan.text()
        case ValueTag.bytes: _ = scan.prefixed()
        case ValueTag.list:
            let count = scan.varint()
            guard depth < Limits.nestingDepth, count <= UInt64(scan.remaining) else { return scan.fail() }
            for _ in 0..<count where !scan.failed { check(&scan, depth: depth + 1) }
        case ValueTag.map:
            let count = scan.varint()
            guard depth < Limits.nestingDepth, count <= UInt64(scan.remaining / 2) else { return scan.fail() }
            checkEntries(&scan, count: count, depth: depth + 1)
        default: scan.fail()
        }
    }

    private static func checkEntries(_ scan: inout ByteScan, count: UInt64, depth: Int) {
        var last: UnsafeRawBufferPointer?
        for _ in 0..<count where !scan.failed {
            let key = scan.text()
            if let last, last.order(to: key) >= 0 { return scan.fail() }
            last = key
            check(&scan, depth: depth)
        }
    }

    /// Moves past a valid value.
    /// - Returns: the number of values, with those in lists and maps.
    @discardableResult
    static func skip(_ scan: inout ByteScan) -> Int {
        var count = 1
        switch scan.byte() {
        case ValueTag.null, ValueTag.no, ValueTag.yes: break
        case ValueTag.int: _ = scan.varint()
        case ValueTag.double: _ = scan.word()
        case ValueTag.string, ValueTag.symbol, ValueTag.bytes: _ = scan.prefixed()
        case ValueTag.list:
            for _ in 0..<scan.varint() where !scan.failed { count &+= skip(&scan) }
        case ValueTag.map:
            for _ in 0..<scan.varint() where !scan.failed {
                _ = scan.prefixed()
                count &+= skip(&scan)
            }
        default: scan.fail()
        }
        return count
    }

    /// Moves past a valid value, and mixes it into a hash. Equal values give equal hashes, even if their encodings differ.
    /// - Parameter salt: a number below 2^16 that is also mixed in.
    @inline(__always)
    static func hash(_ scan: inout ByteScan, salt: Int, into hash: inout FieldHash) {
        let head = UInt64(truncatingIfNeeded: salt)
        if scan.skips(ValueTag.string) {
            let text = scan.prefixed()
            hash.mix(head | 1 << 16 | UInt64(truncatingIfNeeded: text.count) << 24)
            hash.mixWords(of: text)
        } else {
            var (other, mixed) = (scan, hash)
            mixed.mix(head)
            hashAny(&other, into: &mixed)
            (scan, hash) = (other, mixed)
        }
    }

    private static func hashAny(_ scan: inout ByteScan, into hash: inout FieldHash) {
        let tag = scan.byte()
        switch tag {
        case ValueTag.int: mix(.int(ZigZag.decode(scan.varint())), into: &hash)
        case ValueTag.double: mix(ExactNumber(Double(bitPattern: scan.word())), into: &hash)
        case ValueTag.string, ValueTag.symbol, ValueTag.bytes:
            hash.mix(UInt64(tag))
            hash.mix(scan.prefixed())
        case ValueTag.list:
            let count = scan.varint()
            hash.mix(UInt64(tag) | count << 8)
            for _ in 0..<count where !scan.failed { hashAny(&scan, into: &hash) }
        case ValueTag.map:
            let count = scan.varint()
            hash.mix(UInt64(tag) | count << 8)
            for _ in 0..<count where !scan.failed {
                hash.mix(scan.prefixed())
                hashAny(&scan, into: &hash)
            }
        default: hash.mix(UInt64(tag))
        }
    }

    private static func mix(_ number: ExactNumber, into hash: inout FieldHash) {
        switch number {
        case .int(let value):
            hash.mix(UInt64(ValueTag.int))
            hash.mix(UInt64(bitPattern: value))
        case .double(let value):
            hash.mix(UInt64(ValueTag.double))
            hash.mix(value.bitPattern)
        }
    }

    /// Moves past two valid values if they are equal. Otherwise returns false, and the positions of the scans are undefined.
    @inline(__always)
    static func areEqual(_ a: inout ByteScan, _ b: inout ByteScan) -> Bool {
        if a.skips(ValueTag.string) { return b.skips(ValueTag.string) && a.prefixed().isSame(as: b.prefixed()) }
        var (x, y) = (a, b)
        defer { (a, b) = (x, y) }
        return areAnyEqual(&x, &y)
    }

    private static func areAnyEqual(_ a: inout ByteScan, _ b: inout ByteScan) -> Bool {
        let (tag, other) = (a.byte(), b.byte())
        switch tag {
        case ValueTag.int, ValueTag.double:
            guard let x = number(tag, &a), let y = number(other, &b) else { return false }
            return ExactNumber.compare(x, y) == .same
        case _ where tag != other: return false
        case ValueTag.string, ValueTag.symbol, ValueTag.bytes: return a.prefixed().isSame(as: b.prefixed())
        case ValueTag.list:
            let count = a.varint()
            guard count == b.varint() else { return false }
            for _ in 0..<count { guard !a.failed, areAnyEqual(&a, &b) else { return false } }
            return true
        case ValueTag.map:
            let count = a.varint()
            guard count == b.varint() else { return false }
            for _ in 0..<count {
                guard !a.failed, a.prefixed().isSame(as: b.prefixed()), areAnyEqual(&a, &b) else { return false }
            }
            return true
        default: return true
        }
    }

    /// Reads the number after its tag; nil if the tag is not that of a number.
    @inline(__always)
    static func number(_ tag: UInt8, _ scan: inout ByteScan) -> ExactNumber? {
        switch tag {
        case ValueTag.int: .int(ZigZag.decode(scan.varint()))
        case ValueTag.double: ExactNumber(Double(bitPattern: scan.word()))
        default: nil
        }
    }
}
