import Gateways
import HTTPServer
import Microblog
import MicroblogHTTP
import Testing
import TupleSpace

@testable import TestGateway
@testable import WebPages

@Suite("A PDF in a post")
struct PDFTests {
    private let pdf = "%PDF-1.7\nThe minutes\n%%EOF\n"

    private func post(_ content: String, named name: String, by author: TestBrowser, text: String = "Our meeting")
        async throws -> RawClient.Reply
    {
        let head = "--xyz\r\nContent-Disposition: form-data; name="
        let fields = [("token", try await author.token()), ("message", text)]
        var body = fields.map { "\(head)\"\($0)\"\r\n\r\n\($1)\r\n" }.joined()
        body += "\(head)\"picture2\"; filename=\"\(name)\"\r\n\r\n\(content)\r\n"
        let headers = ["Cookie": author.cookie, "Content-Type": "multipart/form-data; boundary=xyz"]
        return try await author.client.request("POST", "/posts", headers: headers, body: body + "--xyz--\r\n")
    }

    @Test("is shown by name and size, and downloaded unchanged")
    func download() async throws {
        try await withServer { client in
            let alice = TestBrowser(client, "alice")
            try await alice.setUp()
            #expect(try await post(pdf, named: "<März>", by: alice).status == 303)
            let page = try await alice.get("/users/alice").body
            #expect(page.contains("<bdi>&lt;März&gt;.pdf</bdi>") && page.contains("1 kB"))
            let id = try #require(page.firstMatch(of: #/href="/files/(\d+)"/#)?.1)
            let file = try await client.get("/files/\(id)")
            #expect(file.body == pdf)
            #expect(file.headers["content-type"] == "application/pdf")
            #expect(file.headers["cache-control"] == "private, no-store")
            #expect(file.headers["content-security-policy"] == "default-src 'none'; sandbox")
            #expect(
                file.headers["content-disposition"]
                    == #"attachment; filename="<M_rz>.pdf"; filename*=UTF-8''%3CM%C3%A4rz%3E.pdf"#)
            for path in ["/media/\(id)", "/media/\(id)/small"] { #expect(try await client.get(path).status == 404) }
            #expect(try await client.get("/files/7").status == 303)
        }
    }

    @Test(
        "is found by each word of its name",
        arguments: ["Minutes März 2026.pdf", "minutes_März-2026.v2.PDF", "MinutesMärz2026.pdf"])
    func search(name: String) async throws {
        try await Club.use { club in
            try await club.alice.post("Our meeting has no file")
            #expect(try await post(pdf, named: name, by: club.alice.browser).status == 303)
            _ = try await club.bob.browser.wait(for: "/files/", at: "/search?q=meeting")
            for query in ["minutes", "marz+minutes", "2026", "has:file"] {
                #expect(try await club.bob.browser.page("/search?q=\(query)").posts.count == 1, "\(query)")
            }
        }
    }

    @Test("is listed among its group's files, for the members alone")
    func filesOfGroup() async throws {
        try await Club.use { club in
            let group = try await club.alice.found("Choir", with: "bob")
            let posts = [("Old", "!choir April"), ("Flyer", "For everybody"), ("New", "!choir May")]
            for (name, text) in posts {
                #expect(try await post(pdf, named: name, by: club.alice.browser, text: text).status == 303)
            }
            try await club.alice.post("!choir No file")
            let tab = try #require(try await club.bob.browser.page(group).links.first { $0.text == "Files" })
            let files = try await club.bob.browser.page(tab.address).links.filter { $0.address.hasPrefix("/files/") }
            #expect(files.map(\.text) == ["New.pdf 1 kB", "Old.pdf 1 kB"])
            #expect(try await club.carol.browser.get(tab.address).status == 404)
        }
    }

    @Test("a wrong or too large file gets the limit at its field, and the text stays")
    func refusals() async throws {
        try await withServer { client in
            let alice = TestBrowser(client, "alice")
            try await alice.setUp()
            for content in ["Only words", pdf + String(repeating: "x", count: PDFFiles.byteLimit)] {
                let reply = try await post(content, named: "minutes.pdf", by: alice)
                #expect(reply.status == 422 && reply.body.contains("Our meeting</textarea>"))
                #expect(reply.body.contains(#/id="refusal2">[^<]*PDF[^<]*16 MB/#))
            }
        }
    }

    @Test("is recognized by its content")
    func recognition() {
        for start in ["", "\u{FEFF}", "\r\n ", "A printer's header\n"] {
            #expect(PDFFiles.isPDF(beginning: Array((start + pdf).utf8)))
        }
        for start in ["PK\u{3}\u{4}", "GIF89a"] { #expect(!PDFFiles.isPDF(beginning: Array((start + pdf).utf8))) }
    }

    @Test(
        "has a harmless name, and a line that is found again in an app's text",
        arguments: [
            ("../../a.PDF", "a.pdf"), ("C:\\b\\a.pdf", "a.pdf"), ("a\r\n\"b\"\0", "a \"b\".pdf"),
            ("a\u{202E}fdp.exe", "afdp.exe.pdf"), ("..", "document.pdf"), ("📎 @bob (1 kB)", "📎 @bob (1 kB).pdf"),
            (String(repeating: "ä", count: 5_000), String(repeating: "ä", count: 100) + ".pdf"),
        ])
    func names(sent: String, shown: String) throws {
        var file = AttachedPicture(id: TupleID(7), description: "", width: 0, height: 0)
        file.label = FileLabel(name: sent, byteCount: 3 << 20)
        #expect(file.label?.name == shown)
        var details = PostDetails()
        details.attachments = [file]
        let link = try #require(FileLink.all(in: details, origin: "https://a.example").first)
        let line = "Before \(link.text) behind"
        let found = try #require(FileLink.first(in: line[...]))
        #expect(found.file == file.id && line[found.range] == link.text)
    }
}
