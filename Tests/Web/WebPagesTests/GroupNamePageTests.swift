import Testing

@testable import TestGateway

@Suite("The name that addressed a post to a group")
struct GroupNamePageTests {
    @Test("is not shown in a warning, an earlier version, a scheduled post or the notice of a removal")
    func hidden() async throws {
        try await Club.use { club in
            func ask(_ member: Club.Member, _ method: String, _ path: String, _ json: String) async throws -> String {
                let reply = try await member.app.ask(method, "/api/\(path)", json)
                #expect(reply.status == 200, "\(reply)")
                return reply.body
            }
            func expect(_ text: String, at path: String) async throws {
                let page = try await club.bob.page(path)
                #expect(page.contains(text) && !page.contains("!choir"), "\(path)")
            }
            _ = try await club.alice.found("Choir", with: "bob")
            let post = try await club.bob.post("!choir First song")
            let edit = #"{"status":"!choir Second song","spoiler_text":"!choir Loud"}"#
            _ = try await ask(club.bob, "PUT", "v1/statuses/\(post)", edit)
            try await expect("Loud", at: "/@bob/\(post)")
            try await expect("First song", at: "/posts/\(post)/history")
            let later = #"{"status":"!choir Later song","scheduled_at":"2099-01-31T08:00:00Z"}"#
            _ = try await ask(club.bob, "POST", "v1/statuses", later)
            try await expect("Later song", at: "/scheduled")
            _ = try await ask(club.alice, "DELETE", "v1/statuses/\(post)", "{}")
            try await expect("Second song", at: "/notifications")
        }
    }
}
