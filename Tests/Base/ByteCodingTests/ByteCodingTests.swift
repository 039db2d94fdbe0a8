import ByteCoding
import Testing

@Suite("Reading and writing bytes")
struct ByteCodingTests {
    private func read<Value>(_ bytes: [UInt8], _ body: (inout ByteReader) throws -> Value) throws -> Value {
        try bytes.withUnsafeBytes {
            var reader = ByteReader($0)
            return try body(&reader)
        }
    }

    @Test("integers are little-endian or LEB128, and a string follows its length")
    func format() {
        var writer = ByteWriter()
        writer.write(UInt32(0x0102_0304))
        writer.writeVarint(300)
        writer.write("é")
        writer.write(true)
        #expect(writer.bytes == [4, 3, 2, 1, 0xAC, 2, 2, 0xC3, 0xA9, 1])
    }

    @Test("a varint reads back as it was written", arguments: [0, 127, 128, 16_383, 16_384, 1 << 63, .max] as [UInt64])
    func varint(number: UInt64) throws {
        var writer = ByteWriter()
        writer.writeVarint(number)
        #expect(try read(writer.bytes) { try $0.readVarint() } == number)
        #expect(throws: MalformedBytes.self) { try read(Array(writer.bytes.dropLast())) { try $0.readVarint() } }
    }

    @Test("malformed input is an error, never a trap")
    func malformed() {
        let continued = [UInt8](repeating: 0xFF, count: 9)
        #expect(throws: MalformedBytes.self, "65 bits") { try read(continued + [2]) { try $0.readVarint() } }
        #expect(throws: MalformedBytes.self) { try read(continued + [1]) { try $0.readPrefixedArray() } }
        #expect(throws: MalformedBytes.self) { try read([3, 0, 0]) { try $0.readCount(of: "items") } }
        #expect(throws: MalformedBytes.self) { try read([1, 2, 3]) { try $0.readUInt32() } }
        #expect(throws: MalformedBytes.self) { try read([2]) { try $0.readBool() } }
        #expect(throws: MalformedBytes.self) { try read([0]) { try $0.requireEnd() } }
    }

    @Test("CRC-32C agrees with the examples of RFC 3720, also when computed in two parts")
    func checksum() {
        let ascending = Array(0..<32 as Range<UInt8>)
        #expect(crc32c([UInt8](repeating: 0, count: 32)) == 0x8A91_36AA)
        #expect(crc32c([UInt8](repeating: 0xFF, count: 32)) == 0x62A8_AB43)
        #expect(crc32c(ascending) == 0x46DD_794E)
        #expect(crc32c(Array(ascending[13...]), continuing: crc32c(Array(ascending[..<13]))) == 0x46DD_794E)
    }
}
