import ByteCoding
import Testing

@testable import Blobs

@Suite("Names and messages of blobs")
struct BlobFormatTests {
    @Test("A blob's id is its hash, converts to text and bytes, and sorts like its text")
    func names() throws {
        let empty = BlobID(of: [])
        let text = "e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855"
        #expect(empty.description == text && BlobID(text) == empty && BlobID(bytes: empty.bytes) == empty)
        #expect(BlobID(text.uppercased()) == nil && BlobID(String(text.dropLast())) == nil && BlobID(bytes: [1]) == nil)
        let ids = (0..<50).map { BlobID(of: [$0]) }
        #expect(ids.sorted().map(\.description) == ids.map(\.description).sorted())
        #expect(ids.allSatisfy { $0.bytes.first == $0.folder })
        // Async functions can damage values with a larger alignment (Swift 6.3).
        #expect(MemoryLayout<BlobID>.alignment == 8)
    }

    @Test("Messages are read as they were written, and nothing else is read")
    func messages() throws {
        let id = BlobID(of: [1])
        let contents: [BlobMessage.Content] = [
            .offer(number: 7), .stored(number: 8), .want(offset: 5, count: 1 << 17),
            .piece(offset: 0, total: 3, [1, 2, 3]),
            .piece(offset: 0, total: 3, [1]), .piece(offset: 1 << 17, total: (1 << 17) + 1, [9]),
            .piece(offset: 0, total: 0, []), .absent, .mismatch, .lacks(9), .room(7),
        ]
        for content in contents {
            let bytes = encoded(BlobMessage(id, content))
            #expect(try decoded(bytes) == BlobMessage(id, content))
            #expect(throws: MalformedBytes.self) { try decoded(Array(bytes.dropLast())) }
            #expect(throws: MalformedBytes.self) { try decoded(bytes + [0]) }
        }
        let refused: [BlobMessage.Content] = [
            .want(offset: 0, count: 0), .want(offset: 0, count: (1 << 17) + 1), .want(offset: 1 << 40, count: 1),
            .piece(offset: 0, total: 5, []), .piece(offset: 4, total: 5, [1, 2]), .piece(offset: 5, total: 5, []),
            .piece(offset: 0, total: .max, [1]),
        ]
        for content in refused {
            #expect(throws: MalformedBytes.self) { try decoded(encoded(BlobMessage(id, content))) }
        }
        #expect(throws: MalformedBytes.self) { try decoded([99] + id.bytes) }
    }

    private func encoded(_ message: BlobMessage) -> [UInt8] {
        var writer = ByteWriter()
        message.encode(into: &writer)
        return writer.take()
    }

    private func decoded(_ bytes: [UInt8]) throws -> BlobMessage {
        try bytes.withUnsafeBytes { try BlobMessage(decoding: $0) }
    }
}
