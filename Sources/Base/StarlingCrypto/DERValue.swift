/// One value in DER (ITU-T X.690), whose content is not interpreted. It reads one level at a time, so deep nesting costs nothing.
public struct DERValue: Equatable, Sendable {
    public struct Tag: Equatable, Sendable {
        public let byte: UInt8

        public init(_ byte: UInt8) { self.byte = byte }

        public static let integer = Tag(2)
        public static let bitString = Tag(3)
        public static let octetString = Tag(4)
        public static let objectIdentifier = Tag(6)
        public static let sequence = Tag(0x30)
    }

    /// The most bytes in which a length may be written.
    private static let lengthBytes = 4

    public let tag: Tag
    public let content: ArraySlice<UInt8>

    public init(_ tag: Tag, _ content: some Sequence<UInt8>) {
        self.tag = tag
        self.content = ArraySlice(content)
    }

    public init(sequence parts: [DERValue]) { self.init(.sequence, parts.flatMap(\.encoded)) }

    /// - Parameter magnitude: a number that is not negative, with its most significant byte first.
    public init(integer magnitude: some Collection<UInt8>) {
        let digits = Array(magnitude.drop { $0 == 0 })
        // The first bit is the sign.
        self.init(.integer, digits.first.map { $0 < 0x80 } == true ? digits : [0] + digits)
    }

    /// Nil unless the bytes are exactly one value.
    public init?(_ bytes: some Sequence<UInt8>) {
        var rest = ArraySlice(bytes)
        self.init(takingFrom: &rest)
        guard rest.isEmpty else { return nil }
    }

    /// Removes the first value from the bytes. Nil if they begin with none.
    public init?(takingFrom rest: inout ArraySlice<UInt8>) {
        // Keys and certificates have no tags of several bytes.
        guard let first = rest.popFirst(), first & 0x1F != 0x1F, let short = rest.popFirst() else { return nil }
        var length = Int(short)
        if short >= 0x80 {
            let count = Int(short & 0x7F)
            guard (1...Self.lengthBytes).contains(count), count <= rest.count else { return nil }
            length = rest.prefix(count).reduce(0) { $0 << 8 | Int($1) }
            rest = rest.dropFirst(count)
        }
        guard length <= rest.count else { return nil }
        tag = Tag(first)
        content = rest.prefix(length)
        rest = rest.dropFirst(length)
    }

    /// The values in the content; empty if it is not a series of values.
    public var parts: [DERValue] {
        var (rest, parts) = (content, [DERValue]())
        while !rest.isEmpty {
            guard let part = DERValue(takingFrom: &rest) else { return [] }
            parts.append(part)
        }
        return parts
    }

    public var encoded: [UInt8] {
        guard content.count >= 0x80 else { return [tag.byte, UInt8(content.count)] + content }
        let length = withUnsafeBytes(of: content.count.bigEndian) { Array($0.drop { $0 == 0 }) }
        return [tag.byte, 0x80 | UInt8(length.count)] + length + content
    }
}
