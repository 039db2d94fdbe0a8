import Foundation
import Testing
import Waiting
import WebBasics

@Suite struct DeletedDataTests {
    /// The names of the log segments and snapshots that contain a text.
    private func files(with text: String, _ cluster: TestCluster) throws -> [String] {
        let directory = "\(cluster.directory.path)/data-a"
        return try FileManager.default.contentsOfDirectory(atPath: directory).filter { name in
            guard name.hasPrefix("segment-") || name.hasPrefix("snapshot-") else { return false }
            // The server may have deleted the file meanwhile.
            let content = FileManager.default.contents(atPath: "\(directory)/\(name)") ?? Data()
            return String(decoding: content, as: UTF8.self).containsBytes(of: text)
        }
    }

    @Test("A deleted post leaves the log and the snapshots of an idle server within a week")
    func week() async throws {
        let (kept, deleted) = ("a post that stays", "a post that ann regrets")
        let cluster = try await TestCluster(servers: 1)
        defer { cluster.end() }
        let clock = try await WrongClock(ahead: 0, in: cluster.directory)
        try cluster.start("a", by: clock)
        try await cluster.waitUntilReady("a")
        for message in [kept, deleted] {
            let posted = try await cluster.run(["post", "--user", "ann", "--topic", "tea", message])
            try #require(posted.code == 0, "\(posted.errors)")
        }
        // A deletion on a page keeps the post for five minutes of lease time, which the wall clock does not move.
        let taken = try await cluster.run(["tuple", "take", "blog", #"["ann","tea","\#(deleted)"]"#])
        try #require(taken.code == 0, "\(taken.errors)")
        try #require(try !files(with: deleted, cluster).isEmpty, "the log has the text at first")

        try clock.set(ahead: 7 * 86_400)
        try await eventually("the text has left the disk", within: .seconds(75)) {
            try files(with: deleted, cluster).isEmpty
        }
        #expect(try await cluster.stop("a") == 0)
        #expect(try files(with: deleted, cluster).isEmpty, "\(cluster.log("a"))")
        let snapshots = try files(with: kept, cluster).filter { $0.hasPrefix("snapshot-") }
        #expect(!snapshots.isEmpty, "this test can find texts in snapshots")

        try cluster.start("a", by: clock)
        try await cluster.waitUntilReady("a")
        let messages = try await cluster.posts().map(\.message)
        #expect(messages == [kept])
    }
}
