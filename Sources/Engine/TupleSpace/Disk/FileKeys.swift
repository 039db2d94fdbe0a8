import ByteCoding

/// The keys under which a tuple file indexes its rows. They are stored, so changing them, or `FieldHash`, changes the file's format.
///
/// They are those of `FieldKeys`, except that the keys of integers keep their order. So the likes of recent posts lie in few pages.
package enum FileKeys {
    /// Calls `visit` with the key of each field, and with that of the tuple's shape.
    /// - Returns: false if the bytes are no valid tuple, or the rule has no such space.
    package static func forEach(of tuple: FileTuple, by rule: DiskRule, _ visit: (UInt64) -> Void) -> Bool {
        guard rule.spaces.indices.contains(tuple.space), tuple.bytes.withUnsafeBytes(EncodedTuple.isValid) else {
            return false
        }
        tuple.bytes.withUnsafeBytes { bytes in
            rule.spaces[tuple.space].withUnsafeBytes { forEach(of: bytes, in: $0, visit) }
        }
        return true
    }

    /// - Parameter tuple: a valid tuple.
    static func forEach(of tuple: UnsafeRawBufferPointer, in space: UnsafeRawBufferPointer, _ visit: (UInt64) -> Void) {
        var scan = ByteScan(tuple)
        let fields = Int(truncatingIfNeeded: scan.varint())
        let keys = FieldKeys(space: space, arity: fields)
        for position in 0..<fields { visit(key(&scan, keys, at: position).key) }
        visit(keys.shape)
    }

    /// The keys that all tuples have that match a template. Those that probably have few ids come first: numbers, and then later fields.
    static func of(template: UnsafeRawBufferPointer, in space: UnsafeRawBufferPointer) -> [UInt64] {
        var scan = ByteScan(template)
        let fields = Int(truncatingIfNeeded: scan.varint())
        let keys = FieldKeys(space: space, arity: fields)
        var found: [UInt64] = []
        found.reserveCapacity(fields)
        var numbers = 0
        for position in 0..<fields where EncodedTemplate.skipUnlessLiteral(&scan) {
            let (key, isNumber) = key(&scan, keys, at: position)
            found.insert(key, at: isNumber ? 0 : numbers)
            if isNumber { numbers += 1 }
        }
        return found.isEmpty ? [keys.shape] : found
    }

    /// Moves past a valid value.
    static func key(_ scan: inout ByteScan, _ keys: FieldKeys, at position: Int) -> (
        key: UInt64, isNumber: Bool
    ) {
        var ahead = scan
        let tag = ahead.byte()
        guard case .int(let number)? = EncodedValue.number(tag, &ahead) else {
            return (keys.literal(&scan, at: position), false)
        }
        scan = ahead
        var column = FieldHash()
        column.mix(keys.shape)
        column.mix(UInt64(position))
        return (column.value &+ UInt64(bitPattern: number), true)
    }
}
