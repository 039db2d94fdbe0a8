import Foundation
import Repository
import TestPlan
import Testing
import Waiting

@Suite(.serialized) struct VideoConversionTests {
    /// The ffmpeg that a server runs now.
    private func ffmpeg(of server: Int32) -> Int32? {
        let processes = ((try? FileManager.default.contentsOfDirectory(atPath: "/proc")) ?? []).compactMap { Int32($0) }
        return processes.first { process in
            let fields = status(of: process)
            return fields.count > 3 && fields[1] == "(ffmpeg)" && fields[3] == "\(server)"
        }
    }

    private func status(of process: Int32) -> [Substring] {
        ((try? String(contentsOfFile: "/proc/\(process)/stat", encoding: .utf8)) ?? "").split(separator: " ")
    }

    @Test("If the server that converts a video is killed, another one finishes it, and all serve it in ranges", .timed)
    func killed() async throws {
        try await withCluster(servers: 3, takesVideo: true) { cluster in
            let made = try await cluster.run(
                ["admin", "user", "create", "alice", "--role", "admin"], input: AppUser.password)
            try #require(made.code == 0, "\(made.errors)")
            let alice = try await AppUser.signIn("alice", cluster)
            func curl(_ path: String, at server: String, _ more: String...) async throws -> String {
                let arguments = [
                    "-isS", "-H", "Authorization: Bearer \(alice.token)",
                    "http://\(cluster.httpAddress(server))\(path)",
                ]
                return try await Program.run(at: "/usr/bin/curl", arguments + more, in: cluster.directory).output
            }
            let video = try SampleVideo.fromPhone(SampleVideo.bytes(SampleVideo.clip + " -c:v mpeg4"))
            try Data(video).write(to: URL(filePath: "\(cluster.directory.path)/clip.mov"))
            let sent = try await curl("/api/v2/media", at: "a", "-F", "file=@clip.mov")
            try #require(sent.hasPrefix("HTTP/1.1 202") && sent.contains(#""url":null"#), "\(sent)")
            let id = try #require(sent.firstMatch(of: /"id":"(\d+)"/)?.1)

            // ffmpeg runs so briefly that `eventually` could miss it.
            let deadline = Date(timeIntervalSinceNow: 240)
            var found: (server: String, process: Int32)?
            while found == nil, Date() < deadline {
                for name in cluster.names {
                    if let process = cluster.pid(name).flatMap(ffmpeg) { found = (name, process) }
                }
                try await Task.sleep(for: .milliseconds(5))
            }
            let (dead, process) = try #require(found, "no conversion was seen")
            kill(process, SIGSTOP)
            let others = cluster.names.filter { $0 != dead }
            #expect(try await curl("/api/v1/media/\(id)", at: others[0]).hasPrefix("HTTP/1.1 206"))
            #expect(
                try await curl("/api/v1/statuses", at: others[0], "-d", "media_ids[]=\(id)").hasPrefix("HTTP/1.1 422"))
            cluster.kill(dead)
            try await eventually("another server finishes the video", within: .seconds(240)) {
                try await curl("/api/v1/media/\(id)", at: others[0]).hasPrefix("HTTP/1.1 200")
            }
            #expect(status(of: process).dropFirst(2).first ?? "Z" == "Z", "ffmpeg ends with its server")

            let posted = try await curl("/api/v1/statuses", at: others[1], "-d", "media_ids[]=\(id)")
            #expect(
                posted.contains(#""type":"video""#) && posted.contains(#""size":"64x96""#)
                    && posted.contains(#""duration":1"#), "\(posted)")
            for server in others {
                let part = try await curl("/media/\(id)", at: server, "-r", "4-7")
                #expect(
                    part.hasPrefix("HTTP/1.1 206") && part.contains("video/mp4") && part.hasSuffix("ftyp"), "\(part)")
            }
            #expect(try await curl("/media/\(id)", at: others[0], "-r", "9999999-").hasPrefix("HTTP/1.1 416"))
            #expect(
                try await curl("/media/\(id)", at: others[0], "-I", "-r", "4-7", "-H", "If-Range: \"old\"").hasPrefix(
                    "HTTP/1.1 200"))
            #expect(try await curl("/media/\(id)/small", at: others[0], "-I").contains("image/jpeg"))
        }
    }
}
