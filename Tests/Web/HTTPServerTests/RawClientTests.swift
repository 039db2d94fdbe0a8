import HTTPMessages
import Testing

@testable import HTTPServer
@testable import TestGateway

@Suite("The tests' HTTP client")
struct RawClientTests {
    @Test("keeps a character whose bytes arrive in two reads", arguments: ["", "a", "ab", "abc"])
    func splitCharacters(start: String) async throws {
        // One read takes at most 64 KiB, so some of these texts are cut within a character.
        let text = start + String(repeating: "🎵", count: 50_000)
        try await withListener { _, _ in
            .text(text)
        } _: { client in
            let isIntact = try await client.get("/").body == text
            #expect(isIntact)
        }
    }
}
