import Federation
import Foundation
import Repository
import Testing
import TupleJSON
import TupleSpace

@testable import TestGateway

/// The table of boosts in docs/reference/audience-rules.md, cell by cell.
@Suite("Who sees a boost")
struct WhoSeesBoostsTests {
    private static func table() throws -> [(path: String, cells: [String])] {
        let page = try String(contentsOf: Repository.url("docs/reference/audience-rules.md"), encoding: .utf8)
        let sections = page.components(separatedBy: "\n## ").filter { $0.hasPrefix("Boosts\n") }
        let lines = sections.flatMap { $0.components(separatedBy: "\n") }.filter { $0.hasPrefix("| `") }
        return lines.map { line in
            let cells = line.split(separator: "|").map { $0.trimmingCharacters(in: .whitespaces) }
            return (path: line.components(separatedBy: "`")[1], cells: Array(cells.dropFirst()))
        }
    }

    /// Lets a local user follow a remote actor.
    /// - Returns: the id of the actor's account.
    private func follow(_ name: String, asBob app: Application, _ peer: TestPeer, _ site: FederatedSite) async throws
        -> String
    {
        let found = try await site.ask("GET", "/api/v2/search?type=accounts&resolve=true&q=%40\(name)%40b.example")
        let account = try #require(found["accounts"]?.elements.first?["id"]?.string)
        #expect(try await app.ask("POST", "/api/v1/accounts/\(account)/follow").status == 200)
        let request: JSON = [
            "type": "Follow", "actor": "https://blog.example/users/bob", "object": .string(TestPeer.id(of: name)),
        ]
        #expect(try await peer.send("Accept", request, by: name, to: site.client).status == 202)
        return account
    }

    @Test("each reader sees a boost only where the visibility table says so", arguments: [true, false])
    func visibility(isPublic: Bool) async throws {
        let table = try Self.table()
        try #require(!table.isEmpty)
        let peer = try await TestPeer.start()
        try await FederatedSite.use(peer) { site in
            let (bob, carol) = (TestBrowser(site.client, "bob"), TestBrowser(site.client, "carol"))
            for browser in [bob, carol] { try await browser.signUp(invitedBy: site.ada) }
            let (bobsApp, carolsApp) = (try await bob.application(), try await carol.application())
            let readers: [(browser: TestBrowser, app: Application?)] = [
                (TestBrowser(site.client, ""), nil), (carol, carolsApp), (bob, bobsApp), (site.ada, site.app),
            ]
            let account = try await follow("beatrix", asBob: bobsApp, peer, site)
            let (post, booster) = (try await site.post("hello"), TestPeer.id(of: "beatrix"))
            let audience = isPublic ? "https://www.w3.org/ns/activitystreams#Public" : "\(booster)/followers"
            let boost: JSON = [
                "id": .string("\(booster)/boosts/1"), "type": "Announce", "actor": .string(booster),
                "object": .string("https://blog.example/posts/\(post)"), "to": [.string(audience)],
            ]
            #expect(try await peer.send(boost, by: booster, to: site.client).status == 202)

            for row in table {
                let path = row.path.replacing("ACCOUNT", with: account).replacing("ID", with: post)
                #expect(row.cells.count == readers.count)
                for (column, (reader, cell)) in zip(readers, row.cells).enumerated() {
                    let text: String
                    if path.hasPrefix("/api"), let app = reader.app {
                        text = try await app.ask("GET", path).body
                    } else {
                        text = try await reader.browser.get(path).body
                    }
                    let sign = row.path.hasSuffix("/ID") ? #""reblogs_count":1"# : "beatrix"
                    let isShown = text.lowercased().contains(sign)
                    let isWanted = cell == "both" || (cell == "public" && isPublic)
                    #expect(isShown == isWanted, "\(row.path), column \(column + 1)")
                }
            }
        }
    }
}
