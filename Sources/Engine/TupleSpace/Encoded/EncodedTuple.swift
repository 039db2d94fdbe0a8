import ByteCoding

/// Functions on encoded tuples.
enum EncodedTuple {
    /// Moves past a tuple, and checks everything that the decoder checks.
    static func check(_ scan: inout ByteScan) {
        let start = scan.offset
        let count = scan.varint()
        guard count >= 1, count <= UInt64(Limits.fieldsPerTuple), count <= UInt64(scan.remaining) else {
            return scan.fail()
        }
        for _ in 0..<count where !scan.failed { EncodedValue.check(&scan) }
        if scan.offset - start > Limits.tupleBytes { scan.fail() }
    }

    static func isValid(_ bytes: UnsafeRawBufferPointer) -> Bool {
        var scan = ByteScan(bytes)
        check(&scan)
        return scan.endedWell
    }

    /// The number of fields of a valid tuple or template.
    static func arity(_ bytes: UnsafeRawBufferPointer) -> Int {
        var scan = ByteScan(bytes)
        return Int(truncatingIfNeeded: scan.varint())
    }
}

/// Keys under which fields are indexed: hashes of (space, number of fields, position, canonical value).
///
/// They are the same in every process, so collisions are, too. Results never depend on collisions, because each candidate is compared in full.
struct FieldKeys {
    private let base: FieldHash

    init(space: UnsafeRawBufferPointer, arity: Int) {
        var hash = FieldHash()
        hash.mix(space)
        hash.mix(UInt64(truncatingIfNeeded: arity))
        base = hash
    }

    /// The key for templates without a literal.
    var shape: UInt64 {
        var hash = base
        hash.mix(.max)
        return hash.value
    }

    /// The key for those who want all tuples of a space.
    static func whole(_ space: UnsafeRawBufferPointer) -> UInt64 {
        var hash = FieldHash()
        hash.mix(space)
        return hash.value
    }

    /// The key of a valid value at a position. Moves the scan past the value.
    @inline(__always)
    func literal(_ scan: inout ByteScan, at position: Int) -> UInt64 {
        var hash = base
        EncodedValue.hash(&scan, salt: position, into: &hash)
        return hash.value
    }

    /// Calls `body` with the keys of all fields of a valid tuple, and the key of its shape at the end.
    static func with<Result>(
        tuple: UnsafeRawBufferPointer, space: UnsafeRawBufferPointer,
        _ body: (UnsafeBufferPointer<UInt64>) -> Result
    ) -> Result {
        var scan = ByteScan(tuple)
        let arity = min(Int(truncatingIfNeeded: scan.varint()), Limits.fieldsPerTuple)
        let keys = FieldKeys(space: space, arity: arity)
        return withUnsafeTemporaryAllocation(of: UInt64.self, capacity: arity + 1) { buffer in
            for i in 0..<arity { buffer[i] = keys.literal(&scan, at: i) }
            buffer[arity] = keys.shape
            return body(UnsafeBufferPointer(buffer))
        }
    }
}
