import Foundation
import Testing
import Waiting

/// Demos lead commands without flags to themselves, but never away from another cluster.
@Suite(.serialized) struct DemoContextTests {
    private let directory: TemporaryDirectory
    private var saved: String { "\(directory.path)/config/starling/context.json" }

    init() throws { directory = try TemporaryDirectory() }

    private func demo(_ name: String) async throws -> RunningProgram {
        let program = try RunningProgram(
            [
                "demo", "--servers", "1", "--data", "\(directory.path)/\(name)", "--no-load", "--port-base",
                String(Ports.base(for: 1)),
            ], in: directory)
        try await program.waitUntil(says: "What to try")
        return program
    }

    private func end(_ demo: RunningProgram) async throws {
        demo.send(SIGINT)
        #expect(try await demo.end() == 0, "\(demo.said)")
    }

    /// The client file that commands without flags read.
    private func clientFile() async throws -> String? {
        struct Shown: Decodable {
            struct Setting: Decodable {
                var setting: String
                var value: String?
            }
            var settings: [Setting]
        }
        let shown = try await Program.run(["config", "show", "--json"], in: directory).json(Shown.self)
        return shown.settings.first { $0.setting == "client-file" }?.value
    }

    @Test("Another cluster stays saved, and the demo says how to reach it") func anotherClusterStaysSaved() async throws
    {
        let text = #"{"servers":["127.0.0.1:1"],"client-file":"/real/client.json","saved-by":"somebody"}"#
        _ = try directory.write(text, to: "config/starling/context.json")
        let demo = try await demo("demo")
        let environment = ["STARLING_CLIENT_FILE": "\(directory.path)/demo/plan/client.json"]
        #expect(demo.said.contains("export STARLING_CLIENT_FILE=\(directory.path)/demo/plan/client.json"))
        let post = try await Program.run(["post", "--user", "me", "hello"], in: directory, environment: environment)
        #expect(post.code == 0, "\(post.errors)")
        try await end(demo)
        #expect(try String(contentsOfFile: saved, encoding: .utf8) == text)
    }

    @Test("With two demos, commands find the first, then the second, then none") func twoDemos() async throws {
        // The context that a demo of an earlier version left behind.
        let left = #"{"servers":["127.0.0.1:1"],"client-file":"/gone/client.json","saved-by":"starling demo"}"#
        _ = try directory.write(left, to: "config/starling/context.json")
        let first = try await demo("first")
        let second = try await demo("second")
        #expect(!first.said.contains("another cluster"))
        #expect(second.said.contains("export STARLING_CLIENT_FILE=\(directory.path)/second/plan/client.json"))
        #expect(try await clientFile() == "\(directory.path)/first/plan/client.json")
        // Killed, it cannot take itself away.
        first.kill()
        try await eventually("commands reach the second demo") {
            try await clientFile() == "\(directory.path)/second/plan/client.json"
        }
        try await end(second)
        #expect(!FileManager.default.fileExists(atPath: saved))
    }
}
