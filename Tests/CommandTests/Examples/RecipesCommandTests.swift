import Foundation
import Testing

/// The program `recipes`, in memory and with real servers, one of which is killed.
@Suite(.serialized) struct RecipesCommandTests {
    private static let names = [
        "work-queue", "lock", "leader-election", "barrier", "publish-subscribe", "dining-philosophers", "rate-limiter",
        "arithmetic-server",
    ]
    /// The end of each recipe's output.
    private static let endings = [
        "waiting: 0, done: 6", "writes: false", "steps down", "passes", "news 5", "forks on the table: 5",
        "call 9 after",
        "is beyond 64 bits",
    ]

    private func run(
        _ arguments: [String], in directory: TemporaryDirectory, environment: [String: String] = [:]
    ) async throws -> Program.Result {
        try await Program.run(arguments, of: "recipes", in: directory, environment: environment)
    }

    private func plays(
        _ recipe: Int, in directory: TemporaryDirectory, environment: [String: String] = [:]
    ) async throws {
        let result = try await run([Self.names[recipe]], in: directory, environment: environment)
        #expect(result.code == 0, "\(result.errors)")
        #expect(result.output.contains(Self.endings[recipe]), "\(Self.names[recipe]): \(result.output)")
    }

    /// All at once: most of their time they wait.
    private func playAll(in directory: TemporaryDirectory, environment: [String: String] = [:]) async throws {
        try await withThrowingTaskGroup(of: Void.self) { group in
            for recipe in Self.names.indices {
                group.addTask { try await plays(recipe, in: directory, environment: environment) }
            }
            try await group.waitForAll()
        }
    }

    @Test("plays every recipe in its memory")
    func memory() async throws { try await playAll(in: TemporaryDirectory()) }

    @Test("plays every recipe on three servers, one of which is dead")
    func cluster() async throws {
        try await withCluster(servers: 3) { cluster in
            cluster.kill("a")
            let file = cluster.directory.path + "/plan/client.json"
            try await playAll(in: cluster.directory, environment: ["STARLING_CLIENT_FILE": file])
        }
    }

    @Test("lists its recipes, and reports an unknown recipe or an unusable client file")
    func usage() async throws {
        let directory = try TemporaryDirectory()
        let help = try await run(["--help"], in: directory)
        #expect(help.code == 0)
        for name in Self.names { #expect(help.output.contains(name)) }
        let unknown = try await run(["juggling"], in: directory)
        #expect(unknown.code != 0 && unknown.errors.contains("juggling"))
        let missing = try await run(["lock", "--client-file", "nowhere.json"], in: directory)
        #expect(missing.code != 0 && missing.errors.contains("nowhere.json: cannot be read"))
        let file = try directory.write("{}", to: "bad.json")
        let damaged = try await run(["lock", "--client-file", file], in: directory)
        #expect(damaged.code != 0 && damaged.errors.contains("bad.json"))
    }
}
