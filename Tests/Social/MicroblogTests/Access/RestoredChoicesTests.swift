import BlogIndexing
@testable import BlogModel
@testable import BlogOperations
import BlogStore
import Federation
@testable import IndexFixtures
@testable import Microblog
@testable import MicroblogFixtures
import TestIDs
import Testing
import TupleSpace
import Waiting

@Suite("A restore and people's choices")
struct RestoredChoicesTests {
    /// The tags of the lasting records that go back to the backup, by the reason. A space stands for its records without a tag.
    private static let forgettable: [String: [String]] = [
        "is part of a post, or a reaction to one": [
            "media", "boost", "closed-boost", "details", "edit", "favourite", "quote", "reply", "vote", "old link",
            "picture removed", "picture shown", "poll result",
        ],
        "arranges what its readers may see anyway": [
            "announced post", "bookmark", "featured-topic", "group pin", "list", "list-member", "note", "pin", "topic",
        ],
        "tells what somebody has read or been told": [
            "announcement-reaction", "announcement-read", "changed collection", "cleared", "dismissed",
            "followers-only change", "mail marker", "marker", "notification-numbers", "refused-notifications",
            "topic news", "mailed news", "news mail start",
        ],
        "pauses until its owner confirms it": ["auto-deletion", "auto-deletion time"],
        "is a text or the look of the site": ["accent", "announcement", "privacy", "site"],
        "counts only beside the tuples that it followed": ["closed topic"],
        "ends within an hour, and counts only with its session, password or link": [
            "held form", "recent sign-in", "sign-in code",
        ],
        "is written again after a restore": ["introduced"],
        "informs the moderators": ["reports", "assigned", "former-follower", "refused post"],
        "concerns only the servers' work": [
            "accepted risk", "backup place",
            "backup problem", "blocklist part", "certificate", "certificate expires",
            "certificate order", "failed mail", "first step", "found backups", "heard", "host", "key handover",
            "leases removed",
            "limited", "lost backup", "no redirect", "postponed push", "public-address", "push problem", "refused",
            "founded", "restored tokens", "sealed key", "secret", "set-up", "settled", "swept",
        ],
    ]

    @Test("A record goes back to the backup only for a stated reason")
    func reasons() {
        let forgotten = Records.all.filter { shape in
            if case .passing = shape.limits.count { false } else { shape.afterRestore == .fromBackup }
        }
        #expect(Set(forgotten.map { $0.tag ?? $0.space }).symmetricDifference(Self.forgettable.values.joined()) == [])
    }

    private func restore(
        _ backup: TestBackup, after blog: Microblog, changing change: (inout LatestState) -> Void = { _ in },
        _ body: (Microblog) async throws -> Void
    ) async throws {
        var state = try await blog.restoring.latestState()
        change(&state)
        try await backup.restore(later: state.encoded(try await blog.database.clusterSecret()), body)
    }

    private func write(_ fields: [Value], to space: String, _ blog: Microblog) async throws {
        try await blog.database.commit(BlogTransaction([.write(fields, to: space)], federating: .nothing))
    }

    @Test("Each kind of a member's records follows its rule", arguments: [true, false])
    func everyKind(isInBackup: Bool) async throws {
        try await TestMicroblog.use { test in
            let (blog, empty) = (test.microblog, try await TestBackup(of: test.store))
            let samples = RecordSamples(owner: "carol", other: "bob", post: 5, author: "bob", number: 1)
            // Servers take these at any time.
            let kinds = PersonalRecord.Kind.allCases.filter {
                ![.acceptingFollowers, .push].contains($0) && $0.shape.afterRestore != .fromBackup
            }
            func sample(_ kind: PersonalRecord.Kind) -> [Value] {
                guard case .refusalsFromLatestState(let last, _) = kind.shape.afterRestore else {
                    return samples.fields(of: kind)
                }
                return samples.fields(of: kind).dropLast() + [last]
            }
            for kind in kinds { try await write(sample(kind), to: kind.space, blog) }
            let backup = isInBackup ? try await TestBackup(of: test.store) : empty
            for kind in kinds where isInBackup { try await blog.database.takeAll(kind.template(), kind.space) }
            try await restore(backup, after: blog) { restored in
                // A new restriction applies, and a removed grant stays removed.
                for kind in kinds where kind.restricts != isInBackup {
                    let found = try await restored.database.readAll(Template(exactly: sample(kind)), from: kind.space)
                    #expect(found.count == (isInBackup ? 0 : 1), "\(kind)")
                }
            }
        }
    }

    @Test("Every preference, a changed filter, a left conversation and the choice about previews are as they were last")
    func preferences() async throws {
        try await TestMicroblog.use { test in
            let (blog, bob) = (test.microblog, try await test.signIn("bob"))
            let filters = ["tea", "coffee"].map { PersonalRecord(.filter, by: "bob", [.string($0), .map([])]) }
            let id = try await blog.database.add(filters[0], as: bob)
            var mark = ConversationMark(of: 1)
            let read = mark.record(by: "bob")
            try await blog.database.commit(BlogTransaction(PreviewChoice.on.steps + [read.written]))
            let backup = try await TestBackup(of: test.store)

            var preferences = Preferences()
            for flag in Preferences.flags { preferences[flag].toggle() }
            (preferences.visibility, preferences.quotePolicy) = (.private, .nobody)
            try await blog.accounts.set(preferences, as: bob)
            mark.removedUpTo = .max
            var changes = BlogTransaction(PreviewChoice.off.steps)
            changes.replace(filters[0].template, in: BlogSpaces.own, with: filters[1].fields)
            changes.replace(read.template, in: BlogSpaces.own, with: mark.record(by: "bob").fields)
            try await blog.database.commit(changes)
            try await restore(backup, after: blog) { restored in
                #expect(restored.accounts.preferences(of: "bob") == preferences)
                #expect(restored.index.read { $0.previews.choice.value } == .off)
                let found = try await restored.database.readAll(filters[0].kind.template(), from: BlogSpaces.own)
                #expect(found.map(\.id) == [id] && found.map(\.tuple.fields) == [filters[1].fields])
                let marks = try await restored.database.readAll(read.kind.template(), from: BlogSpaces.own)
                #expect(marks.map(\.tuple.fields) == [mark.record(by: "bob").fields])
            }
        }
    }

    @Test("A mute applies again until its last end")
    func mutes() async throws {
        try await TestMicroblog.use { test in
            let (blog, bob) = (test.microblog, try await test.signIn("bob"))
            try await blog.relationships.mute("alice", hearsThem: true, seconds: 1, as: bob)
            let backup = try await TestBackup(of: test.store)
            for (name, seconds) in [("alice", nil), ("carol", 604_800), ("mallory", 2)] as [(AccountName, UInt64?)] {
                try await blog.relationships.mute(name, hearsThem: false, seconds: seconds, as: bob)
            }
            try await restore(backup, after: blog) { restored in
                try await eventually("the short mute ends") {
                    !restored.relationships.relationship(of: "bob", to: "mallory").isMuting
                }
                for name in ["alice", "carol"] as [AccountName] {
                    let found = restored.relationships.relationship(of: "bob", to: name)
                    #expect(found.isMuting && found == blog.relationships.relationship(of: "bob", to: name))
                }
            }
        }
    }

    @Test("Somebody who left a collection stays out, and an unlisted collection stays unlisted")
    func collections() async throws {
        try await TestMicroblog.use { test in
            let (blog, bob, carol) = (test.microblog, try await test.signIn("bob"), try await test.signIn("carol"))
            let id = try await blog.relationships.add(PeopleCollection(name: "Bakers"), with: ["alice"], as: bob)
            let entry = try await blog.relationships.add("carol", toCollection: id, as: bob)
            let backup = try await TestBackup(of: test.store)
            try await blog.relationships.remove(entry, fromCollection: id, as: carol)
            try await blog.relationships.changeCollection(id, as: bob) { $0.isDiscoverable = false }
            try await restore(backup, after: blog) { restored in
                let shown = try restored.relationships.collection(id, for: nil)
                #expect(shown.people.map(\.account.name) == ["alice"] && !shown.collection.isDiscoverable)
                #expect(!restored.relationships.canCollect("carol", in: id, for: bob))
            }
            // A state of release 0.3.0 knows no collections, and must not remove them.
            try await restore(backup, after: blog) {
                $0.rights = CarriedRights()
            } _: { restored in
                let shown = try restored.relationships.collection(id, for: nil)
                #expect(shown.people.count == 2)
            }
        }
    }

    @Test("A calendar's address goes on working, unless it was revoked", arguments: [false, true])
    func calendarAddress(isRevoked: Bool) async throws {
        try await TestMicroblog.use { test in
            let (calendars, bob) = (test.microblog.events.calendars, try await test.signIn("bob"))
            try await calendars.createAddress(as: bob)
            let (code, backup) = (try await calendars.code(of: bob), try await TestBackup(of: test.store))
            if isRevoked { try await calendars.revokeAddress(as: bob) }
            try await restore(backup, after: test.microblog) { restored in
                let found = try await restored.events.calendars.code(of: bob)
                #expect(code != nil && found == (isRevoked ? nil : code))
            }
        }
    }

    @Test("A weekly event goes on as the backup has it")
    func series() async throws {
        try await TestRehearsal.use { club in
            let backup = try await TestBackup(of: club.test.store)
            try await club.change(as: club.bob) { $0.isWeekly = false }
            try await restore(backup, after: club.blog) { restored in
                #expect(restored.index.read { $0.events.series(dueAt: .distantFuture, limit: 2) } == [club.id])
            }
        }
    }

    @Test("A later rule that only refuses pictures applies again")
    func pictures() async throws {
        try await FederatedMicroblog.use { site in
            let backup = try await TestBackup(of: site.test.store)
            var rule = HostRule(.accept, "c.example")
            rule.refusesPictures = true
            try await site.federationAdmin.set(rule, by: site.alice)
            try await restore(backup, after: site.blog) { restored in
                let found = try await restored.federationAdmin.rule(for: "c.example")
                #expect(found?.rule == rule)
            }
        }
    }
}
