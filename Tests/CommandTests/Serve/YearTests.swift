import Foundation
import Repository
import TestPlan
import Testing
import Waiting

@Suite(.serialized) struct YearTests {
    private static let release = Repository.url(".build-released/aa2d04d7/starling").path
    /// The days on which the servers run. Browsers that come every four weeks stay signed in.
    private static let days = Array(stride(from: 0, through: 364, by: 28))

    @Test(
        "A site keeps its posts, pictures, links and feeds for a year with an upgrade, lost machines and a new name",
        .thorough, .timeLimit(.minutes(10)),
        .enabled(
            if: FileManager.default.isExecutableFile(atPath: release),
            "Tests/Compatibility/released-program aa2d04d7 unpacks the program with which the year begins"))
    func year() async throws {
        let site = try await Site(program: Self.release)
        defer { site.cluster.end() }
        try await site.install()
        let (post, picture) = try await site.postPicture("day 0")
        for day in [56, 364] { try await site.post("planned for day \(day)", at: day) }
        try await site.skip(to: 28)

        var feed = try await site.feed()
        try await site.upgrade()
        #expect(try await site.feed() == feed)
        try await site.skip(to: 56)
        try await site.wait(for: "planned for day 56")
        #expect(try await !site.isSignedIn("bob"), "bob has been away for 56 days")

        try await site.replaceMachine("c")
        try await site.skip(to: 84)
        try await site.expectPicture(picture)

        site.address = "http://new.example"
        for day in [112, 140, 168] { try await site.skip(to: day) }
        try await site.expectRedirection(of: post)
        #expect(site.backups.count { !$0.contains("extra") } == 6, "each stay counts as one night")
        let firstBackups = site.backups

        feed = try await site.feed()
        try await site.suspend("bob")
        try site.loseAllMachines()
        try await site.restore()
        #expect(try await site.isSignedIn("ann"))
        // After the feed's own id comes the newest post, of day 168. Ann wrote it after the last backup.
        feed.remove(at: 1)
        #expect(try await site.feed() == feed)
        for name in ["b", "c"] { try await site.add(name) }

        for day in Self.days where day > 168 { try await site.skip(to: day) }
        try await site.wait(for: "planned for day 364")
        let posts = try await site.posts()
        let messages = Self.days.filter { $0 != 168 }.map { "day \($0)" } + [56, 364].map { "planned for day \($0)" }
        #expect(posts.map(\.message).sorted() == messages.sorted())
        for post in posts {
            let day = try #require(post.message.split(separator: " ").last.flatMap { Double($0) })
            #expect(abs(post.time.timeIntervalSince(site.start) / 86_400 - day) < 0.1, "\(post)")
        }
        try await site.expectPicture(picture)
        try await site.expectRedirection(of: post)
        try await eventually("seven nights have replaced the backups from before the restore") {
            site.backups.count == 7 && Set(site.backups).isDisjoint(with: firstBackups)
        }
        for backup in site.backups { try await site.run(["operator", "snapshot", "inspect", "backups/\(backup)"]) }
    }
}

/// Three servers with a clock that can jump, and their users: ann, an admin with a browser and a phone, and bob, who comes only once.
private final class Site {
    private static let password = "password=four candles under a piano"

    let cluster: TestCluster
    let start = Date()
    var address = "http://club.example"
    private let clock: WrongClock
    /// The path of the release; nil after the upgrade.
    private var program: String?
    private var phoneKey = ""

    init(program: String) async throws {
        self.program = program
        cluster = try await TestCluster(servers: 3)
        clock = try await WrongClock(ahead: 0, in: cluster.directory)
    }

    private func path(_ name: String) -> String { "\(cluster.directory.path)/\(name)" }

    // MARK: - Machines

    private func launch(_ name: String, _ more: [String] = []) throws {
        let plan = "plan/\(name).plan.json"
        let origin = FileManager.default.fileExists(atPath: path(plan)) ? ["--plan", plan] : []
        // The release ignores variables that it does not know.
        let settings = ["STARLING_BACKUPS": "backups", "STARLING_SETUP_SECRET": "the secret"]
        try cluster.launch(
            name,
            ["serve", "--data", "data-\(name)", "--name", name, "--public-address", address, "--password-rounds", "10"]
                + origin + more,
            environment: clock.environment.merging(settings) { $1 }, program: program)
    }

    private func launchAll() async throws {
        for name in cluster.names { try launch(name) }
        for name in cluster.names { try await cluster.waitUntilReady(name) }
    }

    func run(_ arguments: [String]) async throws {
        let result = try await cluster.run(arguments, at: ["a"])
        try #require(result.code == 0, "\(arguments): \(result.errors)")
    }

    /// Stops all servers, and starts them on another day. Then they make a backup, and after that ann writes a post.
    func skip(to day: Int) async throws {
        for name in cluster.names { cluster.send(SIGTERM, to: name) }
        for name in cluster.names { #expect(try await cluster.waitForEnd(name) == 0, "\(cluster.log(name))") }
        try clock.set(ahead: day * 86_400)
        try await launchAll()
        #expect(try await isSignedIn("ann"))
        if program == nil { try await waitForBackup() }
        try await post("day \(day)")
    }

    /// Replaces the program on one server after the other.
    func upgrade() async throws {
        program = nil
        for name in cluster.names {
            #expect(try await cluster.stop(name) == 0, "\(cluster.log(name))")
            try launch(name)
            try await cluster.waitUntilReady(name)
        }
        try await waitForBackup()
        #expect(try await isSignedIn("ann"))
    }

    func replaceMachine(_ name: String) async throws {
        cluster.kill(name)
        try remove(["data-\(name)", "plan/\(name).plan.json"])
        try await run(["cluster", "remove", name])
        try await add(name)
    }

    /// Adds a new server, which has the address of the former one with this name.
    func add(_ name: String) async throws {
        let peer = "127.0.0.1:\(try cluster.httpPort(name) - 40)"
        let ports = ["--peer", peer, "--client", cluster.clientAddress(name), "--http", cluster.httpAddress(name)]
        try launch(name, ["--join", cluster.clientAddress("a"), "--client-file", "plan/client.json"] + ports)
        try await run(["cluster", "add", name, "--yes"])
        try await cluster.waitUntilReady(name)
    }

    func loseAllMachines() throws {
        for name in cluster.names { cluster.kill(name) }
        try remove(cluster.names.map { "data-\($0)" } + ["plan"])
    }

    private func remove(_ files: [String]) throws {
        for file in files { try FileManager.default.removeItem(atPath: path(file)) }
    }

    // MARK: - Backups

    var backups: [String] {
        let names = try? FileManager.default.contentsOfDirectory(atPath: path("backups"))
        return (names ?? []).filter { $0.hasSuffix(".snapshot") }.sorted()
    }

    private func waitForBackup() async throws {
        try await eventually("there is a new backup", within: .seconds(90)) {
            try await browse("/admin/backups").contains("Within the last 24 hours")
        }
    }

    /// Restores the newest backup on the first page of a new server.
    func restore() async throws {
        let servers = "a=127.0.0.1:\(cluster.base)"
        try await run(["cluster", "plan", "--servers", servers, "--out", "plan"])
        try launch("a")
        try await cluster.waitUntilReady("a")
        let backup = try #require(backups.last)
        _ = try await browse("/setup/restore", ["secret=the secret", "backup=\(backup)"])
        try await cluster.waitUntil("a", says: "the restored backup is in")
        try await cluster.waitUntilReady("a")
        try await eventually("ann learns what the backup does not know", within: .seconds(90)) {
            try await browse("/admin/backups").contains("bob was suspended")
        }
    }

    // MARK: - People

    /// Sends a request with the cookies of a browser, as a form if there are fields.
    private func browse(
        _ path: String, _ fields: [String] = [], as browser: String = "ann", _ options: [String] = []
    ) async throws -> String {
        let cookies = ["-b", "\(browser).cookies", "-c", "\(browser).cookies"]
        let form = fields.flatMap { ["--data-urlencode", $0] }
        return try await Program.run(
            at: "/usr/bin/curl",
            ["-s", "--noproxy", "*"] + cookies + form + options + ["http://\(cluster.httpAddress("a"))\(path)"],
            in: cluster.directory, environment: clock.environment
        ).output
    }

    func install() async throws {
        try await launchAll()
        _ = try await browse("/setup", ["secret=the secret", "name=ann", Self.password])
        // Today's commands wait for the upgrade of such an old site.
        let opened = try await Program.run(
            at: try #require(program), ["admin", "sign-up", "open"], in: cluster.directory,
            environment: cluster.environment(at: ["a"]))
        try #require(opened.code == 0, "\(opened.errors)")
        _ = try await browse("/signup", ["name=bob", Self.password], as: "bob")
        for name in ["ann", "bob"] { #expect(try await isSignedIn(name)) }
        let key = try await browse("/api/starling/keys", ["name=ann", Self.password], as: "phone")
        phoneKey = String(try #require(key.firstMatch(of: #/"token":"([^"]+)"/#)?.1, "\(key)"))
    }

    func isSignedIn(_ browser: String) async throws -> Bool {
        try await browse("/account", as: browser).contains("name=\"token\"")
    }

    /// Uses the API with ann's phone.
    private func phone(_ path: String, _ fields: [String], _ options: [String] = []) async throws -> String {
        let reply = try await browse(path, fields, as: "phone", ["-H", "Authorization: Bearer \(phoneKey)"] + options)
        try #require(reply.contains("\"id\":"), "\(reply)")
        return reply
    }

    func post(_ message: String) async throws { _ = try await phone("/api/v1/statuses", ["status=\(message)"]) }

    /// The servers do not run at the planned time. They publish the post when they are back.
    func post(_ message: String, at day: Int) async throws {
        let time = start.addingTimeInterval(Double(day) * 86_400 - 600).formatted(.iso8601)
        _ = try await phone("/api/v1/statuses", ["status=\(message)", "scheduled_at=\(time)"])
    }

    /// - Returns: the paths of the post and its picture.
    func postPicture(_ message: String) async throws -> (post: String, picture: String) {
        let dot = "R0lGODlhAQABAIAAAP8AAP///yH5BAAAAAAALAAAAAABAAEAAAICRAEAOw=="
        try #require(Data(base64Encoded: dot)).write(to: URL(fileURLWithPath: path("dot.gif")))
        let picture = try await phone("/api/v2/media", [], ["-F", "file=@dot.gif"])
        let id = try #require(picture.firstMatch(of: #/"id":"(\d+)"/#)?.1, "\(picture)")
        let post = try await phone("/api/v1/statuses", ["status=\(message)", "media_ids[]=\(id)"])
        return (
            String(try #require(post.firstMatch(of: #/"url":"http://club.example(/@ann/\d+)"/#)?.1, "\(post)")),
            String(try #require(post.firstMatch(of: #/"url":"http://club.example(/media/[^"]+)"/#)?.1, "\(post)"))
        )
    }

    func posts() async throws -> [Timeline.Post] { try await cluster.posts(at: ["a"]) }

    func wait(for message: String) async throws {
        try await eventually(message) { try await posts().contains { $0.message == message } }
    }

    /// The ids of ann's feed and its entries, the newest first.
    func feed() async throws -> [Substring] {
        try await browse("/@ann.atom", as: "reader").matches(of: #/<id>([^<]+)/#).map(\.1)
    }

    /// Expects that all servers have a picture. New ones get it a moment later.
    func expectPicture(_ path: String) async throws {
        for name in cluster.names {
            let port = try cluster.httpPort(name)
            try await eventually("\(name) has the picture", within: .seconds(90)) {
                Ports.ask(path, port: port).hasPrefix("HTTP/1.1 200")
            }
        }
    }

    /// Expects that a link with the site's first name leads to the new one.
    func expectRedirection(of path: String) async throws {
        try await eventually("the old link leads to the new name", within: .seconds(90)) {
            try await browse(path, as: "reader", ["-i", "-H", "Host: club.example"])
                .contains("http://new.example\(path)")
        }
    }

    func suspend(_ name: String) async throws {
        try await run(["admin", "user", "disable", name])
        try await eventually("the suspension is noted beside the backups", within: .seconds(90)) {
            ((try? FileManager.default.contentsOfDirectory(atPath: path("backups/copied-log"))) ?? []).contains {
                file in
                let bytes = FileManager.default.contents(atPath: path("backups/copied-log/\(file)"))
                return file.hasSuffix(".log") && bytes?.range(of: Data("suspended".utf8)) != nil
            }
        }
    }
}
