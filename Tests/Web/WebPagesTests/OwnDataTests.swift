@testable import WebPages
import HTTPServer
import MicroblogHTTP
import Localization
import Microblog
import Testing
import TupleSpace

@testable import TestGateway

/// Export and import on the settings page.
@Suite("Own data on the page")
struct OwnDataTests {
    /// As a browser sends it.
    private func send(
        _ file: String, named name: String = "starling-alice.json", as person: TestBrowser, fields: String = "",
        language: String = "en"
    ) async throws -> RawClient.Reply {
        let token = try await person.token()
        let body =
            "--b\r\nContent-Disposition: form-data; name=\"token\"\r\n\r\n\(token)\r\n\(fields)--b\r\nContent-Disposition: form-data; name=\"file\"; filename=\"\(name)\"\r\n\r\n\(file)\r\n--b--\r\n"
        return try await person.client.request(
            "POST", "/account/data",
            headers: [
                "Cookie": person.cookie, "Content-Type": "multipart/form-data; boundary=b", "Accept-Language": language,
            ], body: body)
    }

    @Test("offers all failures of an import as a file, only to their owner, until they are cleared")
    func failures() async throws {
        try await withServer { client in
            let (alice, bob) = (TestBrowser(client, "alice"), TestBrowser(client, "bob"))
            try await alice.setUp()
            try await bob.signUp(invitedBy: alice)
            let result = try await send((1...25).map { "p\($0)\n" }.joined(), named: "following.csv", as: alice)
            #expect(result.body.contains(#"href="/account/import""#))
            #expect(try await alice.get("/account/import").body.contains("Not imported (25)"))
            #expect(
                try await alice.get("/account/import/failures").body.contains("p25,People who have no account here"))
            #expect(try await !bob.get("/account/import/failures").body.contains("p25"))
            #expect(try await alice.send("/account/import/clear", [("token", try await alice.token())]).status == 303)
            #expect(try await !alice.get("/account/import/failures").body.contains("p25"))
        }
    }

    @Test("is exported to a file, and importing that file twice adds each post once")
    func once() async throws {
        try await withServer { client in
            let alice = TestBrowser(client, "alice")
            try await alice.setUp()
            let token = try await alice.token()
            _ = try await alice.send(
                "/posts", [("topic", "tea"), ("message", "Earl \"Grey\""), ("key", "0123456789"), ("token", token)])
            let data = try await alice.get("/account/data")
            #expect(data.headers["content-disposition"]?.contains("starling-alice.json") == true)
            #expect(data.body.contains(#""topic":"tea","message":"Earl \"Grey\"""#))
            let archive = try await alice.get("/account/data?pictures=true")
            #expect(archive.headers["content-type"] == "application/zip")
            #expect(archive.body.contains("PK\u{3}\u{4}") && archive.body.contains("starling.json"))
            #expect(archive.headers["content-disposition"]?.contains("starling-alice.zip") == true)
            let bob = TestBrowser(client, "bob")
            try await bob.signUp(invitedBy: alice)
            let first = try await send(data.body, as: bob)
            #expect(
                first.status == 200 && first.body.contains("1 new post was imported.") && first.body.contains("</html>")
            )
            #expect(try await send(data.body, as: bob).body.contains("0 new posts were imported. 1 was already here."))
            // As people and other programs write it.
            #expect(
                try await send("\u{FEFF}" + #"{"posts":[{"message":"one\r\ntwo"}]}"#, as: bob).body.contains(
                    "1 new post was imported."))
            #expect(
                try await send(#"{"posts":[{"message":"one\ntwo"}]}"#, as: bob).body.contains(
                    "0 new posts were imported."))
            #expect(try await send(#"{"posts":[]}"#, as: bob).body.contains("0 new posts were imported."))
        }
    }

    @Test("skipped items are listed with the reason, and an unreadable file gets advice on what to choose")
    func leftOut() async throws {
        try await withServer { client in
            let alice = TestBrowser(client, "alice")
            try await alice.setUp()
            let names = try await send(#"{"following":["<b>","nobody_here"]}"#, as: alice).body
            #expect(names.contains("2 × People who have no account here"), "\(names)")
            #expect(names.contains("(&lt;b&gt;, nobody_here)"), "\(names)")
            let list = try await send("bob@social.example\n", named: "following_accounts.csv", as: alice)
            #expect(list.status == 422 && list.body.contains("Accounts on other instances"), "\(list.body)")
            for (file, words) in [
                ("PK\u{3}", "it is an archive"), ("{}", "neither posts"), ("nonsense", "outbox.json"),
            ] {
                let reply = try await send(file, as: alice)
                #expect(reply.status == 422 && reply.body.contains("That file cannot be read"), "\(file)")
                #expect(reply.body.contains(words), "\(file)")
            }
        }
    }

    @Test("why a file, or something in it, is not imported is said in the reader's language")
    func translated() async throws {
        try await withServer { client in
            let alice = TestBrowser(client, "alice")
            try await alice.setUp()
            for (name, file, words) in [
                ("a.zip", "PK", "Diese Datei lässt sich nicht lesen: Sie ist ein gepacktes Archiv"),
                ("a.json", #"{"posts":[{}]}"#, "nicht lesen: Beitrag 1 hat keinen Text (message)."),
                ("a.json", #"{"topics":[tea]}"#, "nicht lesen: Eintrag 1 in topics: fehlerhaftes JSON in Zeile 1"),
                (
                    "follows.csv", "b@social.example",
                    "importieren. Konten auf anderen Instanzen, deren Beiträge hier nicht"
                ),
                ("a.json", #"{"following":["nobody_here"]}"#, "1 × Personen, die hier kein Konto haben"),
            ] {
                let page = try await send(file, named: name, as: alice, language: "de").body
                #expect(page.contains(words), "\(page)")
            }
        }
        let stopped = ImportState(
            .failure(Failure(.noLeader, "nobody leads")), SkippedItems(), Languages.best(for: "de"))
        #expect(stopped.problem == "Zu wenige Server antworten.")
    }

    @Test("a browser without a file is told to choose one, and one that is signed out to sign in")
    func nothing() async throws {
        try await withServer { client in
            let alice = TestBrowser(client, "alice")
            try await alice.setUp()
            let reply = try await alice.send("/account/data", [("token", try await alice.token())])
            #expect(reply.status == 422 && reply.body.contains("Choose a file first."))
            let stranger = try await client.request(
                "POST", "/account/data", headers: ["Content-Type": "multipart/form-data; boundary=b"], body: "--b--")
            #expect(stranger.status == 303)
        }
    }

    @Test("a file is read while it comes in, wherever its pieces end")
    func pieces() throws {
        let file = "\r\n--\r\n--boundar\r\nthe end\r"
        let before =
            "--boundary\r\nContent-Disposition: form-data; name=\"token\"\r\n\r\nx\r\n--boundary\r\nContent-Disposition: form-data; name=\"file\"; filename=\"a\"\r\n\r\n"
        let behind = "\r\n--boundary--\r\n"
        let form = Array((before + file + behind).utf8)
        for length in 1...form.count {
            var parts = FileForm(boundary: "boundary")
            var content: [UInt8] = []
            for start in stride(from: 0, to: form.count, by: length) {
                content += parts.add(form[start..<min(start + length, form.count)])
            }
            #expect(content == Array(file.utf8) && parts.rest == Array((before + behind).utf8), "\(length)")
        }
    }
}
