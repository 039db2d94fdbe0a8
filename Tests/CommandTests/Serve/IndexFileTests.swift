import Foundation
import Testing
import Waiting

@Suite("A server's index file") struct IndexFileTests {
    private func post(_ message: String, _ cluster: TestCluster) async throws {
        let posted = try await cluster.run(["post", "--user", "ann", "--topic", "tea", message])
        try #require(posted.code == 0, "\(posted.errors)")
    }

    private func expectTimeline(with messages: [String], _ cluster: TestCluster) async throws {
        try await eventually("the timeline has \(messages)") {
            let timeline = Ports.ask("/api/v1/timelines/public", port: try cluster.httpPort("a"))
            return messages.allSatisfy(timeline.contains)
        }
    }

    @Test("A start continues it after a kill and after a stop, and an operator can have it rebuilt")
    func restarts() async throws {
        try await withCluster(servers: 1) { cluster in
            try await post("before the snapshot", cluster)
            try await expectTimeline(with: ["before the snapshot"], cluster)
            cluster.send(SIGUSR1, to: "a")
            try await eventually("a snapshot has the post") {
                let directory = "\(cluster.directory.path)/data-a"
                return try FileManager.default.contentsOfDirectory(atPath: directory).contains { name in
                    name.hasPrefix("snapshot-") && !name.hasSuffix(".tmp")
                        && FileManager.default.contents(atPath: "\(directory)/\(name)")?.range(
                            of: Data("before the snapshot".utf8)) != nil
                }
            }
            var messages = ["before the snapshot"]
            for isKilled in [true, false] {
                messages.append(isKilled ? "before the kill" : "before the stop")
                try await post(messages[messages.count - 1], cluster)
                if isKilled { cluster.kill("a") } else { #expect(try await cluster.stop("a") == 0) }
                try cluster.start("a")
                try await cluster.waitUntilReady("a")
                try await expectTimeline(with: messages, cluster)
            }
            #expect(cluster.log("a").contains("opened the index at log index"), "\(cluster.log("a"))")

            let rebuilding = try await cluster.run(["admin", "rebuild-index"])
            try #require(rebuilding.code == 0, "\(rebuilding.errors)")
            try await eventually("a new index is built") {
                cluster.log("a").components(separatedBy: "opened the index").last?.contains("built the index") == true
            }
            try await post("after the rebuild", cluster)
            try await expectTimeline(with: messages + ["after the rebuild"], cluster)
        }
    }
}
