import Testing
import WebBasics

@Suite("Searching by bytes")
struct ByteSearchTests {
    @Test("gives the standard library's results for all short texts, also with zero bytes")
    func agreesWithStandardLibrary() {
        var texts = [""]
        for _ in 0..<6 { texts = [""] + texts.flatMap { [$0 + "a", $0 + "é", $0 + "\0"] } }
        for text in texts {
            for part in ["a", "aa", "aéa", "\0é"] {
                let pieces = text.split(separator: part, omittingEmptySubsequences: false).map { Array($0.utf8) }
                #expect(text.bytes(separatedBy: part) == pieces)
                #expect(text.containsBytes(of: part) == (pieces.count > 1))
                #expect(text.replacingBytes(of: part, with: "ü") == text.replacing(part, with: "ü"))
            }
        }
    }
}
