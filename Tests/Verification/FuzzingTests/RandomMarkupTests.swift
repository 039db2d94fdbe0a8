import ByteCoding
import Testing

@Suite("Random markup and random spans")
struct RandomMarkupTests {
    @Test("become only our own, balanced elements", arguments: ["html", "markdown", "spans"])
    func balanced(_ name: String) throws {
        let target = try #require(FuzzTarget.richText.first { $0.name == name })
        let words = name == "html" ? FuzzTarget.htmlParts : FuzzTarget.markdownParts
        var random = SplitMix(seed: 59)
        for round in 0..<1_000 {
            var input: [UInt8] = []
            for _ in 0..<round % 100 {
                let byte = UInt8(truncatingIfNeeded: random.next())
                if name == "spans" { input.append(byte) } else { input += words[Int(byte) % words.count].utf8 }
            }
            do {
                _ = try input.withUnsafeBytes { try target.check($0) { $0 } }
            } catch {
                throw Finding("round \(round): \(error): \(String(decoding: input, as: UTF8.self))")
            }
        }
    }
}
