import BlogIndexing
@testable import BlogSignIn
import OpenIDConnect
@testable import BlogStore
import Federation
@testable import Microblog
@testable import MicroblogFixtures
import Testing
import TupleSpace

/// Admin commands run the services without an index, and a read of it is an internal error. These tests call what the commands call, on a
/// site that federates and has people with sessions, posts and followers.
@Suite("An operator's actions need no index")
struct OperatorActionTests {
    private static let name: AccountName = "an operator"
    private static let staff = Administrator.operator(name)

    /// - Parameter body: gets the microblog as a command has it, and the running site.
    private func withCommand(_ body: (Microblog, FederatedMicroblog) async throws -> Void) async throws {
        try await FederatedMicroblog.use(level: FeatureLevels.highest) { site in
            let post = try await site.post("Tea, @alice? #tea")
            await site.receive(.follow("bob"))
            await site.receive(.post(try FederatedMicroblog.note("Free coins"), answers: nil))
            try await site.blog.relationships.relate("bob", .follow, true, as: site.alice)
            _ = try await site.blog.moderation.report("bob", [post], category: "spam", comment: "", as: site.alice)
            let subscription = PushSubscription(
                session: site.bob.session.digest, endpoint: "https://push.example/bob", key: [4], secret: [5],
                isStandard: true, alerts: ["mention"], policy: .followed, token: [6], origin: FederatedMicroblog.address
            )
            try await site.blog.notifications.push(subscription, of: site.bob)

            var settings = Microblog.Settings()
            settings.onAbsentIndexRead = { Issue.record("\($0) read the index") }
            try await body(Microblog(store: site.test.store, settings: settings), site)
        }
    }

    enum SignOut: CaseIterable { case suspension, decision, departure, newPassword, deletion, spamWave }

    @Test("Signing a user out ends their browser session and its push subscription", arguments: SignOut.allCases)
    func signingOut(by action: SignOut) async throws {
        try await withCommand { command, site in
            switch action {
            case .suspension: _ = try await command.accounts.change("bob", byOperator: Self.name, standing: .suspended)
            case .decision: try await command.decisions.decide(Measure(.suspension), about: "bob", by: Self.staff)
            case .departure: try await command.accounts.formerMembers.markAsLeft("bob", by: Self.staff)
            case .newPassword:
                _ = try await command.sessions.resetPassword(
                    of: "bob", to: "another horse, another day", byOperator: Self.name)
            case .deletion: _ = try await command.accounts.deleteAccount("bob", byOperator: Self.name)
            case .spamWave: #expect(try await command.spam.perform(.suspend, on: ["bob"], by: Self.staff).done == 1)
            }
            try await site.blog.database.catchUp(.linearizable)
            #expect(site.blog.index.user(by: site.bob.session.digest) == nil)
            let left = try await site.blog.database.readAll(PersonalRecord.Kind.push.template(), from: BlogSpaces.own)
            #expect(left.isEmpty)
        }
    }

    @Test("An operator sets the provider, and turning it off readmits no paused account")
    func provider() async throws {
        try await withCommand { command, site in
            let address = ServedAddress(server: "a", address: "https://blog.example")
            try await command.database.submit(BlogTransaction([.write(address.fields, to: BlogSpaces.settings)]))
            let key = try await site.blog.sessions.makeKey(
                name: "bob", password: TestMicroblog.password, application: "")
            let provider = OpenIDProvider(
                issuer: "https://id.example", authorizationEndpoint: "", tokenEndpoint: "", keySetEndpoint: "",
                userInfoEndpoint: nil, takesSecretInBody: false, scopes: [], authority: "")
            var settings = ProviderSettings(provider: provider, client: "starling", secret: "a secret")
            settings.label = "Team"
            _ = try await command.sessions.provider.set(settings, byOperator: Self.name)
            try await command.sessions.provider.setDays(30, by: Self.staff)
            #expect(try await site.blog.sessions.provider.settings()?.days == 30)

            _ = try await command.accounts.change("carol", byOperator: Self.name, role: .admin)
            let carol = try await site.test.signIn("carol")
            let invitation = try await site.blog.accounts.invite(as: .admin, by: carol)
            let link = try await site.blog.sessions.makePasswordLink(for: "mallory", by: carol)
            var leaver = ProviderVisit(of: "carol", at: command.clock.now)
            leaver.state = .paused
            try await site.blog.database.commit(BlogTransaction(leaver.replacement))
            await expectProblem(.notAllowed) { try await site.blog.accounts.check(invitation: invitation) }
            await expectProblem(.notAllowed) { _ = try await site.blog.sessions.account(choosingPasswordBy: link) }
            let bobsLink = try await site.blog.sessions.makePasswordLink(for: "bob", by: site.alice)

            var visit = ProviderVisit(of: "bob", at: command.clock.now)
            (visit.state, visit.keys) = (.paused, [key.user.session.digest])
            try await site.blog.database.commit(BlogTransaction(visit.replacement))
            try await site.blog.sessions.leavers.look()
            #expect(try await command.database.admin.allTokens().isEmpty)
            await expectProblem(.notAllowed) { _ = try await site.blog.sessions.user(showing: key.secret) }
            await expectProblem(.notAllowed) { _ = try await site.test.signIn("bob") }

            await expectProblem(.notAllowed) {
                _ = try await site.blog.sessions.choosePassword("quite another horse", by: bobsLink)
            }

            #expect(try await command.sessions.provider.turnOff(byOperator: Self.name).sorted() == ["bob", "carol"])
            await expectProblem(.notAllowed) { _ = try await site.test.signIn("bob") }
            for name in ["bob", "carol"] as [AccountName] {
                try await command.accounts.formerMembers.bringBack(name, by: Self.staff)
            }
            await expectProblem(.notAllowed) { try await site.blog.accounts.check(invitation: invitation) }
            await expectProblem(.notAllowed) { _ = try await site.blog.sessions.account(choosingPasswordBy: link) }
            #expect(try await command.database.admin.allTokens().isEmpty)
            _ = try await site.test.signIn("bob")
            #expect(try await command.mail.dependants() == 0)
        }
    }

    @Test("A new site has texts in mails, until an operator turns them off")
    func mailTexts() async throws {
        try await withCommand { command, _ in
            #expect(try await command.mail.texts(.linearizable) == .on)
            try await command.mail.setTexts(.off, by: Self.staff)
            #expect(try await command.mail.texts(.linearizable) == .off)
        }
    }

    @Test("Groups are created, changed, listed and deleted")
    func groups() async throws {
        try await withCommand { command, _ in
            let groups = command.groups
            try await groups.setMembersMayCreate(true, by: Self.staff)
            let id = try await groups.create(GroupSettings(title: "Choir"), owner: "alice", by: Self.staff)
            try await groups.add(["bob"], to: id, by: Self.staff)
            try await groups.setOwner("bob", true, of: id, by: Self.staff)
            try await groups.remove("alice", from: id, by: Self.staff)
            try await groups.change(id, to: GroupSettings(title: "Solo"), by: Self.staff)
            #expect(try await groups.members(of: groups.group(named: "solo").id).map(\.account.name) == ["bob"])
            try await groups.delete(id, by: Self.staff)
            #expect(try await groups.allGroups().map(\.id) == [.everybody])
            #expect(try await groups.deleted.all(for: Self.staff).map(\.title) == ["Solo"])
            try await groups.deleted.bringBack(id, by: Self.staff)
            #expect(try await groups.members(of: id).map(\.account.name) == ["bob"])
        }
    }

    @Test("Other instances learn that an account was suspended, and that it was deleted")
    func outbox() async throws {
        try await withCommand { command, site in
            let id = site.bob.account.id
            _ = try await site.takeEntries()
            _ = try await command.accounts.change("bob", byOperator: Self.name, standing: .suspended)
            _ = try await command.accounts.deleteAccount("bob", byOperator: Self.name)
            let entries = try await site.takeEntries().prefix(2)
            #expect(entries.map(\.action) == [.profile, .deleteAccount])
            #expect(entries.allSatisfy { $0.person == "bob" && $0.object == id })
        }
    }

    @Test("Users are warned and limited, and their appeals are answered; a remote account is not found")
    func moderation() async throws {
        try await withCommand { command, site in
            let decisions = command.decisions
            try await decisions.decide(Measure(.warning, text: "Be polite"), about: "bob", by: Self.staff)
            try await decisions.decide(Measure(.limit, days: 3), about: "bob", by: Self.staff)
            try await decisions.addNote("Apologized", about: "bob", by: Self.staff)
            #expect(try await decisions.notes(about: "bob", for: Self.staff).count == 1)
            let limit = try #require(try await decisions.decisions(about: "bob", for: Self.staff).first)
            try await site.blog.decisions.appeal(limit.id, text: "Unfair", as: site.bob)
            let appeal = try #require(try await decisions.openAppeals(for: Self.staff).first)
            try await decisions.answer(appealOf: appeal.id, isApproved: false, text: "No", by: Self.staff)
            #expect(try await decisions.lift(.limit, of: "bob", by: Self.staff) != nil)
            await expectProblem(.notFound) {
                try await decisions.addNote("Spam", about: "bea@b.example", by: Self.staff)
            }
        }
    }

    @Test("Accounts are approved, invited, promoted and counted")
    func accounts() async throws {
        try await withCommand { command, site in
            let accounts = command.accounts
            try await accounts.setSignUp(.approval, by: Self.name)
            for name in ["dora", "emil"] as [AccountName] {
                _ = try await site.blog.accounts.apply(
                    Applicant(name: name, reason: ""), .password(TestMicroblog.password))
            }
            let applicants = try await accounts.applicants()
            try #require(applicants.count == 2)
            _ = try await accounts.approve(applicants[0], by: Self.staff)
            try await accounts.reject(applicants[1], by: Self.staff)
            _ = try await accounts.create(name: "finn", password: TestMicroblog.password, role: .user, by: Self.name)
            _ = try await accounts.invite(Invitation(), byOperator: Self.name)
            _ = try await accounts.change("bob", byOperator: Self.name, role: .moderator)
            _ = try await command.sessions.makeDataTicket(for: "bob", byOperator: Self.name)
            _ = try await command.sessions.enrolment.reset("bob", by: Self.staff)
            try await command.oldLinks.trust("bob", true, byOperator: Self.name)
            _ = try await command.pictures.countPictures()
            _ = try await command.site.tupleUsage()
            #expect(try await accounts.readAccounts().count == 6)
        }
    }

    @Test("A spam wave is found, suspended and restored, and its words are refused")
    func spam() async throws {
        try await withCommand { command, _ in
            var query = SpamWave.Query()
            query.text = "coins"
            let authors = try await command.spam.find(query, by: Self.staff).authors.map(\.account.name)
            #expect(authors == ["bea@b.example"])
            #expect(try await command.spam.trial(words: ["coins"], links: [], by: Self.staff).refused == 1)
            for action in [SpamService.Action.suspend, .restore] {
                #expect(try await command.spam.perform(action, on: authors, by: Self.staff).done == 1)
            }
            _ = try await command.spam.changeRules(by: Self.staff) { $0.words = ["coins"] }
            #expect(try await command.spam.refusedPosts().isEmpty)
        }
    }

    @Test("The site's settings, topics, announcements and secrets are changed")
    func site() async throws {
        try await withCommand { command, _ in
            var site = try await command.site.readSite()
            site.name = "Rowers"
            try await command.site.setSite(site, privacy: "We keep little.", byOperator: Self.name)
            try await command.site.setAccent(try Colour(parsing: "#336699"), by: Self.staff)
            try await command.site.remove(.logo, by: Self.staff)
            try await command.previews.turn(on: false, byOperator: Self.name)
            for change in [TopicChange.restricted(true), .isPrivate(true), .poster("bob", true), .reader("bob", true)] {
                try await command.site.change("tea", change, by: Self.name)
            }
            #expect(try await command.site.rights(of: "tea").posters == ["bob"])
            try await command.announcements.publish("Regatta", by: Self.staff)
            let announcement = try #require(try await command.announcements.read().first)
            try await command.announcements.edit(announcement.id, text: "Regatta on Sunday", by: Self.staff)
            try await command.announcements.delete(announcement.id, by: Self.staff)
            try await command.access.set(.members, by: Self.staff)
            #expect(try await command.secrets.replace(byOperator: Self.name).replacesFederationKey)
            #expect(try await command.site.readSite().name == "Rowers")
        }
    }

    @Test("Instances are blocked by rules and lists, and federation is turned off")
    func federation() async throws {
        try await withCommand { command, _ in
            let admin = command.federationAdmin
            try await admin.change("b.example", RuleChange(.block), by: Self.staff)
            try await admin.removeRule(for: "b.example", byOperator: Self.name)
            let found = try await admin.prepareImport("b.example\nc.example\n", by: Self.staff)
            try await admin.applyImport(try #require(found.id), by: Self.staff)
            #expect(try await admin.storedRules().count == 2)
            try await command.blocklists.request("https://lists.example/list.csv", by: Self.staff)
            try await command.blocklists.unsubscribe("https://lists.example/list.csv", by: Self.staff)
            try await admin.changeSetting(by: Self.staff) { $0.needsSignatures = true }
            #expect(try await admin.refusals().isEmpty)
            try await admin.turnOff(byOperator: Self.name)
            _ = try await admin.overview(among: ["a"], in: "c1")
        }
    }
}
