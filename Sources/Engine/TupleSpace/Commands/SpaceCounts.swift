import ByteCoding

/// The numbers of a space's tuples at one moment.
public struct SpaceCounts: Equatable, Sendable {
    /// The tuples that have a certain number of fields.
    public struct Group: Equatable, Sendable {
        public var fields: Int
        public var visible: UInt64
        /// Reserved and delayed tuples.
        public var reserved: UInt64

        public init(fields: Int, visible: UInt64, reserved: UInt64) {
            self.fields = fields
            self.visible = visible
            self.reserved = reserved
        }
    }

    /// Ascending by the number of fields, without empty groups.
    public var groups: [Group]
    /// The tuples that sessions hold. They are in no group.
    public var held: UInt64

    public init(groups: [Group] = [], held: UInt64 = 0) {
        self.groups = groups
        self.held = held
    }
}

extension SpaceCounts {
    func encode(into writer: inout ByteWriter) {
        writer.writeVarint(held)
        writer.writeVarint(UInt64(groups.count))
        for group in groups {
            writer.write(UInt8(clamping: group.fields))
            writer.writeVarint(group.visible)
            writer.writeVarint(group.reserved)
        }
    }

    init(from reader: inout ByteReader) throws(MalformedBytes) {
        self.init(held: try reader.readVarint("held tuples"))
        for _ in 0..<(try reader.readCount(of: "groups of tuples", minimumBytes: 3)) {
            groups.append(
                Group(
                    fields: Int(try reader.readByte("fields")), visible: try reader.readVarint("visible tuples"),
                    reserved: try reader.readVarint("reserved tuples")))
        }
    }
}
