import Microblog
import Synchronization
import Testing

@testable import Gateways
@testable import TestGateway

@Suite("An upgraded server beside servers before the previous release")
struct UpgradePauseTests {
    @Test("refuses the microblog with the reason, but is ready and serves tuples")
    func pause() async throws {
        let level = Mutex(Feature.previousRelease.level - 1)
        try await withServer(configured: {
            ($0.microblog.featureLevel, $0.microblog.viewPatience) = ({ level.withLock { $0 } }, .milliseconds(100))
        }) { client in
            let paths = ["/", "/api/v1/instance", "/api/v1/timelines/public"]
            for path in paths {
                let reply = try await client.get(path)
                #expect(reply.status == 503 && reply.body.contains("is being upgraded"), "\(path)")
            }
            let refused = try await client.form("/posts", [("user", "ann"), ("message", "hello")])
            #expect(refused.status == 503 && refused.page.text.contains("Reload this page to send your form again."))
            for path in ["/readyz", "/writez", "/health", "/metrics", "/cluster", "/v1/spaces"] {
                #expect(try await client.get(path).status == 200, "\(path)")
            }
            level.withLock { $0 += 1 }
            for path in paths { #expect(try await client.get(path).status < 400, "\(path)") }
            #expect(try await client.get("/").page.posts.isEmpty)
        }
    }
}
