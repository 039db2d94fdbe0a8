import Foundation
import FoundationNetworking
import TestPlan
import Testing

/// A third party's generator asks a real server everything that the description of its HTTP API allows, and much that it forbids.
@Suite struct DescribedAPITests {
    @Test(
        "Valid requests are accepted and answered as described, invalid ones are refused, and none fails", .thorough)
    func bounds() async throws {
        let tool = try PythonEnvironment.program("schemathesis", of: "api")
        try await withCluster(servers: 1) { cluster in
            let address = "http://\(cluster.httpAddress("a"))"
            let (data, _) = try await URLSession.shared.data(from: try #require(URL(string: "\(address)/openapi.json")))
            // All that can be said in a schema, from both sides; then what is beyond one too, which may be refused.
            let admin = try await cluster.run(["admin", "token", "create", "--user", "root", "--role", "admin"])
            let token = admin.output.trimmingCharacters(in: .whitespacesAndNewlines)
            let session = try await Self.openSession(address)
            let lenient = [
                "--checks",
                "not_a_server_error,status_code_conformance,content_type_conformance,response_schema_conformance",
            ]
            let (described, verbs) = (53, 21)
            let ofPolicies = ["--include-path-regex", "/policy$", "--header", "Authorization: Bearer \(token)"]
            let runs: [(Bool, [String], Int)] = [
                (true, ["--exclude-path-regex", "^/v1/queues/"], described - verbs),
                // No schema can say which times of a schedule are valid, or which arguments need a session.
                (true, lenient + ["--include-path-regex", "^/v1/queues/"], verbs),
                (false, lenient + ["--exclude-path-regex", "/policy$"], described - 6),
                // Last: then nobody else may do much.
                (true, ofPolicies + ["--mode", "positive"], 6), (false, lenient + ofPolicies, 6),
            ]
            for (isPlain, flags, count) in runs {
                let phases = isPlain ? "examples,coverage,fuzzing" : "fuzzing"
                var document = try #require(
                    try JSONSerialization.jsonObject(with: data) as? [String: Any],
                    "a description that is no JSON object")
                try Self.narrow(&document, isPlain: isPlain, session: session)
                let path = "\(cluster.directory.path)/api.json"
                try JSONSerialization.data(withJSONObject: document).write(to: URL(fileURLWithPath: path))
                try Self.configuration.write(
                    toFile: "\(cluster.directory.path)/schemathesis.toml", atomically: true, encoding: .utf8)
                let result = try await Program.run(
                    at: tool,
                    [
                        "run", path, "--url", address, "--phases", phases, "--max-examples", "10",
                        "--generation-deterministic", "--no-color",
                    ] + flags, in: cluster.directory, within: 900)
                let said = result.output + result.errors
                #expect(result.code == 0, "\(said.suffix(6_000))")
                #expect(said.contains("Tested: \(count)"), "it is to try every route: \(said.suffix(1_000))")
            }
            // The server has borne it, and counts.
            _ = try await cluster.run(["admin", "policy", "remove", "--default"])
            let counted = try await cluster.run(["tuple", "count", "afterwards", "[null]"])
            #expect(counted.output == "0\n")
        }
    }

    /// A session that was not opened is gone: as good an answer as that something is not there.
    private static let configuration = """
        [checks.positive_data_acceptance]
        expected-statuses = ["2xx", "401", "403", "404", "409", "410", "5xx"]

        """

    /// One that is there for all requests that name one.
    private static func openSession(_ address: String) async throws -> String {
        struct Opened: Decodable { var session: String }
        var request = URLRequest(url: try #require(URL(string: "\(address)/v1/sessions")))
        request.httpMethod = "POST"
        request.setValue("application/json", forHTTPHeaderField: "Content-Type")
        request.httpBody = Data(#"{"timeout":3600}"#.utf8)
        return try JSONDecoder().decode(Opened.self, from: try await URLSession.shared.data(for: request).0).session
    }

    /// Without what would make requests wait for ever.
    /// - Parameters:
    ///   - isPlain: and without what no schema can describe: regular expressions, formals that are bound before they are used, how many bytes
    ///     all of a policy may have, and which headers go together (a session's id and the request's number, and no key beside them).
    ///   - session: in which requests are, if in any.
    private static func narrow(_ document: inout [String: Any], isPlain: Bool, session: String) throws {
        var components = try #require(document["components"] as? [String: Any])
        var schemas = try #require(components["schemas"] as? [String: [String: Any]])
        for name in ["Find", "Take", "Statement", "JobTake"] {
            var properties = try #require(schemas[name]?["properties"] as? [String: Any])
            properties["timeout"] = nil
            schemas[name]?["properties"] = properties
        }
        if isPlain {
            // The `then` branch always applies. It only hides the schema from client generators.
            for (name, schema) in schemas { schemas[name] = schema["then"] as? [String: Any] ?? schema }
            let fields = try #require(schemas["TemplateField"]?["anyOf"] as? [[String: Any]])
            schemas["TemplateField"]?["anyOf"] = fields.filter { field in
                (field["properties"] as? [String: Any])?["regex"] == nil
            }
            for (name, item) in [("TupleExpression", "Value"), ("TemplateExpression", "TemplateField")] {
                schemas[name]?["items"] = ["$ref": "#/components/schemas/\(item)"]
            }
            for name in ["Rule", "CallerRule"] {
                var forms = try #require(schemas[name]?["oneOf"] as? [[String: Any]])
                let clause =
                    ["type": "array", "maxItems": 3, "items": ["$ref": "#/components/schemas/Simple"]] as [String: Any]
                forms[1] = ["type": "array", "maxItems": 2, "items": clause]
                schemas[name]?["oneOf"] = forms
            }
            let conditions = try #require(schemas["CallerCondition"]?["oneOf"] as? [[String: Any]])
            schemas["Simple"] = ["oneOf": Array(conditions.dropLast())]
            // A guard holds a tuple only for a request in a session.
            var alternative = try #require(schemas["Alternative"]?["properties"] as? [String: Any])
            var guarded = try #require(alternative["guard"] as? [String: Any])
            var kinds = try #require(guarded["properties"] as? [String: Any])
            try #require(kinds.removeValue(forKey: "hold") != nil)
            guarded["properties"] = kinds
            alternative["guard"] = guarded
            schemas["Alternative"]?["properties"] = alternative
            // A replacement names an earlier read.
            var steps = try #require(schemas["Step"]?["properties"] as? [String: Any])
            try #require(steps.removeValue(forKey: "replace") != nil)
            schemas["Step"]?["properties"] = steps
        }
        components["schemas"] = schemas
        document["components"] = components
        var paths = try #require(document["paths"] as? [String: [String: [String: Any]]])
        // A stream has no end, for which the generator would wait. `TupleAPITests/EventTests` reads some.
        try #require(paths.removeValue(forKey: "/v1/spaces/{space}/events") != nil)
        let narrower: [String: [String: Any]] = [
            "Starling-Session": ["enum": [session]],
            // Keep this number low: a high one would acknowledge all later requests.
            "Starling-Acknowledged": ["type": "integer", "minimum": 0, "maximum": 9],
        ]
        let shared = try #require(components["parameters"] as? [String: [String: Any]])
        for (path, operations) in paths {
            for (method, operation) in operations {
                let parameters = operation["parameters"] as? [[String: Any]]
                paths[path]?[method]?["parameters"] = parameters?.compactMap { given -> [String: Any]? in
                    let reference = given["$ref"] as? String ?? ""
                    let parameter = shared[String(reference.dropFirst("#/components/parameters/".count))] ?? given
                    guard parameter["in"] as? String == "header" else { return parameter }
                    if isPlain, parameter["required"] as? Bool != true { return nil }
                    let schema = (parameter["name"] as? String).flatMap { narrower[$0] }
                    return schema.map { parameter.merging(["schema": $0]) { $1 } } ?? parameter
                }
            }
        }
        document["paths"] = paths
    }
}
