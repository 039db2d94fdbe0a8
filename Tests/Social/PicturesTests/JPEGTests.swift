import Testing

@testable import Pictures

@Suite("The compressed data of a JPEG")
struct JPEGTests {
    @Test("A webcam's JPEG without Huffman tables is read with the default tables")
    func usualCodes() throws {
        let whole = try Sample.photo.bytes
        var file = whole
        while let start = file.firstRange(of: [0xff, 0xc4])?.lowerBound {
            file.removeSubrange(start..<(start + 2 + Int(file[start + 2]) << 8 + Int(file[start + 3])))
        }
        #expect(file.count < whole.count - 400)
        #expect(try PictureFile(file).width == PictureFile(whole).width)
        #expect(throws: PictureError.damaged) { try PictureFile(file.dropLast(10) + [0xff, 0xd9]) }
    }

    @Test("Huffman codes of every length are read, up to the next marker")
    func words() throws {
        // The words are 0, 10, 110 and so on.
        let code = try #require(JPEGBits.Code([Int](repeating: 1, count: 16), Array(1...16)))
        let symbols = (0..<300).map { $0 * 7 % 16 + 1 }
        // The number 5 follows each word.
        var bits = symbols.flatMap { [UInt8](repeating: 1, count: $0 - 1) + [0, 1, 0, 1] }
        while bits.count % 8 > 0 { bits.append(1) }
        let bytes = stride(from: 0, to: bits.count, by: 8).flatMap { place -> [UInt8] in
            let byte = bits[place..<(place + 8)].reduce(0) { $0 << 1 | $1 }
            return byte == 0xff ? [byte, 0] : [byte]
        }
        var reader = JPEGBits(bytes + [0xff, 0xd9, 0, 0], from: 0)
        for symbol in symbols {
            #expect(try reader.symbol(code) == symbol)
            #expect(try reader.number(bits: 3) == 5)
        }
        #expect(throws: PictureError.damaged) { try reader.symbol(code) }
    }
}
