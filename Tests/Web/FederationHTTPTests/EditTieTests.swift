import Testing

@Suite("Remote edits with the same time")
struct EditTieTests {
    private func version(_ text: String, second: Int = 1) -> String {
        Exchange.note(1, Exchange.toAda + #""content":"\#(text)","updated":"2026-01-01T00:00:0\#(second)Z""#)
    }

    @Test("the origin decides, so a late or repeated copy changes nothing")
    func origin() async throws {
        try await Exchange.use { both in
            let id = try await both.create(1, #""content":"first""#)
            for (sent, served) in [("a", "a"), ("c", "c"), ("b", "c"), ("a", "c"), ("a", "a")] {
                both.serve("/notes/1", version(served))
                try await both.send("Update", version(sent))
                try await both.expect("statuses/\(id)", ["message": served])
            }
        }
    }

    @Test("if the origin does not serve the post, the last copy wins, unless it was replaced before")
    func arrival() async throws {
        try await Exchange.use { both in
            let id = try await both.create(1, #""content":"first""#)
            for (sent, shown) in [("a", "a"), ("b", "b"), ("c", "c"), ("a", "c"), ("b", "c")] {
                try await both.send("Update", version(sent))
                try await both.expect("statuses/\(id)", ["message": shown])
            }
        }
    }

    @Test("an edit that restores the text wins over the earlier edit that it overtakes")
    func restoredText() async throws {
        try await Exchange.use { both in
            let id = try await both.create(1, #""content":"first""#)
            try await both.send("Update", version("first", second: 2))
            try await both.send("Update", version("mistake"))
            try await both.expect("statuses/\(id)", ["message": "first"])
        }
    }
}
