import Testing

@testable import TestGateway

@Suite("The error message for apps")
struct AppLanguageTests {
    @Test("is in the language of the app, and else in English")
    func refusals() async throws {
        try await withServer { client in
            let alice = TestBrowser(client, "alice")
            try await alice.setUp()
            let app = try await alice.application()
            for (language, gone, empty) in [
                ("de-DE,en;q=0.5", "Diesen Beitrag gibt es nicht.", "Der Text fehlt; erlaubt sind"),
                ("cy", "There is no such post.", "The text is missing: write"),
            ] {
                let headers = ["Accept-Language": language]
                let reply = try await app.ask("POST", "/api/v1/statuses/7/favourite", headers: headers)
                #expect(reply.status == 404 && reply.body == #"{"error":"\#(gone)","code":"not-found"}"# + "\n")
                let refusal = try await app.ask("POST", "/api/v1/statuses", "{}", headers: headers)
                #expect(refusal.status == 422 && refusal.body.contains(#"{"error":"\#(empty)"#), "\(refusal)")
            }
        }
    }
}
