import HTTPServer
import Synchronization
import Testing
import TupleSpace

@testable import TestGateway

@Suite("Pages, feeds and apps show the right time after a wrong clock")
struct ClockTests {
    @Test("of posts, people and devices")
    func times() async throws {
        // 2026-03-04, 12:00 UTC.
        let time = Mutex<UInt64>(1_772_625_600_000)
        let clock = ClusterClock { time.withLock { $0 } }
        try await withServer(store: InMemoryTupleStore(clock: clock)) { client in
            let alice = TestBrowser(client, "alice")
            time.withLock { $0 += 400 * 86_400_000 }
            try await alice.setUp()
            time.withLock { $0 -= 400 * 86_400_000 }
            let app = try await alice.application()
            let post = try await app.ask("POST", "/api/v1/statuses", #"{"status":"Tea"}"#)
            #expect(post.body.contains(#""created_at":"2026-03-04T12:00:00.000Z""#), "\(post.body)")
            let id = try #require(post.body.firstMatch(of: #/"id":"(\d+)"/#)?.1)
            #expect(UInt64(id).map { TupleID($0).milliseconds > 1_800_000_000_000 } == true, "its id is ahead")
            for path in ["/latest", "/@alice.atom", "/account/devices"] {
                let page = try await alice.get(path).body
                #expect(page.contains("2026-03-04T12:00:00Z"), "\(path): \(page)")
            }
            #expect(try await alice.get("/@alice.rss").body.contains("Wed, 04 Mar 2026 12:00:00 GMT"))
            try await eventually("it is found by its day") {
                try await app.ask("GET", "/api/v2/search?type=statuses&q=Tea+during:2026-03-04").body.contains(id)
            }
        }
    }
}
