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

    package init(_ shapes: [Shape]) { self.shapes = shapes }

    /// Whether a tuple may move to the file while it has no lease.
    package func includes(_ tuple: Tuple, in space: String) -> Bool {
        var writer = ByteWriter()
        tuple.encode(into: &writer)
        return writer.bytes.withUnsafeBytes(Array(space.utf8).withUnsafeBytes(part(for:)).includes)
    }

    func part(for space: UnsafeRawBufferPointer) -> SpaceRule {
        SpaceRule(shapes.filter { space.elementsEqual($0.space.utf8) })
    }
}

/// The part of the rule that concerns one space.
struct SpaceRule: Sendable {
    /// A bit for each number of fields that occurs in the rule, and for those that have tags. Bit 0 stands for one field.
    private var arities: UInt64 = 0
    private var tagged: UInt64 = 0
    private var tags: [(fields: Int, tag: [UInt8])] = []

    fileprivate init(_ shapes: [DiskRule.Shape]) {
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
    func includes(_ tuple: UnsafeRawBufferPointer) -> Bool {
        guard arities != 0 else { return false }
        var scan = ByteScan(tuple)
        let fields = Int(truncatingIfNeeded: scan.varint())
        guard concerns(fields: fields) else { return false }
        guard tagged >> UInt64(fields - 1) & 1 == 1 else { return true }
        guard scan.skips(ValueTag.string) else { return false }
        let first = scan.prefixed()
        return tags.contains { $0.fields == fields && $0.tag.withUnsafeBytes(first.isSame(as:)) }
    }
}
