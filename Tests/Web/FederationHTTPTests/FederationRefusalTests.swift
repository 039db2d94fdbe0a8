import Federation
import FederationHTTP
import Foundation
import Gateways
import Microblog
import TestReceiver
import Testing
import TupleJSON
import TupleSpace

@testable import TestGateway

@Suite("The list of refused activities")
struct FederationRefusalTests {
    private func records(_ store: InMemoryTupleStore) async throws -> [RefusalRecord] {
        let server = store.acting(as: .user(BlogSpaces.server))
        let page = Page(limit: Limits.pageTuples)
        return try await server.readAll(RefusalRecord.template(), from: FederationSpaces.hosts, page: page).tuples
            .compactMap { RefusalRecord($0.tuple.fields) }
    }

    @Test("names the instance and the reason, also if the other one refuses")
    func reasons() async throws {
        let store = InMemoryTupleStore()
        let peer = try await TestPeer.start { request, host in
            request.method == "POST" && host == "c.example" ? .init(403) : nil
        }
        try await FederatedSite.use(
            peer, hosts: ["b.example", "c.example"], store: store,
            configured: { $0.federationTimes.refusals = .milliseconds(20) }
        ) { site in
            let old = UInt64(Date().timeIntervalSince1970) - 7_200
            for _ in 1...3 {
                let ada = JSON.string("https://blog.example/users/ada")
                #expect(try await peer.send("Follow", ada, to: site.client, date: old).status == 401)
            }
            // The `Accept` is refused.
            try await peer.follow("ada", at: "c.example", site.client)
            try await eventually("both are counted") {
                let found = try await records(store).map { "\($0.host) \($0.reason) \($0.count)" }.sorted()
                return found == ["b.example signature 3", "c.example rejected 1"]
            }
        }
    }

    @Test("stays short if forged requests name thousands of instances")
    func flood() async throws {
        let store = InMemoryTupleStore()
        try await FederatedSite.use(
            TestPeer.start(), store: store, configured: { $0.federationTimes.refusals = .milliseconds(20) }
        ) { site in
            for number in 1...2_000 {
                let signature = #"keyId="https://h\#(number).example/x#main-key",headers="date",signature="eA==""#
                let headers = ["Host": "blog.example", "Signature": signature]
                let reply = try await site.client.json("/inbox", "{}", headers: headers)
                try #require([401, 429].contains(reply.status), "\(reply)")
            }
            try await eventually("all are counted") { try await records(store).reduce(0) { $0 + $1.count } == 2_000 }
            let found = try await records(store)
            #expect(found.count < 400 && found.contains { $0.host.isEmpty }, "\(found.count) records")
        }
    }
}
