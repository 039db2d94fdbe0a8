import Testing
import TupleSpace

@testable import TestGateway

/// The requests that the client libraries make for queues.
@Suite("For queues, the HTTP API", .timeLimit(.minutes(5)))
struct QueueRequestTests {
    private let store = InMemoryTupleStore(leaseTime: .manual)

    private func count() async throws -> UInt64 {
        try await store.count(Template([.any]), in: "s", consistency: .linearizable).count
    }

    @Test("has verbs with plain JSON, of which a take needs a session")
    func verbs() async throws {
        try await withServer(store: store) { client in
            let session = try await SessionClient(client)
            let added = try await client.json("/v1/queues/q/add", #"{"job":"a","headers":{"t":"1"}}"#)
            #expect(added.status == 200 && added.body.contains(#""status":"added""#), "\(added.body)")
            let outside = try await client.json("/v1/queues/q/take", #"{"worker":"w"}"#)
            #expect(outside.status == 400 && outside.body.contains("Starling-Session"), "\(outside.body)")
            let taken = try await session.post(1, "/v1/queues/q/take", #"{"worker":"w"}"#)
            #expect(taken.body.contains(#""options":{"headers":{"t":"1"}}"#), "\(taken.body)")
            let ticket = try #require(taken.body.firstMatch(of: /"ticket":"[0-9]+"/)).output
            let steps = #""steps":[{"write":{"space":"s","tuple":[1]}}]"#
            for status in ["done", "lost"] {
                let ended = try await client.json("/v1/queues/q/finish", "{\(ticket),\(steps)}")
                #expect(ended.body.contains(#""status":"\#(status)""#), "\(ended.body)")
            }
            #expect(try await count() == 1)
            #expect(try await client.json("/v1/queues/q/counts", "").body.contains(#""running":0"#))
            for (zone, status) in [("europe/berlin", 200), ("Mars", 400)] {
                let schedule = #"{"name":"s","cron":"@daily","job":"a","zone":"\#(zone)"}"#
                #expect(try await client.json("/v1/queues/q/schedule", schedule).status == status)
            }
        }
    }

    @Test(
        "gives a job that ends with steps the empty result, unless a step writes its result",
        arguments: [
            (#""steps":[]"#, ""), (#""steps":[],"result":null"#, ""), (#""steps":[],"result":"r""#, "r"),
            (
                #""steps":[{"write":{"space":"q results","tuple":["ID","own"]}}]"#, "own"
            ),
        ])
    func resultWithSteps(arguments: String, result: String) async throws {
        try await withServer(store: store) { client in
            let added = try await client.json("/v1/queues/q/add", #"{"job":"a","then":["next"]}"#)
            let id = String(try #require(added.body.firstMatch(of: /"id":"([0-9]+)"/)).1)
            let taken = try await SessionClient(client).post(1, "/v1/queues/q/take", #"{"worker":"w"}"#)
            let ticket = try #require(taken.body.firstMatch(of: /"ticket":"[0-9]+"/)).output
            _ = try await client.json("/v1/queues/q/finish", "{\(ticket),\(arguments.replacing("ID", with: id))}")
            let results = try await store.readAll(Template([.any, .any]), from: "q results", page: Page(limit: 10))
            #expect(results.tuples.map(\.tuple) == [Tuple([.string(id), .string(result)])])
            let next = try await client.json("/v1/queues/next/counts", "").body
            #expect(next.contains(#""waiting":1"#) == (result != "own"), "\(next)")
        }
    }

    @Test("holds the tuple that a guard finds, and releases it with a delay")
    func holds() async throws {
        _ = try await store.write(Tuple([.string("job")]), to: "s", key: nil)
        try await withServer(store: store) { client in
            let session = try await SessionClient(client)
            let hold = #"{"alternatives":[{"guard":{"hold":{"space":"s","template":[null]}},"steps":[]}]}"#
            let outside = try await client.json("/v1/statements", hold)
            #expect(outside.status == 400 && outside.body.contains("name yours in Starling-Session"), "\(outside.body)")
            let held = try await session.post(1, "/v1/statements", hold)
            #expect(held.status == 200 && held.body.contains(#""tuple":["job"]"#), "\(held.body)")
            #expect(await store.heldCount == 1)
            let released = try await session.post(2, "release", #"{"sequence":1,"delay":60}"#)
            #expect(released.status == 200, "\(released.body)")
            #expect(try await count() == 0)
            let hidden = try await client.json("/v1/spaces/s/hidden", "{}")
            #expect(hidden.body.contains(#""tuple":["job"]"#) && hidden.body.contains(#""until":"#), "\(hidden.body)")
            await store.pass(milliseconds: 60_000)
            #expect(try await count() == 1)
        }
    }

    @Test("writes tuples with a delay, and adds a number to a bound value")
    func later() async throws {
        try await withServer(store: store) { client in
            let write =
                #"{"alternatives":[{"steps":[{"write":{"space":"s","tuple":[1],"delay":5}},{"write":{"space":"s","tuple":[5],"at":1}}]}]}"#
            #expect(try await client.json("/v1/statements", write).status == 200)
            #expect(try await count() == 1, "1970 is over")
            await store.pass(milliseconds: 5_000)
            #expect(try await count() == 2)
            let add =
                #"{"alternatives":[{"guard":{"take":{"space":"s","template":[{"bind":"n","type":"int"}]}},"steps":[{"write":{"space":"t","tuple":[{"formal":"n","plus":-3}]}}]}]}"#
            for _ in 0..<2 {
                let added = try await client.json("/v1/statements", add)
                #expect(added.status == 200)
            }
            for sum in [-2, 2] as [Int64] {
                let count = try await store.count(Template([.literal(.int(sum))]), in: "t").count
                #expect(count == 1)
            }
        }
    }

    @Test(
        "refuses invalid delays and sums, and names the field",
        arguments: [
            (#""write":{"space":"s","tuple":[1],"delay":-1}"#, "write.delay"),
            (#""write":{"space":"s","tuple":[1],"delay":99999999}"#, "hidden for at most 31622400 seconds"),
            (#""write":{"space":"s","tuple":[1],"delay":1,"at":1}"#, "expected 'delay' or 'at', not both"),
            (#""write":{"space":"s","tuple":[{"plus":1}]}"#, "'plus' needs a 'formal'"),
            (
                #""write":{"space":"s","tuple":[{"formal":"x","plus":1}]}"#,
                "the formal 'x' is not bound by an earlier step"
            ),
        ])
    func refuses(step: String, words: String) async throws {
        try await withServer(store: store) { client in
            let reply = try await client.json("/v1/statements", #"{"alternatives":[{"steps":[{"# + step + "}]}]}")
            #expect(reply.status == 400 && reply.body.contains(words), "\(reply.body)")
            let release = try await SessionClient(client).post(1, "release", #"{"sequence":1,"delay":"x"}"#)
            #expect(release.status == 400 && release.body.contains("'delay' is a number of seconds"))
        }
    }
}
