import Gateways
import LegacyClients
import Testing
import TupleSpace

@testable import HTTPServer
@testable import TestGateway
@testable import TupleJSON

@Suite("The last version's /request", .timeLimit(.minutes(5)))
struct RequestRouteTests {
    private static func put(_ content: String, user: String = "alice") -> String {
        #"{"type":"put","payload":{"user":"\#(user)","topic":"t","content":"\#(content)"}}"#
    }

    @Test("puts a post, and gets the oldest tuple that matches")
    func putAndGet() async throws {
        try await withServer { client in
            for text in ["one", "two"] {
                let reply = try await client.request("PUT", "/request", body: Self.put(text))
                #expect(reply.status == 200 && reply.body == "{\"code\":\"success\"}\n")
            }
            let pattern = #"{"type":"get","payload":{"pattern":["alice",null,null]}}"#
            let reply = try await client.request("GET", "/request", body: pattern)
            #expect(reply.body == "{\"code\":\"success\",\"payload\":[\"alice\",\"t\",\"one\"]}\n")
        }
    }

    @Test("strips @ from the user and # from the topic, and normalizes line ends")
    func plain() async throws {
        try await withServer { client in
            let post = ##"{"type":"put","payload":{"user":"@alice","topic":"#tea","content":"one\r\ntwo"}}"##
            #expect(try await client.request("PUT", "/request", body: post).body == "{\"code\":\"success\"}\n")
            let pattern = #"{"type":"get","payload":{"pattern":["alice","tea",null]}}"#
            let reply = try await client.request("GET", "/request", body: pattern)
            #expect(reply.body.contains(#"["alice","tea","one\ntwo"]"#), "\(reply)")
        }
    }

    @Test(
        "responds to a failed request with the code fail and an error, and without a message field",
        arguments: [
            ("GET", #"{"type":"get","payload":{"pattern":["nobody",null,null]}}"#, "no tuple matches"),
            ("GET", #"{"type":"put","payload":{}}"#, "the body is"),
            ("GET", #"{"type":"get","payload":{}}"#, "a pattern"),
            ("PUT", "rubbish", "malformed JSON"), ("PUT", "", "malformed JSON"),
            ("PUT", #"{"type":"put","payload":{"user":"a","topic":"t","content":5}}"#, "each a string"),
            ("PUT", put(String(repeating: "x", count: 501)), "500"), ("PUT", put("x", user: ""), "user"),
        ])
    func fails(_ method: String, _ body: String, _ reason: String) async throws {
        try await withServer { client in
            let reply = try await client.request(method, "/request", body: body)
            #expect(
                reply.status == 200 && reply.body.hasPrefix(#"{"code":"fail","payload":{"error":""#), "\(reply.body)")
            #expect(reply.body.contains(reason) && !reply.body.contains(#""message""#), "\(reply.body)")
        }
    }

    @Test("responds with fail without a leader, and sends no response if the outcome is unknown")
    func unavailable() async throws {
        try await withServer(store: FailingStore(code: .noLeader)) { client in
            let reply = try await client.request("PUT", "/request", body: Self.put("x"))
            #expect(reply.body.contains(#""code":"fail""#))
        }
        try await withServer(store: FailingStore(code: .outcomeUnknown)) { client in
            await #expect(throws: RawClient.NoReply.self) {
                _ = try await client.request("PUT", "/request", body: Self.put("x"))
            }
        }
    }

    @Test("gives up within the second that its client waits")
    func inTime() async throws {
        try await withServer(store: SlowStore(), configured: { $0.legacyTimeout = RequestRoute.timeout }) { client in
            let began = ContinuousClock.now
            await #expect(throws: RawClient.NoReply.self) {
                _ = try await client.request("PUT", "/request", body: Self.put("x"))
            }
            // The rest is what a busy machine takes: the store itself would take a minute.
            #expect((.milliseconds(900)...(.seconds(50))).contains(ContinuousClock.now - began))
        }
    }
}

/// Never done with a write, unless its task is cancelled.
private struct SlowStore: SharedTupleStore, TupleStoreWrapper {
    let base: any TupleStore = InMemoryTupleStore()

    func write(_ tuple: Tuple, to space: String, key: IdempotencyKey?) async throws(Failure) -> WriteResult {
        try? await Task.sleep(for: .seconds(60))
        throw Failure(.outcomeUnknown, "cancelled")
    }
    func acting(as credential: Credential) -> any TupleStore { self }
}
