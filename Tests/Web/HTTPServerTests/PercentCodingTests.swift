import Testing

@testable import TestGateway
@testable import WebBasics

@Suite("Percent-encoding")
struct PercentCodingTests {
    @Test(
        "a % that encodes nothing stands for itself",
        arguments: [
            ("100%", "100%"), ("%", "%"), ("%4", "%4"), ("%zz%41", "%zzA"), ("%%41", "%A"),
            ("50% of %C3%A9", "50% of é"),
        ])
    func lone(text: String, decoded: String) {
        #expect(PercentCoding.decode(text[...]) == decoded)
    }

    @Test("bytes that are not UTF-8 are refused")
    func notUTF8() {
        #expect(PercentCoding.decode("%ff") == nil && PercentCoding.pairs("q=%C3") == nil)
    }

    @Test("a search for 100% can be typed into the URL unencoded")
    func search() async throws {
        try await withServer { client in
            try await eventually("one can search") {
                try await client.get("/search?q=100%").body.contains("Search for “100%”")
            }
        }
    }
}
