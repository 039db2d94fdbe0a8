import ByteCoding

/// The first blob of an index file. It says what the file was made from, and leads to all other blobs.
package struct IndexHead: Sendable {
    /// See `IndexStore.format`.
    var format: UInt64
    /// See `IndexKeeper.open`.
    package var origin: String
    /// The last log entry whose changes the file has.
    package var position: UInt64
    package var save: UInt32
    package var nextID: Int64
    /// The bytes of each `StoredPart`, one after the other.
    package var parts: [UInt8]

    package init(format: UInt64, origin: String, position: UInt64, save: UInt32, nextID: Int64, parts: [UInt8]) {
        self.format = format
        self.origin = origin
        self.position = position
        self.save = save
        self.nextID = nextID
        self.parts = parts
    }

    /// A large head spans many pages. Its own checksum shows that they are all from the same save.
    package var encoded: [UInt8] {
        var writer = ByteWriter(reserving: parts.count + 128)
        writer.write(format)
        writer.write(origin)
        writer.write(position)
        writer.write(save)
        writer.write(UInt64(nextID))
        writer.writePrefixed(parts)
        writer.write(crc32c(writer.bytes))
        return writer.take()
    }
}

extension IndexHead {
    /// - Returns: nil for the head of another format, whose further bytes may mean anything.
    package init?(_ bytes: [UInt8], format: UInt64) throws {
        let head = try bytes.withUnsafeBytes { bytes throws -> IndexHead? in
            var reader = ByteReader(bytes)
            guard try reader.readUInt64("format") == format else { return nil }
            let head = IndexHead(
                format: format, origin: try reader.readString("origin"), position: try reader.readUInt64("position"),
                save: try reader.readUInt32("save"), nextID: Int64(clamping: try reader.readUInt64("next blob")),
                parts: try reader.readPrefixedArray("tables"))
            let end = reader.offset
            guard try reader.readUInt32("checksum") == crc32c(.init(rebasing: bytes[..<end])) else {
                throw MalformedBytes("the checksum of the head is wrong", at: end)
            }
            return head
        }
        guard let head else { return nil }
        self = head
    }
}
