import HTTPServer
import Testing

@Suite("Ranges of a file")
struct ByteRangeTests {
    @Test("are cut to the file, and ignored if they are malformed")
    func ranges() {
        let table: [(ByteRange, [String?])] = [
            (.part(0..<1), ["bytes=0-0"]), (.part(0..<10), ["bytes=-99"]),
            (.part(7..<10), ["bytes=7-", "bytes=-3", "bytes=7-9223372036854775807"]),
            (.unsatisfiable, ["bytes=10-", "bytes=-0"]),
            (.whole, [nil, "bytes=-", "bytes=5-4", "bytes=0-1,3-4", "bytes=a-", "lines=0-1", "bytes=--1"]),
        ]
        for (range, headers) in table {
            for header in headers { #expect(ByteRange(header, length: 10) == range, "\(header ?? "")") }
        }
    }
}
