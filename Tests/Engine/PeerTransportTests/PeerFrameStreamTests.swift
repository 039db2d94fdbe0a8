import Testing

@testable import PeerTransport

@Suite("A stream of frames")
struct PeerFrameStreamTests {
    private func framed(_ frame: [UInt8]) -> [UInt8] {
        withUnsafeBytes(of: UInt32(frame.count).littleEndian, Array.init) + frame
    }

    @Test("yields the same frames however the bytes are split, and skips heartbeats")
    func cuts() throws {
        let frames: [[UInt8]] = [[1], [2, 3, 4], [UInt8](repeating: 5, count: 300), [6, 7]]
        let bytes = framed([]) + frames.flatMap(framed) + framed([]) + framed([]) + framed([8])
        for size in 1...bytes.count {
            var stream = PeerFrameStream(limit: 300)
            var found: [[UInt8]] = []
            for start in stride(from: 0, to: bytes.count, by: size) {
                stream.append(Array(bytes[start..<min(start + size, bytes.count)]))
                while let frame = try stream.next() { found.append(Array(frame)) }
            }
            #expect(found == frames + [[8]], "in parts of \(size)")
        }
    }

    @Test("does not copy a large frame again for each part that arrives", .timeLimit(.minutes(5)))
    func manyParts() throws {
        let size = 64 << 20
        var stream = PeerFrameStream(limit: size)
        stream.append(withUnsafeBytes(of: UInt32(size).littleEndian, Array.init))
        let part = [UInt8](repeating: 7, count: 4_096)
        for number in 1...(size / 4_096) {
            stream.append(part)
            #expect(try (stream.next()?.count == size) == (number == size / 4_096))
        }
    }

    @Test("fails on a frame that is too long as soon as its length arrives")
    func tooLarge() throws {
        var stream = PeerFrameStream(limit: 300)
        stream.append(framed([1]) + [45, 1, 0, 0])
        #expect(try stream.next() == [1])
        #expect(throws: PeerFrameStream.TooLarge(length: 301)) { try stream.next() }
    }
}
