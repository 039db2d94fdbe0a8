import Foundation
import Repository
import Testing

@testable import Pictures

@Suite("The trial conversion")
struct VideoTrialTests {
    /// The obstacle with programs that run this shell code before they become ffmpeg and ffprobe.
    private func obstacle(after code: String) async throws -> VideoObstacle? {
        let folder = NSTemporaryDirectory() + "/trial-\(UUID())"
        try FileManager.default.createDirectory(atPath: folder, withIntermediateDirectories: true)
        defer { try? FileManager.default.removeItem(atPath: folder) }
        for name in ["ffmpeg", "ffprobe"] {
            try ShellScript.write("\(code)\nexec \(name) \"$@\"", to: "\(folder)/\(name)")
        }
        return await (try #require(VideoProcessor(launcher: nil, searchPath: folder))).trial(in: folder)
    }

    @Test("A complete ffmpeg passes") func complete() async throws {
        #expect(try await obstacle(after: "") == nil)
    }

    @Test("An ffmpeg without zscale takes only ordinary video") func withoutHDR() async throws {
        let found = try await obstacle(after: #"case "$*" in *zscale*) echo "No such filter" >&2; exit 1;; esac"#)
        #expect(found?.allowsOrdinaryVideo == true && found?.description.contains("No such filter") == true)
    }

    @Test("An ffmpeg that cannot start allows no video, and its error message is reported") func broken() async throws {
        let found = try await obstacle(after: "echo 'libavcodec.so: cannot open' >&2; exit 127")
        #expect(found?.allowsOrdinaryVideo == false && found?.description.contains("libavcodec.so") == true)
    }
}
