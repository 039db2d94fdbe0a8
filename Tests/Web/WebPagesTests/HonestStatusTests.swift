import Gateways
import HTTPServer
import Microblog
import Testing
import TupleSpace

@testable import TestGateway

@Suite("Pages that promise only what the cluster can keep")
struct HonestStatusTests {
    @Test(
        "Only a cluster that can lose a server says so",
        arguments: [
            ([true], false), ([true, true], false), ([true, true, false], false), ([true, true, true], true),
        ])
    func servers(reachable: [Bool], canLoseOne: Bool) async throws {
        var cluster = FakeCluster(leader: "a", reachable: reachable + [false, false])
        cluster.count = reachable.count
        try await withServer(cluster: cluster) { client in
            let alice = TestBrowser(client, "alice")
            try await alice.setUp()
            let backups = try await alice.get("/admin/backups").body
            #expect(backups.contains("loses nothing") == canLoseOne)
            #expect(backups.contains("There is one server.") == (reachable.count == 1))
            let servers = try await alice.get("/cluster").body
            #expect(servers.contains("can fail, and everything keeps working") == canLoseOne)
            for path in ["/", "/about"] {
                #expect(try await client.get(path).body.contains("no single machine") == (reachable.count == 3))
            }
            #expect(try await client.get("/about").body.contains("continue on another one") == (reachable.count == 3))
        }
    }

    @Test("A restored site says on its first page for admins that federation is paused, until an admin resumes it")
    func paused() async throws {
        let (peer, store) = (try await TestPeer.start(), InMemoryTupleStore())
        try await FederatedSite.use(peer, store: store) { site in
            #expect(try await !site.ada.get("/admin").body.contains("Federation is paused"))
            try await eventually("the setting names the cluster") {
                try await Microblog(store: store).federationAdmin.overview().setting?.cluster != nil
            }
            // A restore keeps the setting, and changes the id of the cluster.
            let former = Value.map([
                .init(key: "address", value: .string("https://blog.example")),
                .init(key: "cluster", value: .string("00000000000000f0")), .init(key: "state", value: .string("on")),
            ])
            let (server, any) = (
                store.acting(as: .user(BlogSpaces.server)), Template([.literal(.string("federation")), .any])
            )
            let id = try #require(
                try await server.readAll(any, from: BlogSpaces.settings, page: Page(limit: 1)).tuples.first?.id)
            _ = try await server.replace(id, in: BlogSpaces.settings, with: Tuple([.string("federation"), former]))
            try await eventually("the page says so") {
                let page = try await site.ada.get("/admin").body
                return page.contains("Federation is paused") && page.contains("starling admin federation on")
            }
            try await site.administer("on")
            try await eventually("it is resumed") { try await !site.ada.get("/admin").body.contains("paused") }
        }
    }
}
