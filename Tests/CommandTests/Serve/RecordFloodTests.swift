@testable import BlogModel
import BlogStore
import Foundation
import Microblog
import OutgoingHTTP
import TestPlan
import Testing
import TupleJSON
import TupleSpace
import Waiting
@testable import starling

@Suite("A member who writes every kind of record") struct RecordFloodTests {
    private static let mebibytes = 512
    private static let flags = ["--memory-mebibytes", "\(mebibytes)"]
    private static let paths = [
        "/", "/@bob", "/@ann", "/api/v1/timelines/public", "/api/v1/timelines/home", "/api/v1/notifications",
        "/api/v1/accounts/verify_credentials", "/api/v1/preferences", "/api/v1/lists", "/api/v2/filters",
        "/api/v1/blocks",
        "/api/v1/mutes", "/api/v1/bookmarks", "/api/v1/favourites", "/api/v1/followed_tags", "/api/v1/featured_tags",
        "/api/v1/scheduled_statuses", "/api/v1/conversations", "/api/v1/domain_blocks",
    ]

    @Test("meets its limits, and stops no page, restart or restore")
    func quick() async throws { try await flood(fillingUpTo: 1_000) }

    @Test("also with tens of thousands of each kind", .thorough)
    func thorough() async throws { try await flood(fillingUpTo: 20_000) }

    /// - Parameter most: the highest limit that is reached. With higher ones, the member's share of this small memory ends first.
    private func flood(fillingUpTo most: Int) async throws {
        try await withCluster(servers: 1, Self.flags) { cluster in
            for (name, role) in [("ann", "admin"), ("bob", "user")] {
                let made = try await cluster.run(
                    ["admin", "user", "create", name, "--role", role], input: AppUser.password + "\n")
                try #require(made.code == 0, "\(made)")
            }
            try #require(try await cluster.run(["admin", "access", "open"]).code == 0)
            let bob = try await FloodingMember(cluster)
            // The latest state must then carry all records to the restored site.
            try #require(try await cluster.run(["operator", "snapshot", "save", "--out", "backup"]).code == 0)
            // The spaces of federation and certificates are ordinary ones until the site uses them.
            for shape in Records.all where BlogPolicies.all.contains(where: { $0.space == shape.space }) {
                try await bob.exceed(shape, fillingUpTo: most)
            }
            try await expectPages(cluster, bob)

            try #require(try await cluster.stop("a") == 0)
            try await cluster.startAll(Self.flags)
            try await expectPages(cluster, bob)
            let preferences = PersonalRecord.Kind.preferences.shape
            #expect(try await bob.write([bob.sample(preferences)], to: preferences.space).contains("The limit is"))

            try #require(try await cluster.stop("a") == 0)
            let restored = try await Program.run(
                [
                    "operator", "snapshot", "restore", "backup", "--data", "new", "--plan", "plan/a.plan.json",
                    "--former", "data-a",
                ],
                in: cluster.directory)
            try #require(restored.code == 0, "\(restored)")
            try await cluster.startAll(Self.flags + ["--data", "new"])
            try await expectPages(cluster, bob)
            let kept = try await bob.send("/v1/spaces/own/count", #"{"template": ["preferences", "bob", null]}"#)
            #expect(kept.contains(#/"count": ?[1-9]/#), "\(kept)")
        }
    }

    private func expectPages(_ cluster: TestCluster, _ bob: FloodingMember) async throws {
        try await eventually("the site is open") { try await bob.send("/@ann").hasPrefix("200") }
        // The reply to a post waits until the index has all earlier records.
        #expect(try await bob.send("/api/v1/statuses", #"{"status": "still here"}"#).hasPrefix("200"))
        for path in Self.paths + ["/@bob/\(bob.post)", "/api/v1/statuses/\(bob.post)/history"] {
            let page = try await bob.send(path)
            #expect(
                page.hasPrefix("200") && page.utf8.count < 4 << 20,
                "\(path), \(page.utf8.count) bytes: \(page.prefix(200))")
        }
        let status = try String(contentsOfFile: "/proc/\(try #require(cluster.pid("a")))/status", encoding: .utf8)
        let kibibytes = try #require(status.firstMatch(of: #/VmHWM:\s*(\d+)/#).flatMap { Int($0.1) })
        #expect(kibibytes >> 10 < Self.mebibytes)
    }
}

/// The member bob, with a key for programs and one post.
private struct FloodingMember {
    private let server: PageServer
    private var token = ""
    private(set) var post: UInt64 = 0

    init(_ cluster: TestCluster) async throws {
        server = try PageServer("http://" + cluster.httpAddress("a"))
        let key = try await send("/api/starling/keys", #"{"name": "bob", "password": "\#(AppUser.password)"}"#)
        token = String(try #require(key.firstMatch(of: #/"token": ?"([^"]+)"/#), "\(key)").1)
        let written = try await send("/v1/spaces/blog/tuples", #"{"tuple": ["bob", "tea", "hello @ann"]}"#)
        post = try #require(written.firstMatch(of: #/"id": ?"(\d+)"/#).flatMap { UInt64($0.1) }, "\(written)")
    }

    /// - Returns: the status, followed by the body.
    func send(_ path: String, _ body: String? = nil) async throws -> String {
        // A member who floods the site must wait for their share of work, and for the index.
        try await eventually("it is bob's turn") { () async throws -> String? in
            let reply = try await server.send(path, body: body, token: token)
            let text = "\(reply.status) " + String(decoding: reply.body, as: UTF8.self)
            return text.hasPrefix("503") && text.contains(#""busy""#) ? nil : text
        }
    }

    func write(_ tuples: [[Value]], to space: String) async throws -> String {
        let steps = tuples.map { #"{"write": {"space": "\#(space)", "tuple": \#(JSONText.json(Tuple($0)).text)}}"# }
        return try await send("/v1/statements", #"{"alternatives": [{"steps": [\#(steps.joined(separator: ","))]}]}"#)
    }

    /// Writes a kind of record at its limits, and beyond them.
    func exceed(_ shape: RecordShape, fillingUpTo most: Int) async throws {
        func expect(_ tuples: [[Value]], _ status: Int, _ words: String? = nil) async throws {
            let reply = try await write(tuples, to: shape.space)
            #expect(
                reply.hasPrefix("\(status)") && words.map { reply.contains($0) } ?? true,
                "\(shape): \(reply.prefix(300))")
        }
        guard shape.limits.writer == .owner else { return try await expect([sample(shape)], 403) }
        switch shape.limits.count {
        case .perOwner(let limit), .perPost(let limit):
            let bytes = shape.limits.size.rawValue
            try await expect([sample(shape, bytes: bytes + 1)], 413, "the limit is \(bytes)")
            try await expect([sample(shape, bytes: bytes)], 200)
            // Together, these do not fit into one transaction of a restore.
            let large = 20
            for numbers in [1..<10, 10..<large] {
                try await expect(numbers.map { sample(shape, $0, bytes: min(bytes, 64 << 10)) }, 200)
            }
            // Servers take these at any time.
            guard limit <= most, shape.tag != PersonalRecord.Kind.acceptingFollowers.rawValue else { return }
            for first in stride(from: large, to: limit, by: Limits.steps) {
                try await expect((first..<min(limit, first + Limits.steps)).map { sample(shape, $0) }, 200)
            }
            try await expect([sample(shape, limit)], 403, "The limit is \(limit) ")
        default:
            try #require(shape.space == BlogSpaces.posts, "members can write any number of \(shape)")
            let letter = "é" + String(repeating: "\u{301}", count: PostRules.messageBytes / 2 - 1)
            try await expect([PostTuple.plain(user: "bob", topic: "tea", message: letter).fields], 200)
            try await expect([PostTuple.plain(user: "bob", topic: "tea", message: letter + "x").fields], 403, "bytes")
        }
    }

    /// - Parameter bytes: the size to which the last text or map is filled, or else the last field.
    func sample(_ shape: RecordShape, _ number: Int = 0, bytes: Int? = nil) -> [Value] {
        var fields = shape.fields.enumerated().map { position, field -> Value in
            switch field {
            case .tag(let text), .prefix(let text): .string(text)
            case .column(let name):
                position < 2 ? .string("bob") : value(of: OwnedColumn.allCases.first { $0.label == name }, number)
            }
        }
        guard let bytes else { return fields }
        let place = fields[2...].lastIndex { $0.text != nil || $0.entries != nil } ?? fields.count - 1
        // A bookmark has only its post, and would not count without it.
        if place == 2, fields[2].unsigned != nil { fields.append(.null) }
        let filled = fields.count > shape.fields.count ? fields.count - 1 : place
        let isMap = fields[filled].entries != nil
        var length = bytes
        repeat {
            let text = Value.string("\(number)" + String(repeating: "x", count: length))
            fields[filled] = isMap ? .map(["description": text]) : text
            length += bytes - fields.encodedBytes
        } while fields.encodedBytes != bytes
        return fields
    }

    private func value(of column: OwnedColumn?, _ number: Int) -> Value {
        switch column {
        case .post, .parent, .quoted: .unsigned(post)
        case .author, .parentAuthor: .string("bob")
        case .map: .map(["language": .string("en"), "message": .string("later"), "context": .list([.string("home")])])
        case .time: .int(4_000_000_000_000)
        case .isSet: .bool(true)
        case .policy: .string("nobody")
        case .formerMessage: .string("@ann")
        case .choices, .counts: .list([.int(0)])
        case .after, .announcement, .batch, .collection, .lastRead, .lastRemoved, .list, .notification, .number,
            .question, .version:
            .int(Int64(number))
        default: .string("word\(number)")
        }
    }
}
