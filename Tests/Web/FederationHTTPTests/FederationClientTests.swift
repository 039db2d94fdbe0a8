import Federation
import HTTPServer
import Microblog
import OutgoingHTTP
import TestReceiver
import Testing
import TupleJSON
import TupleSpace

@testable import FederationHTTP
@testable import TestGateway

@Suite("Documents that this server fetches")
struct FederationClientTests {
    private static let site = SiteAddress("https://blog.example")

    /// Fetches a document from an instance that responds like this.
    private func fetch(
        _ answer: @escaping TestPeer.Answer
    ) async throws -> (result: FetchResult, peer: TestPeer) {
        let peer = try await TestPeer.start(answer)
        let microblog = Microblog(store: InMemoryTupleStore())
        let http = OutgoingHTTP(reach: .publicHosts(and: peer.hosts(["b.example", "c.example"])))
        let client = FederationClient(microblog: microblog, http: http)
        return (await client.get(Fetch(.document, "https://b.example/1"), at: try #require(Self.site)), peer)
    }

    private static let note = JSON.object([.init("id", "https://b.example/1")])

    @Test("are found under their last address")
    func redirects() async throws {
        let (result, peer) = try await fetch { request, host in
            host == "b.example" ? .init(302, headers: [("Location", "https://c.example/2")]) : TestPeer.json(Self.note)
        }
        guard case .found(let document, let url) = result else {
            Issue.record("\(result)")
            return
        }
        #expect(document["id"]?.string == "https://b.example/1" && url == "https://c.example/2")
        #expect(peer.requests.allSatisfy { $0.header("User-Agent")?.contains("+https://blog.example") == true })
        #expect(peer.requests.first?.header("Accept")?.hasPrefix("application/activity+json") == true)
    }

    @Test(
        "must have their media type, a limited size and no compression",
        arguments: [
            Receiver.Reply(200, headers: [("Content-Type", "text/html")], body: note.bytes),
            Receiver.Reply(200, headers: [("Content-Type", "application/json")], body: note.bytes),
            Receiver.Reply(
                200, headers: [("Content-Type", "application/activity+json"), ("Content-Encoding", "gzip")],
                body: note.bytes),
            Receiver.Reply(
                200, headers: [("Content-Type", "application/activity+json")],
                body: JSON.array([.string(String(repeating: "x", count: 300_000))]).bytes),
            Receiver.Reply(200, headers: [("Content-Type", "application/activity+json")], body: Array("[]".utf8)),
            Receiver.Reply(302, headers: [("Location", "https://127.0.0.1/")]),
            Receiver.Reply(302, headers: [("Location", "http://b.example/1")]),
            Receiver.Reply(403),
        ])
    func refused(reply: Receiver.Reply) async throws {
        let (result, peer) = try await fetch { _, _ in reply }
        guard case .missing = result else {
            Issue.record("\(result)")
            return
        }
        #expect(peer.requests.count == 1)
    }

    @Test("may have any media type if they are WebFinger files, which static hosts serve")
    func staticWebFinger() async throws {
        let types = ["application/octet-stream", "text/plain; charset=utf-8", "text/html", ""]
        let peer = try await TestPeer.start { request, _ in
            let number = request.target.last?.wholeNumberValue ?? 0
            return TestPeer.json(["subject": "acct:bea@b.example"], type: types[number])
        }
        let http = OutgoingHTTP(reach: .publicHosts(and: peer.hosts(["b.example"])))
        let client = FederationClient(microblog: Microblog(store: InMemoryTupleStore()), http: http)
        let site = try #require(Self.site)
        for (number, type) in types.enumerated() {
            let url = "https://b.example/.well-known/webfinger?resource=acct:bea@b.example&type=\(number)"
            guard case .found(let document, _) = await client.get(Fetch(.webFinger, url), at: site) else {
                Issue.record("a file of the type '\(type)' was refused")
                continue
            }
            #expect(document["subject"]?.string == "acct:bea@b.example")
        }
    }

    @Test("may be gone for ever, or only for now")
    func absence() async throws {
        guard case .gone = try await fetch({ _, _ in .init(410) }).result else {
            Issue.record("410 means gone")
            return
        }
        for status in [429, 500, 503] {
            guard case .silence = try await fetch({ _, _ in .init(status) }).result else {
                Issue.record("\(status) does not mean that the document is missing")
                return
            }
        }
    }

    @Test("are fetched once if many want them at the same moment")
    func sharing() async throws {
        let peer = try await TestPeer.start { _, _ in TestPeer.json(Self.note) }
        let http = OutgoingHTTP(reach: .publicHosts(and: peer.hosts(["b.example"])))
        let client = FederationClient(microblog: Microblog(store: InMemoryTupleStore()), http: http)
        let site = try #require(Self.site)
        await withTaskGroup(of: Void.self) { group in
            for _ in 0..<100 {
                group.addTask { _ = await client.get(Fetch(.document, "https://b.example/1"), at: site) }
            }
        }
        #expect(peer.requests.count <= 4)
    }
}
