import Foundation
import Testing
import TupleSpace

@testable import HTTPServer
@testable import TestGateway
@testable import TupleAPI

@Suite("The description of the HTTP API")
struct OpenAPITests {
    @Test("names every route under /v1, and no other")
    func routes() async throws {
        try await withServer { client in
            let reply = try await client.get("/openapi.json")
            #expect(reply.status == 200 && reply.headers["content-type"] == "application/json")
            let document = try #require(
                try JSONSerialization.jsonObject(with: Data(reply.body.utf8)) as? [String: Any])
            #expect(document["openapi"] as? String == "3.1.0")
            let paths = try #require(document["paths"] as? [String: [String: Any]])
            for (path, operations) in paths {
                // The request has an unknown parameter, so that no stream begins.
                let named = path.replacing("{space}", with: "s").replacing("{queue}", with: "q")
                let address = named.replacing("{id}", with: "1") + "?unknown"
                // Each described route exists, and accepts no other method.
                for method in ["GET", "POST", "PUT", "DELETE", "PATCH"] {
                    let reply = try await client.request(method, address)
                    let isPresent = operations[method.lowercased()] != nil
                    #expect((reply.status != 405) == isPresent, "\(method) \(path): \(reply.status)")
                }
            }
            let described = Set(paths.keys.map { $0.replacing("{", with: ":").replacing("}", with: "") })
            let routes = TupleRoutes(
                store: InMemoryTupleStore(), cluster: FakeCluster(), openRequests: OpenRequests(),
                positions: LatestPosition(), heartbeat: .seconds(1)
            ).routes
            #expect(described == Set(routes.all.map(\.pattern)))
        }
    }

    @Test("is understood by programs that make clients: no schema refers to itself, and none is one of several types")
    func generators() throws {
        let document = try #require(
            try JSONSerialization.jsonObject(with: Data(Resource.bytes("openapi.json"))) as? [String: Any])
        let components = try #require(document["components"] as? [String: Any])
        let schemas = try #require(components["schemas"] as? [String: Any])
        #expect(SeenSchemas(schemas).problems(of: document).isEmpty)
        // It finds what it looks for.
        let list = ["items": ["$ref": "#/components/schemas/List"]]
        #expect(SeenSchemas(["List": list]).problems(of: list) == ["List refers to itself"])
        let either = ["anyOf": [["type": "string"], ["type": "object"]]]
        #expect(SeenSchemas([:]).problems(of: either) == ["anyOf has 2 types"])
        #expect(SeenSchemas([:]).problems(of: ["if": true, "then": either]).isEmpty)
    }
}
