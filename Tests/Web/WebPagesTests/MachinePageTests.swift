import ClusterStatus
import HTTPServer
import Testing
import WebBasics

@testable import TestGateway

@Suite("Add a machine, and Replace")
struct MachinePageTests {
    private let line = "sudo starling setup --join"

    private func cluster(_ reachable: [Bool], count: Int = 3) -> FakeCluster {
        var cluster = FakeCluster(leader: "a", reachable: reachable)
        (cluster.count, cluster.invitesMachines) = (count, true)
        cluster.change = { status in
            for index in status.members.indices {
                var name = NameReport(name: "club.example", route: .addressRecords, port: 443)
                let addresses = (1...count).compactMap { IPAddress("10.0.0.\($0)") }
                (name.ownAddresses, name.resolved) = ([addresses[index]], addresses)
                status.members[index].report?.name = name
            }
        }
        return cluster
    }

    private func press(_ path: String, as browser: TestBrowser, password: String = TestBrowser.password) async throws
        -> RawClient.Reply
    {
        try await browser.send(path, [("token", try await browser.token()), ("password", password)])
    }

    @Test("Only an admin with the password gets the line, with the record to add")
    func add() async throws {
        try await withServer(cluster: cluster([true, true, true], count: 2)) { client in
            let (alice, bob) = (TestBrowser(client, "alice"), TestBrowser(client, "bob"))
            try await alice.setUp()
            try await bob.signUp(invitedBy: alice)
            #expect(try await alice.get("/cluster").body.contains("The site needs three machines"))
            #expect(try await !bob.get("/cluster").body.contains("/cluster/invite"))
            #expect(try await press("/cluster/invite", as: bob).status == 403)
            #expect(try await !press("/cluster/invite", as: alice, password: "wrong").body.contains(line))
            let reply = try await press("/cluster/invite", as: alice)
            #expect(reply.body.contains("\(line) c@secret") && reply.body.contains("+ club.example. A NEW-ADDRESS"))
            #expect(reply.headers["cache-control"]?.contains("no-store") == true)
            #expect(try await alice.get("/admin/log").body.contains("invited a machine for the server c"))
        }
    }

    @Test("Replacing removes the dead server, and gives the line and the records of its successor")
    func replace() async throws {
        let cluster = cluster([true, true, false])
        try await withServer(cluster: cluster) { client in
            let alice = TestBrowser(client, "alice")
            try await alice.setUp()
            let page = try await alice.get("/cluster").body
            #expect(page.contains(#"href="/cluster/replace/3">Replace c<"#) && !page.contains("needs three machines"))
            #expect(try await press("/cluster/replace/2", as: alice).body.contains("b works again"))
            #expect(try await !press("/cluster/replace/3", as: alice, password: "wrong").body.contains(line))
            #expect(await cluster.actions.asked.isEmpty)
            let body = try await press("/cluster/replace/3", as: alice).body
            #expect(
                body.contains("\(line) c@secret")
                    && body.contains("- club.example. A 10.0.0.3\n+ club.example. A NEW-ADDRESS"))
            #expect(await cluster.actions.asked == [ClusterAction(.remove, 3)])
            await cluster.actions.answer(.refused("no"))
            #expect(try await !press("/cluster/replace/3", as: alice).body.contains(line))
        }
    }

    @Test("Behind a router that nobody has declared, the page says why it promises nothing")
    func router() async throws {
        var cluster = cluster([true, true, true])
        let change = cluster.change
        cluster.change = { status in
            change(&status)
            for index in status.members.indices {
                status.members[index].report?.name?.resolved = IPAddress("203.0.113.7").map { [$0] }
            }
        }
        try await withServer(cluster: cluster) { client in
            let page = try await client.get("/cluster").body
            #expect(page.contains("All 3 servers answer. They cannot tell whether visitors would still find the site"))
        }
    }

    @Test("Servers that do not join by a line offer none")
    func containers() async throws {
        try await withServer { client in
            let alice = TestBrowser(client, "alice")
            try await alice.setUp()
            #expect(try await !alice.get("/cluster").body.contains("/cluster/invite"))
            #expect(try await press("/cluster/replace/3", as: alice).status == 404)
        }
    }
}
