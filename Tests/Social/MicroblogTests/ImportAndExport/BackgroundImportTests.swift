import AccountArchives
import BlogIndexing
@testable import BlogOperations
import BlogStore
import Federation
import Localization
@testable import Microblog
@testable import MicroblogFixtures
import Synchronization
import Testing
import TupleJSON
import TupleSpace
import Waiting

/// Other instances, which are down at first. They have everybody but `nobody`, and every post.
private final class Instances: RemoteFinder {
    let blog: Microblog
    let isUp = Atomic(false)
    let searches = Atomic(0)

    init(for blog: Microblog) {
        self.blog = blog
        blog.federation.use(self)
    }

    func search(_ address: RemoteAddress) async -> RemoteFinding {
        searches.add(1, ordering: .relaxed)
        if address == .name("nobody@c.example") { return .nothing }
        return isUp.load(ordering: .relaxed) ? await find(address) : .silence
    }

    func find(_ address: RemoteAddress) async -> RemoteFinding {
        do {
            switch address {
            case .name(let handle):
                var person = FederatedMicroblog.person(String(handle.prefix { $0 != "@" }))
                if handle == "moved@b.example" { person.successor = "https://c.example/new" }
                try await blog.federation.remember(person)
                return .person(AccountName(handle))
            case .url(let url):
                if let handle = address.suggestedName { return await find(.name(handle)) }
                let note = FetchedNote(try FederatedMicroblog.note("hi", id: url), by: FederatedMicroblog.person("bea"))
                return try await blog.inbox.store([note])[0].map { .post($0) } ?? .silence
            }
        } catch {
            return .silence
        }
    }

    func refresh(_ person: RemotePerson) async {}
    func completeThread(around post: TupleID) async {}
    func send(_ activity: JSON, to inbox: String) async -> Bool { false }

    func pass(afterDays days: Int = 0) async throws {
        for run in try await blog.imports.queue.runs() {
            try await ImportWorker(blog.imports).pass(run, blog.database.permit(at: blog.clock.now + .days(days)))
        }
    }

    func comeBack() async throws {
        isUp.store(true, ordering: .relaxed)
        try await pass()
    }
}

@Suite("Imports in the background")
struct BackgroundImportTests {
    private let bea: AccountName = "bea@b.example"
    private let eve: AccountName = "eve@b.example"
    private let post = "https://b.example/p/1"

    /// One entry of each kind.
    private var file: AccountExport {
        var file = AccountExport()
        (file.following, file.muted, file.blocked, file.personal.endorsed) = ([bea], [bea], [eve], [bea])
        var options = FollowOptions()
        (options.hidesBoosts, options.hearsMuted, options.languages) = (true, true, ["de", "fr"])
        file.followOptions[bea] = options
        file.personal.add(bea, toList: "=Crew; all")
        file.personal.notes = [.init(user: bea, text: "says \"hi\",\noften")]
        file.bookmarks = [.init(id: post, user: "")]
        return file
    }

    private func whileWaiting(_ body: (FederatedMicroblog, Instances, ImportQueue) async throws -> Void) async throws {
        try await FederatedMicroblog.use { site in
            let instances = Instances(for: site.blog)
            let result = try await site.blog.imports.importData(file, as: site.bob)
            #expect(result.waiting == 7 && result.leftOut.isEmpty, "\(result)")
            try await body(site, instances, site.blog.imports.queue)
        }
    }

    @Test("every kind of entry arrives when its instance is back, without a session")
    func everyKind() async throws {
        try await whileWaiting { site, instances, queue in
            #expect(site.blog.relationships.relationship(of: "bob", to: eve).isBlocking)
            try await site.blog.sessions.signOut(site.bob)
            try await instances.comeBack()
            #expect(try await queue.progress(of: "bob") == ImportProgress(total: 7, waiting: 1, failed: 0))
            #expect(try await site.takeEntries().contains { $0.action == .block && $0.to == [eve.text] })
            await site.receive(.accept("bob"))
            try await instances.pass()
            let own = try await site.blog.exports.export(of: site.bob.account)
            #expect(own.following == [bea] && own.muted == [bea] && own.blocked == [eve] && own.bookmarks.count == 1)
            #expect(own.followOptions == file.followOptions && own.personal == file.personal)
            #expect(try await queue.runs().isEmpty)
        }
    }

    @Test("a profile's address finds its person, known or not, and a block by it holds at once")
    func profileAddresses() async throws {
        try await FederatedMicroblog.use { site in
            let (instances, people) = (Instances(for: site.blog), site.blog.relationships)
            try await site.blog.federation.remember(FederatedMicroblog.person("ann"))
            var file = AccountExport()
            file.following = ["https://b.example/@ann", "b.example/@bea/media"]
            file.blocked = ["https://b.example/users/eve"]
            let result = try await site.blog.imports.importData(file, as: site.bob)
            #expect(result.waiting == 2 && result.leftOut.isEmpty, "\(result)")
            #expect(people.relationship(of: "bob", to: "ann@b.example").hasAsked)
            #expect(people.relationship(of: "bob", to: eve).isBlocking)
            try await instances.comeBack()
            #expect(people.relationship(of: "bob", to: bea).hasAsked)
        }
    }

    @Test("a move to an unknown account is a failure that names it", arguments: [false, true])
    func moved(isKnown: Bool) async throws {
        try await FederatedMicroblog.use { site in
            let instances = Instances(for: site.blog)
            if isKnown { _ = await instances.find(.name("moved@b.example")) }
            var file = AccountExport()
            file.following = ["moved@b.example"]
            _ = try await site.blog.imports.importData(file, as: site.bob)
            try await instances.comeBack()
            let reasons = try await site.blog.imports.queue.rows(of: "bob", .failed).map { $0.failure?.description }
            #expect(reasons == ["moved@b.example has moved. Follow https://c.example/new instead."])
            #expect(!site.blog.relationships.relationship(of: "bob", to: "moved@b.example").hasAsked)
        }
    }

    @Test("a server that did not get the file continues by itself")
    func otherServer() async throws {
        try await FederatedMicroblog.use { site in
            var row = ImportRow(.follow, bea.text)
            row.added = site.blog.clock.now
            _ = try await site.blog.imports.queue.add([row], retrying: [], due: row.added, as: site.bob)
            let instances = Instances(for: site.blog)
            instances.isUp.store(true, ordering: .relaxed)
            try await eventually("Bob follows") {
                instances.blog.relationships.relationship(of: "bob", to: bea).hasAsked
            }
        }
    }

    @Test("missing people fail at once, unreachable ones after the stated time, and all are named")
    func failures() async throws {
        try await FederatedMicroblog.use { site in
            let (instances, queue) = (Instances(for: site.blog), site.blog.imports.queue)
            var file = AccountExport()
            file.following = (1...25).flatMap { [AccountName("p\($0)@b.example"), AccountName("p\($0)")] }
            file.muted = ["nobody@c.example"]
            for _ in 1...2 { _ = try await site.blog.imports.importData(file, as: site.bob) }
            try await instances.pass(afterDays: ImportRecords.retryDays - 1)
            let progress = try await queue.progress(of: "bob")
            #expect(progress.waiting == 25 && progress.failed == 26)
            try await instances.pass(afterDays: ImportRecords.retryDays + 1)
            let failed = try await queue.rows(of: "bob", .failed)
            #expect(failed.map { AccountName($0.address) }.sorted() == (file.following + file.muted).sorted())
            #expect(failed.count { $0.failure == "Entries whose instance could not be reached" } == 25)
        }
    }

    @Test("an unreachable instance is not asked for each of its people")
    func fewSearches() async throws {
        try await FederatedMicroblog.use { site in
            let instances = Instances(for: site.blog)
            await ImportPass(site.blog.imports, of: "bob", session: site.bob).run(
                (1...100).map { ImportRow(.follow, "p\($0)@b.example") })
            let searches = instances.searches.load(ordering: .relaxed)
            #expect((5...21).contains(searches))
        }
    }

    @Test("a late entry does not undo what the member has chosen since")
    func laterChoices() async throws {
        try await whileWaiting { site, instances, queue in
            let (relationships, bob) = (site.blog.relationships, site.bob)
            // Keeps the server's own worker from applying the rows once Bea is known.
            let claim = Claim(.accountImport(account: .id(bob.account.id)), of: site.blog.database)
            try await eventually("the import is claimed") { try await claim.take(for: .seconds(600)) }
            _ = await instances.find(.url(post))
            let id = try #require(site.federation.post(uri: post)?.id)
            for isSet in [true, false] {
                for relation in [Relation.follow, .mute] {
                    try await relationships.relate(bea, relation, isSet, as: bob)
                }
                try await relationships.note(isSet ? "mine" : "", on: bea, as: bob)
                _ = try await site.blog.posts.mark(id, .bookmark, isSet, as: bob)
            }
            try await relationships.relate(eve, .block, false, as: bob)
            let chosen = try await site.blog.exports.export(of: bob)
            try await instances.comeBack()
            #expect(try await site.blog.exports.export(of: bob) == chosen)
            #expect(try await queue.rows(of: "bob", nil).isEmpty)
        }
    }

    @Test("a stop keeps a row that is under way from being written")
    func underWay() async throws {
        try await whileWaiting { site, instances, queue in
            let row = ImportRow(.mute, bea.text)
            let user = try #require(ImportPass(site.blog.imports, of: "bob").user(for: row))
            try await queue.stop(as: site.bob)
            let finding = await instances.find(.name(bea.text))
            await #expect(throws: BlogError.signedOut) {
                try await RowWriter(imports: site.blog.imports, row: row, user: user).write(finding, isLast: false)
            }
        }
    }

    @Test("the file of a stopped import has no formulas, and continues the import")
    func stopped() async throws {
        try await whileWaiting { site, instances, queue in
            try await queue.stop(as: site.bob)
            try await instances.comeBack()
            #expect(!site.blog.relationships.relationship(of: "bob", to: bea).hasAsked)
            let text = FailureFile.text(try await queue.rows(of: "bob", .failed)) { $0.description }
            #expect(text.contains("'=Crew") && text.contains("when you stopped"))
            var reader = AccountFileReader(address: FederatedMicroblog.address)
            try reader.add(Array(text.utf8))
            try reader.end(fileName: "blocked.csv")
            #expect(reader.export == file)
            _ = try await site.blog.imports.importData(reader.export, as: site.bob)
            try await instances.pass()
            #expect(site.blog.relationships.relationship(of: "bob", to: bea).hasAsked)
            #expect(try await queue.progress(of: "bob").failed == 0)
            #expect(try await site.takeEntries().contains { $0.action == .block })
        }
    }

    @Test("fetched and known bookmarks keep their order")
    func order() async throws {
        try await FederatedMicroblog.use { site in
            let instances = Instances(for: site.blog)
            var file = AccountExport()
            file.bookmarks = (1...6).map { .init(id: "https://b.example/p/\($0)", user: "") }
            _ = await instances.find(.url(file.bookmarks[3].id))
            instances.isUp.store(true, ordering: .relaxed)
            _ = try await site.blog.imports.importData(file, as: site.bob)
            try await instances.pass()
            let ids = file.bookmarks.map { site.federation.post(uri: $0.id)?.id.description ?? "" }
            #expect(try await site.blog.exports.export(of: site.bob).bookmarks.map(\.id) == ids)
        }
    }

    @Test("a restore turns waiting entries into failures")
    func restore() async throws {
        try await whileWaiting { site, _, _ in
            let state = try await site.blog.restoring.latestState().encoded(site.blog.database.clusterSecret())
            try await TestBackup(of: site.test.store).restore(later: state) { blog in
                try await Instances(for: blog).pass()
                let failed = try await blog.imports.queue.rows(of: "bob", .failed)
                #expect(failed.count { $0.failure?.description.contains("restored") == true } == 7)
            }
        }
    }

    @Test("entries beyond the member's share are reported, and others can still write")
    func share() async throws {
        try await FederatedMicroblog.use(memoryLimit: 8 << 20, level: FeatureLevels.highest) { site in
            let instances = Instances(for: site.blog)
            var file = AccountExport()
            let text = String(repeating: "x", count: 8_000)
            file.personal.notes = (1...600).map { .init(user: AccountName("p\($0)@b.example"), text: text) }
            let result = try await site.blog.imports.importData(file, as: site.bob)
            let refused = try #require(result.leftOut.reasons.first)
            #expect(result.waiting + refused.count == 600 && result.hasUnlistedFailures)
            _ = try await site.blog.posts.post(.init(message: "room for me"), as: site.alice)
            try await instances.blog.imports.queue.stop(as: site.bob)
            try await instances.blog.imports.queue.clearFailures(as: site.bob)
            #expect(try await site.blog.imports.queue.rows(of: "bob", nil).isEmpty)
        }
    }

    @Test("the pauses grow to six hours, and a wrong clock does not prolong them")
    func pauses() {
        let (run, later) = (ImportRun(user: "bob", progressed: .epoch, due: .epoch), WallTime.epoch + .days(3))
        #expect(run.postponed(at: later, hasProgressed: true).due == later + .seconds(30))
        let next = run.postponed(at: later, hasProgressed: false)
        #expect(next.due == later + .hours(6) && !next.isDue(at: later) && next.isDue(at: .epoch))
    }
}
