@testable import BlogModel
@testable import BlogOperations
import BlogStore
import Federation
import Foundation
@testable import IndexFixtures
@testable import Microblog
@testable import MicroblogFixtures
import Repository
import TestIDs
import Testing
import TupleSpace

@Suite("The declared records")
struct RecordTests {
    private let samples = RecordSamples(owner: "carol", other: "bob", post: 5, author: "bob", number: 1)

    @Test("No tuple can match two layouts")
    func distinct() {
        func canBothMatch(_ a: RecordShape.Field, _ b: RecordShape.Field) -> Bool {
            switch (a, b) {
            case (.column, _), (_, .column): true
            case (.tag(let tag), .prefix(let prefix)), (.prefix(let prefix), .tag(let tag)): tag.hasPrefix(prefix)
            default: a == b
            }
        }
        for (index, one) in Records.all.enumerated() {
            for other in Records.all[..<index] where other.space == one.space && other.fields.count == one.fields.count
            {
                #expect(!zip(one.fields, other.fields).allSatisfy(canBothMatch), "\(one) and \(other) in \(one.space)")
            }
        }
    }

    @Test("The coding of facts agrees with their layouts")
    func facts() {
        for kind in FactKind.allCases { #expect(kind.shape.matches(samples.fields(of: kind)), "\(kind)") }
        for kind in PersonalRecord.Kind.allCases { #expect(kind.shape.matches(samples.fields(of: kind)), "\(kind)") }
    }

    @Test("A tuple without a layout is reported, unless its space is not the microblog's")
    func undeclared() {
        let tuple = Tuple([.string("new setting"), .int(1)])
        #expect(Records.undeclaredTuples(in: .write(space: BlogSpaces.settings, tuple: tuple)).count == 1)
        #expect(Records.undeclaredTuples(in: .write(space: "jobs", tuple: tuple)).isEmpty)
    }

    @Test("The state machine has a rule for each record in members' spaces, and it agrees with the declaration")
    func rules() throws {
        let owned = Records.all.filter { [BlogSpaces.own, BlogSpaces.relations].contains($0.space) }
        #expect(owned.count == RecordRule.standard.count)
        for shape in owned {
            let rule = try #require(RecordRule.standard.first { $0.tag == shape.tag }, "\(shape)")
            let size = try #require(RecordLimits.Size(rawValue: rule.bytes))
            let limits: RecordLimits =
                switch rule.count {
                case .serversOnly: .servers(size, shape.limits.count)
                case .perOwner(let limit): .owner(size, .perOwner(limit))
                case .perPost(let limit): .owner(size, .perPost(limit))
                }
            #expect(shape.limits == limits, "\(shape)")
        }
    }

    @Test("A server's own record cannot exceed its size")
    func serversSizes() async throws {
        try await TestMicroblog.use { test in
            func write(bytes: Int) async throws {
                let fields = FirstStep.layout.fields(choice: .string(String(repeating: "x", count: bytes)))
                try await test.microblog.database.commit(BlogTransaction([.write(fields, to: BlogSpaces.settings)]))
            }
            try await write(bytes: 2_000)
            let failure = await #expect(throws: Failure.self) { try await write(bytes: 2_048) }
            #expect(failure?.code == .tupleTooLarge)
        }
    }

    @Test("A letter with thousands of accents passes no limit in characters")
    func accents() throws {
        let letter = "e" + String(repeating: "\u{301}", count: 20_000)
        #expect(letter.clipped(to: 10).utf8.count <= 160 && "né👩‍👩‍👧‍👦s".clipped(to: 3) == "né👩‍👩‍👧‍👦")
        let parts: [(inout PostDetails, String) -> Void] = [
            { $0.language = $1 }, { $0.warning = $1 },
            { $0.attachments = [AttachedPicture(id: TupleID(1), description: $1, width: 1, height: 1)] },
        ]
        for set in parts {
            var details = PostDetails()
            set(&details, "es-419")
            try details.checkLimits()
            set(&details, letter)
            #expect(throws: BlogError.self) { try details.checkLimits() }
        }
    }

    @Test("The manual's tables show the declarations")
    func manual() throws {
        let path = "docs/formats/records.md"
        let (page, mark) = (try Repository.text(path), "<!-- RecordTests writes the rest from Records.all. -->\n")
        let expected = page[..<(try #require(page.range(of: mark))).upperBound] + tables()
        guard ProcessInfo.processInfo.environment["STARLING_REWRITE_SCRIPTS"] == nil else {
            return try expected.write(to: Repository.url(path), atomically: true, encoding: .utf8)
        }
        let isCurrent = page == expected
        #expect(isCurrent, "STARLING_REWRITE_SCRIPTS=1 script/try Microblog RecordTests rewrites \(path)")
    }

    /// One table for each space and writer.
    private func tables() -> String {
        let head = "| tuple | KiB | number | deleted with | going back |\n| --- | ---: | --- | --- | --- |\n"
        let groups = Dictionary(grouping: Records.all, by: heading(of:))
        return groups.sorted { $0.key < $1.key }.map { heading, shapes in
            let rows = shapes.map(row(of:)).sorted().joined()
            return "\n### \(heading)\n\n\(head)\(rows)"
        }.joined()
    }

    private func heading(of shape: RecordShape) -> String {
        switch shape.limits.writer {
        case .servers: "`\(shape.space)`"
        case .owner: "`\(shape.space)`, by the owner"
        }
    }

    private func row(of shape: RecordShape) -> String {
        let cells = [
            "`\(shape)`", "\(shape.limits.size.rawValue >> 10)", text(shape.limits.count),
            text(shape.onAccountDeletion), text(shape.afterRestore),
        ]
        return "|" + cells.map { $0.isEmpty ? " |" : " \($0) |" }.joined() + "\n"
    }

    private func text(_ count: RecordLimits.Count) -> String {
        switch count {
        case .perOwner(let limit): "\(limit)"
        case .perPost(let limit): "\(limit) per post"
        case .share: "quota"
        case .one: "1"
        case .onePer(let thing): "1 per \(thing)"
        case .atMost(let limit, let thing): "\(limit) per \(thing)"
        case .passing: "temporary"
        }
    }

    private func text(_ rule: DeletionRule<String>) -> String {
        switch rule {
        case .unaffected: ""
        case .keep(let reason): "stays: \(reason)"
        case .remove(let columns): columns.map { "`\($0)`" }.joined(separator: " or ")
        case .removeByKey(let column): "`\(column)`"
        case .custom(let deletion): String(deletion.rawValue.trimmingPrefix("goes with "))
        }
    }

    private func text(_ rule: RestoreRule) -> String {
        switch rule {
        case .fromBackup: ""
        case .fromLatestState: "merged"
        case .ifInLatestState: "intersection"
        case .addedFromLatestState: "union"
        case .replacedFromLatestState: "latest"
        case .updatedFromLatestState: "updated"
        case .refusalsFromLatestState: "refusals"
        case .dropped: "dropped"
        case .custom(let description): description
        }
    }

    /// Fields that name a person, with the name in each column that is not a tag.
    private func fields(of shape: RecordShape, naming name: String) -> [Value] {
        shape.fields.map { if case .tag(let tag) = $0 { .string(tag) } else { .string(name) } }
    }

    @Test("Deleting an account removes what it owns and what others keep about it, and nothing of other people")
    func deletion() async throws {
        try await FederatedMicroblog.use { site in
            let server = site.test.raw(BlogSpaces.server)
            func write(_ fields: [Value], to space: String) async throws {
                _ = try await server.write(Tuple(fields), to: space, key: nil)
            }
            var own = samples.all + RecordSamples(owner: "bob", other: "carol", post: 5, author: "carol", number: 1).all
            for shape in Records.all
            where !shape.removals(of: "bob").isEmpty && shape.tag != nil && !shape.fields.contains(.column("owner")) {
                // A job may finish another person's temporary record at any time, so it cannot be expected to stay.
                let names = if case .passing = shape.limits.count { ["bob"] } else { ["bob", "dora"] }
                own += names.map { (fields(of: shape, naming: $0), shape.space) }
            }
            // The maintenance of federation takes these at any time.
            own.removeAll { PersonalRecord($0.0)?.kind == .acceptingFollowers }
            own.append((UndoneAction(.password, "bob").fields, BlogSpaces.settings))
            for (fields, space) in own { try await write(fields, to: space) }
            try await site.blog.accounts.deleteAccount(of: site.bob, password: TestMicroblog.password)

            for (fields, space) in own {
                // A reply stays, and so does the name of its parent's author.
                let namesBob =
                    fields.contains(.string("bob")) && fields[0] != .string("reply") || fields[1] == .string("bob")
                let count = try await server.count(Template(exactly: fields), in: space).count
                #expect(count == (namesBob || fields[0] == .string("undone") ? 0 : 1), "\(fields) in \(space)")
            }
        }
    }

    @Test("The latest state has each record that a restore takes from it")
    func latestState() async throws {
        try await FederatedMicroblog.use { site in
            let (blog, server) = (site.blog, site.test.raw(BlogSpaces.server))
            _ = try await site.post("public")
            _ = try await site.post("for followers", .private)
            try await blog.site.remember(Backup(file: "a", machine: "a"))
            var lists = BlocklistSubscriptions(nil)
            lists.all = [BlocklistSubscription(address: "https://b.example/list")]
            var factors = SecondFactors(key: "bob")
            factors.recoveryCodes = ["a"]
            try await blog.database.commit(BlogTransaction(lists.steps + factors.steps(at: 1)))
            let more: [([Value], String)] = [
                (SiteAccess.members.fields, BlogSpaces.settings), (SpamRules().fields, BlogSpaces.settings),
                (StaffFactorRule.requirement, BlogSpaces.settings),
                (BackupPlan(isNightly: true).fields, BlogSpaces.settings),
                (Mailbox(of: "bob", address: "bob@a.example", language: "en").fields, BlogSpaces.credentials),
                (Decision(.warning, about: "bob", by: "alice").fields, BlogSpaces.reports),
                (HostRule(.block, "c.example", comment: "").fields, FederationSpaces.rules),
            ]
            for (fields, space) in more + samples.all.map({ ($0.fields, $0.space) }) {
                _ = try await server.write(Tuple(fields), to: space, key: nil)
            }

            func state() async throws -> LatestState {
                var state = try await blog.restoring.latestState()
                state.time = 1
                return try #require(LatestState(state.encoded([1]), [1]))
            }
            for shape in Records.all where shape.afterRestore == .fromLatestState {
                let before = try await state()
                let taken = try await server.takeAll(
                    Template(shape.templateFields), from: shape.space, page: Page(limit: 100))
                #expect(!taken.tuples.isEmpty, "this test needs a sample of \(shape)")
                #expect(try await state() != before, "the latest state lacks \(shape)")
            }
        }
    }
}
