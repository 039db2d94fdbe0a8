import Blobs
import Gateways
import Microblog
import Testing

@testable import HTTPServer
@testable import TestGateway

@Suite("Who uses how much, on the page")
struct StoragePageTests {
    /// - Parameter room: the free bytes, beside the part of moderators and admins.
    private func withPeople(
        room: UInt64, _ body: (_ alice: TestBrowser, _ bob: TestBrowser, _ app: Application) async throws -> Void
    ) async throws {
        let blobs = BlobsInMemory(capacity: BlogLimits.pictureBytesForStaff + room)
        try await withServer(configured: { $0.microblog.blobs = blobs }) { client in
            let (alice, bob) = (TestBrowser(client, "alice"), TestBrowser(client, "bob"))
            try await alice.setUp()
            try await bob.signUp(invitedBy: alice)
            try await body(alice, bob, try await bob.application())
        }
    }

    private func upload(_ app: Application) async throws -> RawClient.Reply {
        let head = "--xyz\r\nContent-Disposition: form-data; name=\"file\"; filename=\"a.gif\"\r\n\r\n"
        let form = "\(head)\(smallGIF())\r\n--xyz--\r\n"
        return try await app.ask("POST", "/api/v2/media", form, type: "multipart/form-data; boundary=xyz")
    }

    @Test("admins see who uses the most storage, and delete a user's pictures")
    func usage() async throws {
        try await withPeople(room: 5 << 20) { alice, bob, app in
            #expect(try await alice.get("/admin/storage").body.contains("Nobody has any pictures yet."))
            #expect(try await upload(app).status == 200)
            let page = try await alice.get("/admin/storage").body
            #expect(page.contains("4 MB free for pictures") && page.contains("1 (1 MB)"), "\(page)")
            #expect(page.contains("/admin/people/bob") && !page.contains("/admin/people/alice"))
            #expect(try await alice.get("/admin/people/bob").body.contains("1 (1 MB)"))
            let metrics = try await alice.get("/metrics").body
            #expect(metrics.contains("starling_pictures_largest_share_bytes \(smallGIF().utf8.count)\n"))

            let path = "/admin/people/bob/delete-pictures"
            #expect(try await alice.get(path).body.contains("This can’t be undone."))
            #expect(try await bob.send(path, [("token", try await bob.token())]).status == 403)
            let deleted = try await alice.send(path, [("token", try await alice.token())]).body
            #expect(deleted.contains("All pictures by bob have been deleted."), "\(deleted)")
            #expect(try await alice.get("/admin/storage").body.contains("Nobody has any pictures yet."))
            #expect(try await bob.get("/admin/storage").status == 403)
        }
    }

    @Test("a user who runs out of space is told why, and so are admins")
    func full() async throws {
        try await withPeople(room: 0) { alice, _, app in
            let refused = try await upload(app)
            #expect(refused.status == 422 && refused.body.contains("nearly full"), "\(refused)")
            for path in ["/admin", "/admin/storage"] {
                #expect(try await alice.get(path).body.contains("nearly full: people cannot add pictures"), "\(path)")
            }
        }
    }
}
