import Foundation
import Gateways
import HTTPServer
import Microblog
import TestPlan
import TestReceiver
import Testing
import TupleJSON

@testable import FederationHTTP
@testable import TestGateway

@Suite("Members do not wait for other instances")
struct SlowInstanceTests {
    private static let picture = Array(smallGIF().utf8)

    private static func attachments(_ names: [String]) -> String {
        let files = names.map { #"{"url":"https://b.example/\#($0)","width":1,"height":1}"# }
        return #""attachment":[\#(files.joined(separator: ","))]"#
    }

    /// The addresses of a new post's files.
    private func paths(of names: [String], _ both: Exchange, number: Int = 1) async throws -> [String] {
        let id = try await both.create(number, Self.attachments(names))
        let post = try await both.site.ask("GET", "/api/v1/statuses/\(id)")
        return names.indices.map { post.path(at: "media_attachments.\($0).url") }
    }

    private func use(_ peer: TestPeer, _ body: (Exchange) async throws -> Void) async throws {
        try await FederatedSite.use(
            peer,
            configured: {
                $0.limitsRequests = false
                $0.federationTimes.waits = RemoteWaits()
            }
        ) { try await body(Exchange(peer: peer, site: $0)) }
    }

    @Test("the first pictures of a followed account's post or boost are fetched without a reader")
    func prefetching() async throws {
        let peer = try await TestPeer.start { request, _ in
            request.target.hasSuffix(".png") ? .init(200, body: Self.picture) : nil
        }
        func fetched() -> [String] { peer.requests.map(\.target).filter { $0.hasSuffix(".png") }.sorted() }
        try await use(peer) { both in
            try await both.send(
                "Create", Exchange.note(9, Exchange.toAda + Self.attachments(["x.png"]), by: "ben"), by: "ben")
            let found = try await both.site.ask("GET", "/api/v2/search?resolve=true&q=@bea@b.example")
            let bea = found.value(at: "accounts.0.id")
            _ = try await both.site.ask("POST", "/api/v1/accounts/\(bea)/follow")
            try await both.send("Accept", try await both.arrival("Follow", [:]).text)
            let paths = try await paths(of: (1...5).map { "\($0).png" }, both)
            try await eventually("the pictures are fetched") { fetched().count >= 5 }
            #expect(try await both.site.client.get(paths[0]).status == 200)
            #expect(fetched() == ["/1.png", "/2.png", "/3.png", "/4.png", "/bea.png"])
            try await both.send("Announce", "https://b.example/notes/9", #","to":"as:Public""#)
            try await eventually("the boosted picture is fetched") { fetched().contains("/x.png") }
        }
    }

    @Test("fetching ahead pauses for the rest of the hour when its bytes are used up")
    func budget() {
        var budget = PicturePrefetcher.Budget()
        let start = ContinuousClock.now
        var answers = [budget.hasRoom(at: start)]
        budget.spend(PicturePrefetcher.Budget.bytesPerHour)
        answers += [3_599, 3_600].map { budget.hasRoom(at: start + .seconds($0)) }
        #expect(answers == [true, false, true])
    }

    @Test("a client that polls gets 202 until the file has arrived or failed")
    func polling() async throws {
        let peer = try await TestPeer.start { request, _ in
            request.target == "/a.png" ? .init(200, body: Self.picture) : nil
        }
        try await use(peer) { both in
            for (path, last) in zip(try await paths(of: ["a.png", "missing.png"], both), [200, 404]) {
                func poll() async throws -> RawClient.Reply {
                    try await both.site.client.get(path + "?as=small", headers: ["Prefer": "respond-async"])
                }
                let first = try await poll()
                #expect(first.status == 202 && first.headers["cache-control"] == "no-store")
                try await eventually("the status is \(last)") { try await poll().status == last }
            }
        }
    }

    @Test("one request yields within a second, if a browser's connections may all be taken", arguments: [4, 5, 6, 100])
    func yielding(requests: Int) {
        var queue = BrowserQueue()
        let start = ContinuousClock.now
        let ids = (0..<requests).map { queue.add(redirects: BrowserQueue.redirectLimit - ($0 == 2 ? 1 : 0), at: start) }
        #expect(!ids.contains { queue.mustYield($0, at: start) })
        let yielding = ids.filter { queue.mustYield($0, at: start + .seconds(1)) }
        #expect(yielding == ([5, 6].contains(requests) ? [ids[2]] : []))
    }

    @Test(
        "pictures that are requested at once all arrive, although the last ones wait longer than a fetch may take",
        .thorough)
    func manyAtOnce() async throws {
        let peer = try await TestPeer.start { request, _ in
            request.target.hasSuffix(".png") ? .init(200, body: Self.picture, after: .seconds(1)) : nil
        }
        try await use(peer) { both in
            var all: [String] = []
            for post in 1...10 { all += try await paths(of: (1...10).map { "\(post)-\($0).png" }, both, number: post) }
            let client = both.site.client
            let requests = all.map { path in Task { try await client.get(path).status } }
            for request in requests { #expect(try await request.value == 200) }
        }
    }

    @Test("a browser's player gets the cached part of a video, and an app all of it")
    func video() async throws {
        let film = Array("....ftyp..\(String(repeating: "0123456789", count: 149_999))".utf8)
        let peer = try await TestPeer.start { request, _ in
            guard case .part(let part) = ByteRange(request.header("Range"), length: film.count) else { return nil }
            let range = "bytes \(part.lowerBound)-\(part.upperBound - 1)/\(film.count)"
            return Receiver.Reply(206, headers: [("Content-Range", range)], body: Array(film[part]))
        }
        try await use(peer) { both in
            let paths = try await paths(of: ["a.mp4", "b.mp4"], both)
            for (path, agent, last) in [(paths[0], "Mozilla/5.0", 1_048_575), (paths[1], "Tusky", 1_499_999)] {
                let reply = try await both.site.client.get(
                    path, headers: ["Range": "bytes=5-", "User-Agent": agent, "Accept-Language": "en"])
                #expect(reply.headers["content-range"] == "bytes 5-\(last)/1500000")
            }
        }
    }

    @Test("a thread, a profile and a direct message are done before the instance has answered")
    func pages() async throws {
        let gate = DispatchGroup()
        gate.enter()
        let peer = try await TestPeer.start { request, _ in
            if ["/notes/1", "/users/bea/outbox", "/users/cy"].contains(request.target) {
                _ = gate.wait(timeout: .now() + 60)
            }
            return nil
        }
        try await use(peer) { both in
            let id = try await both.create(1, #""content":"Hello""#)
            func isComing(_ path: String) async throws -> Bool {
                try await both.site.ada.get(path).body.contains(#"id="coming""#)
            }
            do {
                defer { gate.leave() }
                let context = try await both.site.app.ask("GET", "/api/v1/statuses/\(id)/context", nil)
                #expect(context.headers["mastodon-async-refresh"] != nil)
                #expect(try await isComing("/posts/\(id)"))
                #expect(try await isComing("/@bea%40b.example"))
                _ = try await both.site.post("@cy@b.example psst", #","visibility":"direct""#)
            }
            try await both.arrival("Create", ["to.0": TestPeer.id(of: "cy")])
            try await eventually("the thread is complete") { try await !isComing("/posts/\(id)") }
        }
    }
}
