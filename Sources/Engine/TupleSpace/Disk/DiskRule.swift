import ByteCoding

/// Says which tuples may move to a server's tuple file. All others are *resident*: they always stay in memory.
///
/// The limits go by this rule, and never by where a tuple is. So it must be the same on every server, and changing it requires a new feature level.
package struct DiskRule: Sendable {
    /// The tuples of a space with a number of fields.
    package struct Shape: Sendable {
        package let space: String
        package let fields: Int
        /// The strings of which the first field must be one. If there are none, it may be anything.
        package let tags: [String]

        package init(_ space: String, fields: Int, tags: [String] = []) {
            self.space = space
            self.fields = fields
            self.tags = tags
        }
    }

    /// The microblog's posts and pictures, and the facts that there are about most posts.
    package static let standard = DiskRule([
        Shape("blog", fields: 3),
        Shape("limited", fields: 5),
        Shape("media", fields: 6),
        Shape("relations", fields: 4, tags: ["favourite", "details", "boost", "quote", "quote-policy"]),
        Shape("relations", fields: 5, tags: ["reply", "edit"]),
        Shape("own", fields: 3, tags: ["bookmark"]),
    ])

    package let shapes: [Shape]
    /// The names of the spaces that occur in the rule. A tuple file stores indices into this list.
    let spaces: [[UInt8]]
    private let parts: [SpaceRule]
    /// A bit for each length of these names.
    private let lengths: UInt64

    /// - Parameter shapes: the names of their spaces have fewer than 64 bytes.
    package init(_ shapes: [Shape]) {
        self.shapes = shapes
        let names = shapes.map(\.space).reduce(into: [String]()) { if !$0.contains($1) { $0.append($1) } }
        spaces = names.map { Array($0.utf8) }
        parts = names.enumerated().map { number, name in SpaceRule(shapes.filter { $0.space == name }, number) }
        lengths = spaces.reduce(0) { $0 | 1 << UInt64($1.count) }
    }

    /// Whether a tuple may move to the file while it has no lease.
    package func includes(_ tuple: Tuple, in space: String) -> Bool {
        var writer = ByteWriter()
        tuple.encode(into: &writer)
        return writer.bytes.withUnsafeBytes { tuple in Array(space.utf8).withUnsafeBytes { includes(tuple, in: $0) } }
    }

    func includes(_ tuple: UnsafeRawBufferPointer, in space: UnsafeRawBufferPointer) -> Bool {
        number(of: space).map { parts[$0].includes(tuple) } ?? false
    }

    /// Whether the tuple that a transaction writes can be included.
    func mayInclude(_ tuple: Transaction.TupleExpression, in space: String) -> Bool {
        shapes.contains { shape in
            guard shape.space == space, shape.fields == tuple.fields.count else { return false }
            guard !shape.tags.isEmpty, case .value(let first)? = tuple.fields.first else { return true }
            return shape.tags.contains { first == .string($0) }
        }
    }

    func part(for space: UnsafeRawBufferPointer) -> SpaceRule {
        number(of: space).map { parts[$0] } ?? SpaceRule([], 0)
    }

    func concerns(_ space: UnsafeRawBufferPointer) -> Bool { number(of: space) != nil }

    /// Whether some bytes contain the name of one of the spaces, after its length. Every operation on a space does.
    func isSpaceNamed(in bytes: UnsafeRawBufferPointer) -> Bool {
        bytes.indices.contains { offset in
            // A length may be padded with further bytes, of which the last is 0.
            if bytes[offset] == 0, offset > 0, bytes[offset - 1] >= 0x80 {
                return spaces.contains { bytes[(offset + 1)...].starts(with: $0) }
            }
            let end = offset + 1 + Int(bytes[offset])
            return lengths >> UInt64(bytes[offset]) & 1 == 1 && end <= bytes.count
                && concerns(UnsafeRawBufferPointer(rebasing: bytes[offset + 1..<end]))
        }
    }

    private func number(of space: UnsafeRawBufferPointer) -> Int? {
        guard lengths >> UInt64(space.count) & 1 == 1 else { return nil }
        return spaces.firstIndex { $0.withUnsafeBytes(space.isSame(as:)) }
    }
}

/// The part of the rule that concerns one space.
struct SpaceRule: Sendable {
    /// A bit for each number of fields that occurs in the rule, and for those that have tags. Bit 0 stands for one field.
    private var arities: UInt64 = 0
    private var tagged: UInt64 = 0
    private var tags: [(fields: Int, tag: [UInt8])] = []

    /// The space's index in `DiskRule.spaces`.
    let fileSpace: Int

    fileprivate init(_ shapes: [DiskRule.Shape], _ fileSpace: Int) {
        self.fileSpace = fileSpace
        for shape in shapes {
            arities |= 1 << UInt64(shape.fields - 1)
            if !shape.tags.isEmpty { tagged |= 1 << UInt64(shape.fields - 1) }
            tags += shape.tags.map { (shape.fields, Array($0.utf8)) }
        }
    }

    var isEmpty: Bool { arities == 0 }

    /// Whether some tuples with this number of fields are included.
    func concerns(fields: Int) -> Bool { arities >> UInt64(truncatingIfNeeded: fields - 1) & 1 == 1 }

    /// - Parameter tuple: a valid tuple.
    @inline(__always)
    func includes(_ tuple: UnsafeRawBufferPointer) -> Bool { arities != 0 && hasShape(of: tuple) }

    private func hasShape(of tuple: UnsafeRawBufferPointer) -> Bool {
        var scan = ByteScan(tuple)
        let fields = Int(truncatingIfNeeded: scan.varint())
        guard concerns(fields: fields) else { return false }
        guard tagged >> UInt64(fields - 1) & 1 == 1 else { return true }
        return hasTag(at: &scan, fields: fields)
    }

    /// Whether the rule includes the tuples that match a template; nil if it may include some and not others.
    /// - Precondition: the rule concerns the template's number of fields.
    func includesMatches(of template: UnsafeRawBufferPointer) -> Bool? {
        var scan = ByteScan(template)
        let fields = Int(truncatingIfNeeded: scan.varint())
        guard tagged >> UInt64(fields - 1) & 1 == 1 else { return true }
        return scan.skips(FieldTag.literal) ? hasTag(at: &scan, fields: fields) : nil
    }

    private func hasTag(at scan: inout ByteScan, fields: Int) -> Bool {
        guard scan.skips(ValueTag.string) else { return false }
        let first = scan.prefixed()
        return tags.contains { $0.fields == fields && $0.tag.withUnsafeBytes(first.isSame(as:)) }
    }
}
