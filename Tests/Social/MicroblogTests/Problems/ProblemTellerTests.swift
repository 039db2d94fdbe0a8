import BlogModel
import BlogStore
import ClusterStatus
import Foundation
import Localization
import SMTP
import SampleStatus
import Synchronization
import Testing
import TupleSpace
import Waiting

@testable import BlogOperations
@testable import Microblog
@testable import MicroblogFixtures

@Suite("Admins are told of problems")
struct ProblemTellerTests {
    /// A site with mail. Alice is its admin, and Bob a member; both have an address.
    private final class Site: Sendable {
        let subjects = Mutex<[String]>([])
        let isBusy = Mutex(false)
        let directory = NSTemporaryDirectory() + "problems-\(UUID())"

        func configure(_ settings: inout Microblog.Settings) {
            settings.directory = directory
            settings.mail.interval = .milliseconds(20)
            settings.mail.probeSeconds = [0]
            settings.mail.send = { [self] connection, message, _ in
                if isBusy.withLock({ $0 }) { return SMTPFailure(.other, "451 later") }
                let address = message.text.firstMatch(of: #/To: <(\S+)>/#)?.1 ?? ""
                let subject =
                    message.text.firstMatch(of: #/Subject: ([^\r\n]+)/#.matchingSemantics(.unicodeScalar))?.1 ?? ""
                subjects.withLock { $0.append("\(subject)|\(address)|\(connection.server.password)") }
                return nil
            }
        }

        static func use(_ body: (Site, TestMicroblog) async throws -> Void) async throws {
            let site = Site()
            try FileManager.default.createDirectory(atPath: site.directory, withIntermediateDirectories: true)
            defer { try? FileManager.default.removeItem(atPath: site.directory) }
            try await TestMicroblog.use(site.configure) { test in
                let blog = test.microblog
                _ = try await blog.site.remember(address: "https://blog.example", of: "a")
                var settings = MailSettings()
                (settings.server.host, settings.sender) = ("smtp.example.org", "club@blog.example")
                (settings.server.user, settings.server.password) = ("club", "postman")
                try await blog.mail.set(settings, by: .user(try await test.signIn("alice")))
                for name in ["alice", "bob"] as [AccountName] {
                    let mailbox = Mailbox(of: name, address: "\(name)@example.org", language: "en")
                    try await blog.database.commit(
                        BlogTransaction([.write(mailbox.fields, to: BlogSpaces.credentials)]))
                }
                try await body(site, test)
            }
        }

        /// The mails until now, once the queue is empty.
        func mails(_ test: TestMicroblog) async throws -> [String] {
            let queue = MailQueue(database: test.microblog.database)
            try await eventually("no mail waits") { try await queue.count(QueuedMail.waiting()) == 0 }
            return subjects.withLock { $0 }
        }

        static func mail(_ title: String) -> String { "\(title)|alice@example.org|postman" }
    }

    private struct Server {
        var teller: ProblemTeller
        var seconds = 0

        init(_ blog: Microblog) { teller = ProblemTeller(blog.problems, times: ProblemTimes()) { _, _ in } }

        mutating func watch(
            minutes: Int = 0, seconds duration: Int = 0, as name: String = "a",
            _ change: (inout ClusterStatus) -> Void = { _ in }
        )
            async
        {
            var status = ClusterStatus.sample()
            status.leader = name
            change(&status)
            status.server = name
            for _ in 0..<minutes * 6 + duration / 10 {
                seconds += 10
                await teller.look(at: status, time: .seconds(seconds))
            }
        }
    }

    private func notices(of name: AccountName, _ test: TestMicroblog) async throws -> [String] {
        let service = test.microblog.notifications
        return try await service.notifications(of: try await test.signIn(name), StatusPage(limit: 20)).reversed()
            .compactMap { service.accountNotice($0.notification).map { String("\($0.phrase)".prefix { $0 != "." }) } }
    }

    @Test("once, by notification and mail, even if two servers take themselves for the teller") func once() async throws
    {
        try await Site.use { (site, test) async throws in
            var (a, b) = (Server(test.microblog), Server(test.microblog))
            await a.watch(minutes: 6) { $0.kill("c") }
            await b.watch(minutes: 6, as: "b") { $0.kill("c") }
            await b.watch(minutes: 6, as: "b")
            await a.watch(minutes: 6)
            let title = "Server c does not answer"
            #expect(try await site.mails(test).sorted() == [Site.mail(title), Site.mail("Solved: \(title)")])
            #expect(try await notices(of: "alice", test) == ["Problem: \(title)", "Solved: \(title)"])
            #expect(try await notices(of: "bob", test).isEmpty)
        }
    }

    @Test("by a survivor's own mail if the majority is gone, and by the site once it is back") func survivor()
        async throws
    {
        try await Site.use { (site, test) async throws in
            var a = Server(test.microblog)
            await a.watch(minutes: 20) { $0.kill("b", "c") }
            #expect(try await site.mails(test) == [Site.mail("Too few servers")])
            #expect(try await notices(of: "alice", test).isEmpty)
            await a.watch(minutes: 6)
            #expect(try await site.mails(test) == [Site.mail("Too few servers"), Site.mail("Solved: Too few servers")])
            #expect(try await notices(of: "alice", test) == ["Solved: Too few servers"])
        }
    }

    @Test("by a survivor that has started again and can read nothing, until mail is turned off") func restarted()
        async throws
    {
        try await Site.use { (site, test) async throws in
            var a = Server(test.microblog)
            await a.watch(minutes: 1)
            let file = try #require(FileManager.default.contents(atPath: site.directory + "/admin-contacts"))
            #expect(file.range(of: Data("postman".utf8)) == nil)
            // Its index never runs.
            var restarted = Server(TestMicroblog(site.configure).microblog)
            await restarted.watch(minutes: 7) { $0.kill("b", "c") }
            #expect(try await site.mails(test) == [Site.mail("Too few servers")])
            try await test.microblog.mail.turnOff(by: .user(try await test.signIn("alice")))
            await a.watch(minutes: 1)
            #expect(!FileManager.default.fileExists(atPath: site.directory + "/admin-contacts"))
        }
    }

    @Test("only once if a problem outlasts the time without a majority, and another server leads then")
    func handOver() async throws {
        try await Site.use { (site, test) async throws in
            var (a, b) = (Server(test.microblog), Server(test.microblog))
            func outage(_ status: inout ClusterStatus) {
                status.fail(.diskHasRoom, at: "c")
                status.leader = nil
                for name in ["a", "b", "c"] { status.fail(.hasLeader, at: name) }
            }
            await a.watch(minutes: 6, outage)
            await b.watch(minutes: 6, as: "b", outage)
            await b.watch(seconds: 20, as: "b") { $0.fail(.diskHasRoom, at: "c") }
            await a.watch(seconds: 20) { $0.fail(.diskHasRoom, at: "c") }
            await b.watch(minutes: 2, as: "b") { $0.fail(.diskHasRoom, at: "c") }
            let title = "The disk of server c is full"
            #expect(try await site.mails(test).sorted() == [Site.mail("No server leads"), Site.mail(title)])
        }
    }

    @Test("of each of two servers, and never by a server that its own failures are over") func ownFailure() async throws
    {
        try await Site.use { (site, test) async throws in
            var (a, c) = (Server(test.microblog), Server(test.microblog))
            await a.watch(minutes: 6) { for name in ["b", "c"] { $0.fail(.mayVote, at: name) } }
            #expect(try await notices(of: "alice", test).count == 2)
            await c.watch(minutes: 6, as: "c") { $0.fail(.mayVote, at: "b") }
            #expect(try await site.mails(test).count == 2)
            await a.watch(minutes: 6) {
                $0.fail(.mayVote, at: "b")
                $0.leader = "c"
            }
            #expect(try await site.mails(test).dropFirst(2) == [Site.mail("Solved: The data of server c is damaged")])
        }
    }

    @Test("of a pause of mail never by mail, and not at all if it ends first", arguments: [true, false])
    func pause(endsFirst: Bool) async throws {
        try await Site.use { (site, test) async throws in
            let blog = test.microblog
            var a = Server(blog)
            site.isBusy.withLock { $0 = true }
            await blog.database.mail(to: "alice", subject: Phrase("Test mail"))
            try await eventually("mail is paused") { try await blog.mail.pause() != nil }
            await a.watch(minutes: endsFirst ? 4 : 6)
            site.isBusy.withLock { $0 = false }
            try await eventually("the pause is over") { try await blog.mail.pause() == nil }
            await a.watch(minutes: 6)
            #expect(try await site.mails(test) == [Site.mail("Test mail")])
            let expected = endsFirst ? [] : ["Problem: Mail is paused", "Solved: Mail is paused"]
            #expect(try await notices(of: "alice", test) == expected)
        }
    }

    @Test("and the heartbeat stops only for more than a warning") func heartbeat() async throws {
        try await Site.use { (_, test) async throws in
            var a = Server(test.microblog)
            await a.watch(minutes: 6) { $0.memoryShare = 0.85 }
            #expect(try await notices(of: "alice", test) == ["Problem: The memory is nearly full"])
            #expect(!a.teller.stopsHeartbeat)
            await a.watch(seconds: 10) { $0.conditions = [.memoryFull] }
            #expect(a.teller.stopsHeartbeat)
        }
    }

    @Test("only if an active admin has a mail or a push that would arrive") func contact() async throws {
        try await Site.use { (_, test) async throws in
            let (blog, alice) = (test.microblog, try await test.signIn("alice"))
            func isUnreachable() async -> Bool? { await blog.problems.facts()?.lacksAdminContact }
            #expect(await isUnreachable() == false)
            try await blog.database.takeAll(Mailbox.template(of: "alice"), BlogSpaces.credentials)
            #expect(await isUnreachable() == true, "only a member has an address")
            _ = try await blog.accounts.setRole(.admin, of: "bob", by: alice)
            #expect(await isUnreachable() == false)
            _ = try await blog.accounts.setStanding(.suspended, of: "bob", by: alice)
            #expect(await isUnreachable() == true)
            _ = try await blog.accounts.setStanding(.active, of: "bob", by: alice)
            #expect(await isUnreachable() == false)
            try await blog.mail.turnOff(by: .user(alice))
            #expect(await isUnreachable() == true)
            for (alert, policy, isPushed) in [
                ("mention", .all, true), ("follow", .all, false), ("mention", .none, false),
            ]
                as [(String, PushSubscription.Policy, Bool)]
            {
                let subscription = PushSubscription(
                    session: alice.session.digest, endpoint: "https://push.example/alice", key: [4], secret: [5],
                    isStandard: true, alerts: [alert], policy: policy, token: [6], origin: "https://blog.example")
                try await blog.notifications.push(subscription, of: alice)
                #expect(await isUnreachable() == !isPushed, "\(alert) \(policy)")
            }
        }
    }

    @Test("by a heartbeat for as long as its server has one") func heartbeatRecord() async throws {
        try await Site.use { (_, test) async throws in
            let problems = test.microblog.problems
            for name in ["a", "b", "b"] { await problems.note(hasHeartbeat: true, of: name) }
            await problems.note(hasHeartbeat: false, of: "a")
            #expect(await problems.facts()?.heartbeats == ["b"])
        }
    }

    @Test("by the leader, or by another server if the leader cannot") func teller() {
        var status = ClusterStatus.sample(voters: 5)
        #expect(ProblemTeller.teller(in: status) == "b")
        status.fail(.responds, at: "b")
        status.fail(.hasLeader, at: "a")
        #expect(ProblemTeller.teller(in: status) == "c")
        status.kill("c", "d", "e")
        #expect(ProblemTeller.teller(in: status) == "a")
    }
}
