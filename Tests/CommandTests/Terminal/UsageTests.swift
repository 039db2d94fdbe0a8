import CommandArguments
import Foundation
import Repository
import Testing

@testable import starling

/// Tests the program's help, and its messages about wrong usage.
@Suite struct UsageTests {
    @Test(
        "Wrong usage exits 2 and says what is expected",
        arguments: [
            (["tuple", "write", "blog"], "tuple"),
            (["tuple", "write", "blog", "[1", "--servers", "127.0.0.1:1", "--no-curve"], "A tuple is a JSON array"),
            (["tuple", "write", "blog", "{}"], "a tuple must be an array, not an object"),
            (["tuple", "read", "blog", "[{\"regex\":\"a{\"}]"], "a repetition is {n}"),
            (["tuple", "read", "blog", "[1]", "--timeout", "soon"], "--timeout must be a number of seconds"),
            (["tuple", "read", "blog", "[1]", "--consistency", "sequential"], "--position"),
            (["tuple", "read-all", "blog", "[1]", "--limit", "0"], "--limit must be 1 to 1000"),
            (["tuple", "count", "blog", "[1]"], "no servers are known"),
            (["tuple", "count", "blog", "[1]", "--servers", "here"], "\"here\" is not HOST:PORT"),
            (
                ["tuple", "count", "blog", "[1]", "--servers", "http://here:7460"],
                "remove the text before the host"
            ),
            (["tuple", "count", "blog", "[1]", "--servers", "127.0.0.1:1"], "--client-file"),
            (["tuple", "count", "blog", "[1]", "--request-timeout", "0"], "--request-timeout"),
            (["post", "--user", "a b", "hi", "--servers", "127.0.0.1:1", "--no-curve"], "letters A to Z"),
            (
                ["post", "--user", "a", "--topic", "a b", "hi", "--servers", "127.0.0.1:1", "--no-curve"],
                "a topic has no spaces"
            ),
            (
                ["timeline", "--before", "x", "--servers", "127.0.0.1:1", "--no-curve"],
                "--before must be the id of a tuple"
            ),
            (["cluster", "plan", "--servers", "a=127.0.0.1", "--out", "p"], "expected NAME=HOST:PORT"),
            (
                ["cluster", "plan", "--servers", "a=127.0.0.1:7000,a=127.0.0.1:7100", "--out", "p"],
                "name a appears twice"
            ),
            (["serve"], "name is missing"),
            (
                ["serve", "--transport", "pigeon", "--data", "d", "--name", "a", "--plan", "p"],
                "the transport must be zeromq or http, not \"pigeon\""
            ),
            (["bench", "write", "--sessions", "0"], "--sessions must be 1 to"),
            (["bench", "jump"], "jump"),
            (["bench", "take", "--seconds", "1"], "--requests"),
            (["simulate"], "--seed NUMBER or --seeds COUNT"),
            (["simulate", "--seed", "1", "--seeds", "2"], "--seed NUMBER or --seeds COUNT"),
            (["lab", "nothing"], "recovery-duplicates, replication-storm, single-point-of-failure, divergence"),
            (["lab", "--svg", "all.svg"], "--svg draws one failure"),
            (["demo", "--servers", "9"], "--servers must be 1 to 7"),
            (["demo", "--check", "--servers", "1"], "at least 3"),
            (["completions", "tcsh"], "bash"),
            (["fly"], "fly"),
            (["config", "show", "--config", "nowhere.yaml"], "nowhere.yaml is not there"),
        ])
    func wrongUsage(arguments: [String], part: String) async throws {
        let result = try await Program.run(arguments, in: try TemporaryDirectory())
        #expect(result.code == 2)
        #expect(result.errors.hasPrefix("starling: "), "\(result.errors)")
        #expect(result.errors.contains(part), "\(result.errors)")
        #expect(result.output.isEmpty)
    }

    @Test("Help is printed, and that of every command has a line that can be copied") func help() async throws {
        let result = try await Program.run(["tuple", "write", "--help"], in: try TemporaryDirectory())
        #expect(result.code == 0 && result.errors.isEmpty)
        #expect(result.output.contains("OVERVIEW") && result.output.contains("USAGE: starling"))
        func check(_ command: any ParsableCommand.Type, _ path: String) {
            let configuration = command.configuration
            for command in configuration.subcommands {
                check(command, "\(path) \(command.configuration.commandName ?? "")")
            }
            guard configuration.subcommands.isEmpty else { return }
            #expect(!configuration.abstract.isEmpty && configuration.discussion.contains(path), "\(path)")
        }
        check(StarlingCommand.self, "starling")
    }

    @Test("The version is printed as text and as JSON") func versionIsSaidInWordsAndInJSON() async throws {
        struct Version: Decodable {
            var name: String
            var version: String
            var commit: String?
        }
        let directory = try TemporaryDirectory()
        let words = try await Program.run(["version"], in: directory)
        let json = try await Program.run(["version", "--json"], in: directory)
        let version = try json.json(Version.self)
        #expect(version.name == "starling")
        let commit = version.commit.map { " (\($0.prefix(12)))" } ?? ""
        #expect(words.output == "starling \(version.version)\(commit)\n")
    }

    @Test(
        "Version names the commit that the program was built from",
        .enabled(
            if: FileManager.default.fileExists(atPath: Repository.url(".git/logs/HEAD").path),
            "the sources are not a git clone"))
    func versionNamesTheCommit() async throws {
        let result = try await Program.run(["version"], in: try TemporaryDirectory())
        let commit = result.output.split(separator: "(").last?.prefix { $0.isHexDigit } ?? ""
        let log = try Repository.text(".git/logs/HEAD")
        #expect(commit.count == 12 && log.contains(" \(commit)"), "\(result.output)")
    }

    @Test("Completions are printed for each supported shell", arguments: ["bash", "zsh", "fish"])
    func completions(shell: String) async throws {
        let result = try await Program.run(["completions", shell], in: try TemporaryDirectory())
        #expect(result.code == 0)
        #expect(result.output.contains("starling") && result.output.contains("--complete"))
    }

    @Test("The parser's own flags of release 0.2.0 still work") func formerFlags() async throws {
        let folder = try TemporaryDirectory()
        let script = try await Program.run(["completions", "zsh"], in: folder).output
        #expect(try await Program.run(["--generate-completion-script", "zsh"], in: folder).output == script)
        #expect(try await Program.run(["serve", "--help-hidden"], in: folder).output.contains("--password-rounds"))
        #expect(try await !Program.run(["serve", "--help"], in: folder).output.contains("--password-rounds"))
    }

    @Test("The program completes its own commands, but not the hidden ones") func completing() async throws {
        let result = try await Program.run(["--complete", ""], in: try TemporaryDirectory())
        let words = result.output.split(separator: "\n").map { $0.prefix { $0 != "\t" } }
        #expect(result.code == 0 && words.contains("timeline") && !words.contains("picture"), "\(result.output)")
    }

    @Test("No command has two options with the same name") func namesAreUnique() {
        func check(_ command: any ParsableCommand.Type) {
            let help = StarlingCommand.helpMessage(for: command, columns: 1000)
            let options = help.split(separator: "\nUSAGE: ").last ?? ""
            let names = options.matches(of: /(?m)^  (?:-\w, )?(--[a-z-]+)/).map(\.output.1)
            #expect(names.contains("--help") && Set(names).count == names.count, "\(command)")
            command.configuration.subcommands.forEach(check)
        }
        check(StarlingCommand.self)
    }

    @Test("A seed is simulated the same twice") func aSeedIsSimulatedTheSameTwice() async throws {
        struct Run: Decodable {
            var seeds: Int
            var events: Int
            var traceHash: String
        }
        let directory = try TemporaryDirectory()
        let first = try await Program.run(["simulate", "--seed", "7", "--json"], in: directory)
        let second = try await Program.run(["simulate", "--seed", "7", "--json"], in: directory)
        #expect(first.code == 0, "\(first.errors)")
        let runs = (try first.json(Run.self), try second.json(Run.self))
        #expect(runs.0.traceHash == runs.1.traceHash)
        #expect(runs.0.events == runs.1.events && runs.0.events > 0)
    }

    @Test("The lab plays a script as Notepad saves it, and names the line of a mistake") func script() async throws {
        let directory = try TemporaryDirectory()
        let text = try await Program.run(["lab", "partition", "--script"], in: directory).output
        try text.replacing("\n", with: "\r\n").write(
            toFile: directory.path + "/mine.txt", atomically: false, encoding: .utf16)
        #expect(try await Program.run(["lab", "mine.txt", "--html", "./mine.txt"], in: directory).code == 2)
        let played = try await Program.run(["lab", "mine.txt"], in: directory)
        #expect(played.code == 0 && played.output.contains("An acknowledged write is gone"))
        try "write x\ncrash z".write(toFile: directory.path + "/wrong.txt", atomically: false, encoding: .utf8)
        let wrong = try await Program.run(["lab", "wrong.txt"], in: directory)
        #expect(wrong.code == 2 && wrong.errors.contains("wrong.txt, line 2: expected a server"))
    }

    @Test("The lab lists its failures, and describes one as text, as JSON and as a picture") func lab() async throws {
        struct Story: Decodable {
            struct Step: Decodable { var text: String }
            struct Problem: Decodable { var kind: String }
            var steps: [Step]
            var problems: [Problem]
        }
        struct Outcome: Decodable {
            var name: String
            var earlier: Story
            var starling: Story
        }
        let directory = try TemporaryDirectory()
        let list = try await Program.run(["lab"], in: directory)
        #expect(list.output.split(separator: "\n").count == 4 && list.output.contains("divergence"))
        let words = try await Program.run(["lab", "divergence", "--svg", "divergence.svg"], in: directory)
        #expect(words.code == 0 && words.output.contains("!  9  Alice's replica hears"), "\(words.output)")
        #expect(try String(contentsOfFile: directory.path + "/divergence.svg", encoding: .utf8).hasPrefix("<svg"))
        let outcome = try await Program.run(["lab", "divergence", "--json"], in: directory).json(Outcome.self)
        #expect(outcome.earlier.problems.map(\.kind) == ["difference", "taken-twice", "lost"])
        #expect(outcome.starling.problems.isEmpty && !outcome.starling.steps.isEmpty)
    }

    @Test(
        "The simulator prints the last steps of a passing or failing seed, and the command that reproduces a failure")
    func traces() async throws {
        let directory = try TemporaryDirectory()
        let holds = try await Program.run(["simulate", "--seed", "7", "--trace", "5"], in: directory)
        #expect(holds.code == 0 && holds.output.split(separator: "\n").count == 8, "\(holds.output)")
        let options = ["--without", "ackBeforeDurable", "--certain", "power-loss,crashes"]
        let fails = try await Program.run(["simulate", "--seed", "1", "--trace", "5"] + options, in: directory)
        #expect(fails.code == 1 && fails.errors.contains("is durable before it is acknowledged"), "\(fails.errors)")
        #expect(fails.errors.components(separatedBy: "last steps:\n").last?.split(separator: "\n").count == 5)
        let shrunk = try await Program.run(["simulate", "--seed", "1"] + options, in: directory)
        let command = "starling simulate --seed 1 --certain crashes,power-loss --without ackBeforeDurable --trace 200"
        #expect(shrunk.errors.contains("as it was found: \(command)"), "\(shrunk.errors)")
    }
}
