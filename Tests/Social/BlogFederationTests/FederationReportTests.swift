import Federation
import Microblog
@testable import MicroblogFixtures
import TestIDs
import Testing
import TupleSpace
import Waiting

@Suite("Reports between instances")
struct FederationReportTests {
    private typealias Site = FederatedMicroblog

    private func report(_ people: [String] = ["bob"], _ posts: [KnownPost] = [], _ comment: String = "rude")
        -> VerifiedActivity.Kind
    {
        .report(RemoteReport(people: people, posts: posts, comment: comment))
    }

    private func reports(_ site: Site) async throws -> [Report] {
        try await site.blog.moderation.reports(for: site.alice).reports
    }

    @Test("a remote report names its instance, and shows only posts that are known there")
    func received() async throws {
        try await Site.use { site in
            let post = try site.known(try await site.post("hello"))
            // This goes only to the instance that it names.
            await site.receive(.follow("bob"))
            let secret = KnownPost(
                id: try await site.post("for us, @cy@c.example", .direct), author: "bob", isForAll: false)
            await site.receive(report(["bob", "nobody"], [post, secret]))
            let first = try #require(try await reports(site).first)
            #expect(first.server == "b.example" && first.name == "bob" && first.comment == "rude")
            #expect(first.posts == [post.id])
            #expect(try await site.notifications(of: site.alice).map(\.notification.kind) == [.report])
            // The same instance again, about the same post.
            await site.receive(report(["bob"], [post], "again"))
            let all = try await reports(site)
            #expect(all.count == 1 && all.first?.comment == "again\nrude")
            let shown = try await site.blog.moderation.reportedPosts(in: all)
            #expect(shown.count == 1)
        }
    }

    @Test("remote reports are limited, and a rule can refuse them")
    func bounded() async throws {
        try await Site.use { site in
            for number in 0..<(BlogLimits.reportsPerPerson + 5) {
                let post = try site.known(try await site.post("post \(number)"))
                #expect(await site.receive(report(["bob"], [post])) == .done)
            }
            #expect(try await reports(site).count == BlogLimits.reportsPerPerson)
            var change = RuleChange()
            change.refusesReports = true
            try await site.federationAdmin.change("c.example", change, by: .user(site.alice))
            try await eventually("the rule is known") { site.federationAdmin.rules(limit: 1).count == 1 }
            await site.receive(report(), by: Site.person("c.example", at: "c.example"))
            #expect(try await reports(site).allSatisfy { $0.server == "b.example" })
        }
    }

    @Test("a report about a remote user is forwarded on request, without the reporter's name")
    func forwarded() async throws {
        try await Site.use { site in
            let post = try site.known(try await site.post("hello"))
            await site.receive(.post(try Site.note("buy pills"), answers: post))
            let reply = try #require(site.federation.post(uri: "https://b.example/p/1"))
            _ = try await site.takeEntries()
            #expect(site.blog.moderation.instanceToNotify(about: "bea@b.example") == "b.example")
            #expect(site.blog.moderation.instanceToNotify(about: "alice") == nil)
            func tell(_ isForwarded: Bool) async throws -> [OutboxEntry] {
                let id = try await site.blog.moderation.report(
                    "bea@b.example", [reply.id], category: "spam", comment: "ads", isForwarded: isForwarded,
                    as: site.bob)
                #expect(try await reports(site).map(\.id) == [id])
                return try await site.takeEntries()
            }
            #expect(try await tell(false).isEmpty)
            let entry = try #require(try await tell(true).first)
            #expect(
                entry.action == .report && entry.isByServer && entry.person.isEmpty && entry.to == ["bea@b.example"])
            #expect(site.outbox.hosts(for: entry) == ["b.example"])
            // It is sent even if the moderators are quicker.
            try await site.blog.moderation.resolveReports(about: "bea@b.example", by: site.alice)
            let sent = try await site.blog.moderation.forwardedReport(entry.object)
            #expect(sent == ForwardedReport(about: "https://b.example/bea", ["https://b.example/p/1"], comment: "ads"))
        }
    }
}
