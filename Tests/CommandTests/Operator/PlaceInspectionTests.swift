import Foundation
import Microblog
import Testing
import Waiting
@testable import starling

/// The backups of a real server, which has written some tuples after them.
@Suite(.timeLimit(.minutes(5))) struct PlaceInspectionTests {
    @Test("A trial restore changes no file, and finds a bad bit, a missing piece and a piece of another state")
    func inspection() async throws {
        try await withCluster(servers: 1, ["--backups", "safe"]) { cluster in
            let made = try await cluster.run(
                ["admin", "user", "create", "ann", "--role", "admin"], input: AppUser.password)
            try #require(made.code == 0, "\(made.errors)")
            try await cluster.waitUntil("a", says: "has succeeded")
            let place = BackupPlace(folder: cluster.directory.path + "/safe")
            func piece(with text: String) async throws -> LogFile? {
                for file in try await place.logFiles()
                where Data(try await place.content(of: file) ?? []).range(of: Data(text.utf8)) != nil { return file }
                return nil
            }
            try #require(try await cluster.run(["admin", "policy", "set", "notes", "{}"]).code == 0)
            for text in ["word one", "word two", "word three"] {
                try #require(try await cluster.run(["tuple", "write", "notes", #"["\#(text)"]"#]).code == 0)
                try await eventually("it is copied") { try await piece(with: text) != nil }
            }
            try #require(try await cluster.stop("a") == 0)

            func inspect(expecting code: Int32, _ words: String) async throws {
                let before = try FileManager.default.subpathsOfDirectory(atPath: "\(place)").sorted()
                let result = try await Program.run(["operator", "snapshot", "inspect", "safe"], in: cluster.directory)
                #expect(result.code == code && result.output.contains(words), "\(result)")
                #expect(try FileManager.default.subpathsOfDirectory(atPath: "\(place)").sorted() == before)
            }
            try await inspect(expecting: 0, "a restore would bring back everything until")
            let second = try #require(try await piece(with: "word two"))
            let backup = try #require(try await place.backups().first).name
            for path in [second.path, backup, backup + ".index"] {
                let sound = try #require(try await place.files.content(of: path, upTo: nil))
                var damaged = sound
                damaged[sound.count / 2] ^= 4
                try await place.files.save(damaged, as: path)
                try await inspect(expecting: 1, path)
                try await place.files.save(sound, as: path)
            }
            let read = try await place.pieces([second])[0]
            try await place.files.delete(second.path)
            try await inspect(expecting: 1, "the next file is missing")

            let (first, time) = try #require(second.piece)
            let digest = try #require(read.digest) + 1
            let other = LogPiece(
                history: second.history, first: first, entries: read.entries, time: time, digest: digest)
            try await place.files.save(other.encoded().bytes, as: second.path)
            try await inspect(expecting: 1, "does not match the replayed data")
            let restore = ["operator", "snapshot", "restore", "safe", "--data", "new", "--plan", "plan/a.plan.json"]
            try #require(try await Program.run(restore, in: cluster.directory).code == 0)
            try await cluster.startAll(["--data", "new"])
            try await eventually("it is opened") { try await cluster.run(["admin", "reopen"]).code == 0 }
            try await eventually("only the confirmed tuple is there") {
                let found = try await cluster.run(["tuple", "read-all", "notes", "[null]"]).output
                return found.contains("word one") && !found.contains("word two")
            }
        }
    }
}
