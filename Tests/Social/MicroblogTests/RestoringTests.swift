import BlogIndexing
@testable import BlogOperations
@testable import BlogStore
import Federation
@testable import IndexFixtures
@testable import Microblog
@testable import MicroblogFixtures
import Synchronization
import TestIDs
import Testing
import TupleSpace
import Waiting

@Suite("A restored site")
struct RestoringTests {
    /// Gives the body another server of the same site, which has just been restored from a backup. The present tuples are those of the backup.
    /// - Parameter later: changes the present state to the one that the site had last.
    private func restore(
        _ test: TestMicroblog, cluster: String = "c1", from later: (inout LatestState) -> Void = { _ in },
        _ body: (Microblog) async throws -> Void
    ) async throws {
        var state = try await test.microblog.restoring.latestState()
        let now = state.time + 1
        later(&state)
        var settings = Microblog.Settings()
        let secret = try await test.microblog.database.clusterSecret()
        settings.restored = RestoredData(cluster: cluster, time: now, later: state.encoded(secret))
        let blog = Microblog(store: ActionCheckingStore(test.store, test.actions), settings: settings)
        let running = Task { await blog.run() }
        defer { running.cancel() }
        try await eventually("the restore is finished") {
            try await blog.restoring.storedOrigin(.linearizable)?.restored == now
        }
        try await body(blog)
    }

    @Test("The latest state can be read again, but not if it is damaged or of another site")
    func encoding() async throws {
        try await TestMicroblog.use { test in
            _ = try await test.microblog.posts.post(.init(message: "hello"), as: try await test.signIn("bob"))
            var state = try await test.microblog.restoring.latestState()
            state.tokens = [Secret().digest, Secret().digest]
            state.reasons = ["mallory": "spam"]
            state.lastBackup = Backup(file: "/backups/x", machine: "atlas")
            #expect(state.posts.count == 1 && state.sessions.count == 1 && state.accounts.count == 4)
            #expect(state.passwords.count == 4)
            var bytes = state.encoded([1, 2, 3])
            #expect(LatestState(bytes, [1, 2, 3]) == state)
            #expect(LatestState(bytes, [1, 2, 4]) == nil && LatestState([], [1, 2, 3]) == nil)
            #expect(LatestState(Array(bytes.dropLast()), [1, 2, 3]) == nil)
            bytes[bytes.count / 2] ^= 1
            #expect(LatestState(bytes, [1, 2, 3]) == nil)
        }
    }

    @Test("Blocks, mutes and rules from after the backup hold")
    func laterBlocks() async throws {
        try await FederatedMicroblog.use { site in
            await site.receive(.follow("bob"))
            try await restore(site.test) { later in
                for fact in [Fact.block(by: "bob", "bea@b.example"), .mute(by: "bob", "alice")] {
                    later.blocks.add(.init(space: fact.space, fields: fact.fields))
                }
                later.rules = [HostRule(.block, "c.example")]
            } _: { blog in
                let relationship = blog.relationships.relationship(of: "bob", to: "bea@b.example")
                #expect(
                    relationship.isBlocking && !relationship.isFollowedBy
                        && blog.federation.isBlocked(host: "c.example"))
                let state = try await blog.restoring.latestState()
                #expect(state.blocks.all.count == 2 && state.rules.count == 1)
            }
        }
    }

    @Test("A removed e-mail address stays removed, a new one stays, and mails are not sent again")
    func mailboxes() async throws {
        try await TestMicroblog.use { test in
            let mail = QueuedMail(name: "bob", address: "old@example.org", subject: "Hello", body: .bytes([]), time: 1)
            for fields in [Mailbox(of: "bob", address: mail.address, language: "en").fields, mail.fields] {
                try await test.microblog.database.commit(BlogTransaction([.write(fields, to: BlogSpaces.credentials)]))
            }
            let new = Mailbox(of: "alice", address: "new@example.org", language: "de")
            try await restore(test) { later in
                later.mailboxes = [
                    "alice": new, "nobody": Mailbox(of: "nobody", address: "n@example.org", language: "en"),
                ]
            } _: { blog in
                let (state, overview) = (try await blog.restoring.latestState(), try await blog.mail.overview())
                #expect(state.mailboxes == ["alice": new])
                #expect(overview.waiting.isEmpty && overview.failed.map(\.problem) == [.restored])
            }
        }
    }

    @Test("A site that was closed after the backup closes again, and does not federate")
    func laterClosing() async throws {
        try await FederatedMicroblog.use { site in
            try await restore(site.test) { later in
                later.access = .closed
            } _: { blog in
                #expect(blog.access.isClosed && blog.federation.setting?.state == .off)
                let state = try await blog.restoring.latestState()
                #expect(state.access == .closed)
            }
        }
    }

    @Test("Later rules for sign-up, spam and second factors still apply, and a later blocklist can be taken back")
    func safeguards() async throws {
        try await FederatedMicroblog.use { site in
            let (staff, address) = (Administrator.operator("a test"), "https://lists.example/one")
            var (spam, listed) = (SpamRules(), HostRule(.block, "b.example"))
            (spam.words, listed.isListed) = (["coins"], true)
            let all: [[Value]] = [
                [.string("sign-up"), .string("closed")], spam.fields, StaffFactorRule.requirement,
                [.string("blocklist"), .string(address)],
            ]
            try await restore(site.test) { later in
                (later.safeguards, later.rules) = (all, [listed])
            } _: { blog in
                let state = try await blog.restoring.latestState()
                #expect(state.safeguards == all && state.rules == [listed])
                try await blog.blocklists.unsubscribe(address, by: staff)
                let rules = try await blog.federationAdmin.storedRules()
                #expect(rules.isEmpty)
            }
        }
    }

    @Test("Going back keeps a later plan of the backups if that is longer", arguments: [(30, 30), (3, 7)])
    func backupPlan(later kept: Int, expected: Int) async throws {
        try await TestMicroblog.use { test in
            try await restore(test) { later in
                later.safeguards.append(BackupPlan(isNightly: true, kept: kept).fields)
            } _: { blog in
                let plan = try await blog.backups.plan()
                #expect(plan.kept == expected && plan.isNightly)
            }
        }
    }

    @Test("Programs' spaces that were closed to members after the backup close again")
    func programAccess() async throws {
        let closed: [Value] = [.string("spaces of programs"), .string("closed")]
        try await TestMicroblog.use { test in
            #expect(try await !test.microblog.programAccess.isClosed())
            try await restore(test) { later in
                later.safeguards.append(closed)
            } _: { blog in
                let (state, isOpen) = (
                    try await blog.restoring.latestState(), try await !blog.programAccess.isClosed()
                )
                #expect(state.safeguards.contains(closed) && !isOpen)
            }
        }
    }

    @Test("The policies of an earlier release's latest state do not undo the private defaults")
    func earlierPolicies() async throws {
        try await TestMicroblog.use { test in
            try await test.microblog.access.set(.members, by: .operator("a test"))
            try await test.microblog.programAccess.close()
            try await restore(test) { later in
                later.rights?.tags = nil
                later.rights?.policies = Dictionary(
                    uniqueKeysWithValues: BlogPolicies.all.map { ($0.space, $0.policy) })
                later.rights?.policies[""] = BlogPolicies.fallback
                later.rights?.policies["names"] = Policy()
            } _: { blog in
                #expect(try await blog.programAccess.isClosed())
                for space in [BlogSpaces.accounts, "names"] {
                    let refusal = await #expect(throws: Failure.self, "\(space)") {
                        try await test.raw(nil).count(Template([.any]), in: space)
                    }
                    #expect(refusal?.code == .notAllowed)
                }
                let adaptors = try await test.store.acting(as: .operator).policy(of: BlogSpaces.adaptors).policy
                #expect(adaptors == BlogPolicies.adaptors)
            }
        }
    }

    @Test("The site keeps the id of its first cluster, however often it is restored")
    func siteID() async throws {
        try await TestMicroblog.use { test in
            #expect(await test.microblog.restoring.siteID(in: "c1") == "c1")
            try await restore(test) { #expect(await $0.restoring.siteID(in: "c2") == "c1") }
            try await restore(test, cluster: "c2") { #expect(await $0.restoring.siteID(in: "c3") == "c1") }
            // Another server learns it from the tuplespace.
            try await eventually("the index has it") { await test.microblog.restoring.siteID(in: "c3") == "c1" }
        }
    }

    @Test("People who signed in after the backup stay signed in, unless they lost their account")
    func laterSessions() async throws {
        try await TestMicroblog.use { test in
            let secrets = [Secret(), Secret(), Secret()]
            try await restore(test) { later in
                for (name, secret) in zip(["bob", "mallory", "nobody"], secrets) {
                    later.sessions[secret.digest] = SessionRecord(
                        id: test.microblog.clock.firstID(at: later.time), digest: secret.digest,
                        name: AccountName(name),
                        kind: .browser, application: "a test")
                }
                later.accounts["mallory"]?.standing = .suspended
            } _: { blog in
                var names: [AccountName?] = []
                for secret in secrets { names.append(try await blog.sessions.user(showing: secret.text)?.name) }
                #expect(names == ["bob", nil, nil])
            }
        }
    }

    @Test("A session that had ended before the backup stays ended, even if the latest state is from before that")
    func endedBeforeBackup() async throws {
        try await TestMicroblog.use { test in
            let secret = Secret()
            _ = try await test.microblog.posts.post(
                .init(message: "my phone is gone"), as: try await test.signIn("bob"))
            try await restore(test) { later in
                later.sessions[secret.digest] = SessionRecord(
                    id: test.microblog.clock.firstID(at: later.time - 86_400_000), digest: secret.digest, name: "bob",
                    kind: .browser, application: "a stolen phone")
            } _: { blog in
                let thief = try await blog.sessions.user(showing: secret.text)
                #expect(thief == nil)
            }
        }
    }

    @Test(
        "The last backup is taken from the latest state, because a backup records only the one before it")
    func lastBackup() async throws {
        try await TestMicroblog.use { test in
            let (site, time) = (test.microblog.site, test.microblog.clock.now + 86_400_000)
            try await site.remember(Backup(file: "first", machine: "atlas"))
            let (latest, first) = (try await test.microblog.restoring.latestState(), try await site.lastBackup())
            #expect(latest.lastBackup == first && first?.file == "first")
            try await restore(test) {
                $0.lastBackup = Backup(file: "second", machine: "atlas")
                $0.lastBackup?.time = time
            } _: { blog in
                let last = try await blog.site.lastBackup()
                #expect(last?.file == "second" && last?.time == time)
            }
        }
    }

    @Test("The next nightly backup does not wait for the server that made the restored one")
    func backupClaim() async throws {
        try await TestMicroblog.use { test in
            #expect(try await test.microblog.backups.claim.take(for: .seconds(600)))
            try await restore(test) { blog in
                let state = try await blog.backups.claim.state()
                #expect(state == .free)
            }
        }
    }

    @Test("Somebody who was suspended after the backup still learns the reason")
    func reason() async throws {
        try await TestMicroblog.use { test in
            let (accounts, alice) = (test.microblog.accounts, try await test.signIn("alice"))
            for name in ["bob", "mallory"] as [AccountName] {
                _ = try await accounts.setStanding(.suspended, of: name, by: alice, reason: "spam")
            }
            // An operator's change has no reason.
            _ = try await accounts.change("bob", byOperator: "operator", standing: .suspended)
            #expect(try await test.microblog.auditLog.suspensionReasons() == ["mallory": "spam"])
            // In the backup, mallory is not suspended.
            _ = try await accounts.setStanding(.active, of: "mallory", by: alice)
            try await restore(test) {
                $0.accounts["mallory"]?.standing = .suspended
            } _: { blog in
                let reason = try await blog.auditLog.suspensionReason(of: "mallory")
                #expect(blog.accounts.account(named: "mallory")?.standing == .suspended && reason == "spam")
            }
        }
    }

    @Test("A token that was revoked after the backup is revoked again, and others stay")
    func tokens() async throws {
        try await TestMicroblog.use { test in
            let admin = test.microblog.database.admin
            let (revoked, kept) = (Secret().digest, Secret().digest)
            for digest in [revoked, kept] { _ = try await admin.setToken(TokenRecord(digest: digest, user: "bob")) }
            try await restore(test) {
                $0.tokens.remove(revoked)
            } _: { blog in
                let (left, actions) = (try await admin.allTokens(), try await blog.restoring.undoneActions())
                #expect(left.map(\.digest) == [kept])
                #expect(actions.map(\.kind) == [.token] && actions.map(\.name) == ["bob"], "\(actions)")
            }
        }
    }

    @Test("A restore that failed midway leaves tokens and passwords alone that are newer than the first attempt")
    func secondAttempt() async throws {
        try await TestMicroblog.use { test in
            let (blog, admin) = (test.microblog, test.microblog.database.admin)
            let (revoked, new) = (Secret().digest, Secret().digest)
            _ = try await admin.setToken(TokenRecord(digest: revoked, user: "bob"))
            var later = try await blog.restoring.latestState()
            let time = later.time + 1
            later.tokens.remove(revoked)
            let newer = try await PasswordHasher(cost: .init(rounds: 4)).hash("another horse on a battery")
            later.passwords["carol"] = newer.fields(key: "carol")
            var settings = Microblog.Settings()
            settings.restored = RestoredData(
                cluster: "c1", time: time, later: later.encoded(try await blog.database.clusterSecret()))
            let store = InterruptedStore(test.store)
            let refusals = Mutex(0)
            store.interruption.refuse { operation in
                guard "\(operation)".contains("restore the site") else { return nil }
                refusals.withLock { $0 += 1 }
                return Failure(.noLeader, "a test")
            }
            let other = Microblog(store: store, settings: settings)
            let running = Task { await other.run() }
            defer { running.cancel() }
            try await eventually("the first attempt fails") { refusals.withLock { $0 } > 0 }
            _ = try await admin.setToken(TokenRecord(digest: new, user: "bob"))
            _ = try await blog.sessions.resetPassword(
                of: "carol", to: "a third horse on a battery", byOperator: "a test")
            store.interruption.refuse { _ in nil }
            try await eventually("the restore is finished") {
                try await blog.restoring.storedOrigin(.linearizable)?.restored == time
            }
            #expect(try await admin.allTokens().map(\.digest) == [new])
            _ = try await blog.sessions.signIn(name: "carol", password: "a third horse on a battery", application: "")
            #expect(try await blog.restoring.undoneActions().map(\.kind) == [.password, .token])
        }
    }

    @Test("Admins see the actions that a restore undid and can redo them; revoked access stays revoked meanwhile")
    func undone() async throws {
        try await TestMicroblog.use { test in
            let blog = test.microblog
            _ = try await blog.accounts.create(
                name: "dora", password: TestMicroblog.password, role: .moderator, by: "a test")
            let (alice, bob, carol) = (
                try await test.signIn("alice"), try await test.signIn("bob"), try await test.signIn("carol")
            )
            let stays = try await blog.posts.post(.init(message: "stays"), as: bob)
            _ = try await blog.posts.post(.init(message: "a mistake"), as: bob)
            let newer = try await PasswordHasher(cost: .init(rounds: 4)).hash("another horse on a battery")
            try await restore(test) { later in
                later.sessions[carol.session.digest] = nil
                later.accounts["mallory"]?.standing = .suspended
                later.accounts["dora"]?.role = .user
                later.packedPosts = PackedIDs([stays])
                later.passwords["carol"] = newer.fields(key: "carol")
            } _: { blog in
                let actions = try await blog.restoring.undoneActions()
                #expect(actions.map(\.kind) == [.password, .role, .suspension, .signOut, .deletedPosts], "\(actions)")
                #expect(actions.map(\.name) == ["carol", "dora", "mallory", "carol", "bob"])
                #expect(actions.last?.detail == "a mistake")
                #expect(blog.index.user(by: carol.session.digest) == nil)
                #expect(blog.accounts.account(named: "mallory")?.standing == .suspended)
                #expect(blog.accounts.account(named: "dora")?.role == .user)
                await expectProblem(.notAllowed) {
                    _ = try await blog.sessions.signIn(
                        name: "carol", password: TestMicroblog.password, application: "")
                }
                await expectProblem(.notAllowed) { try await blog.restoring.doAllAgain(by: bob) }
                try await blog.restoring.doAgain(actions[4].id, by: alice)
                #expect(try await blog.restoring.undoneActions().count == 4)
                try await blog.restoring.doAllAgain(by: alice)
                #expect(try await blog.restoring.undoneActions().isEmpty)
                #expect(blog.accounts.account(named: "mallory")?.standing == .suspended)
                #expect(blog.accounts.account(named: "dora")?.role == .user)
                #expect(blog.index.user(by: carol.session.digest) == nil)
                #expect(blog.index.read { $0.localPosts.newest(9).sorted() } == [stays])
                _ = try await blog.sessions.signIn(
                    name: "carol", password: "another horse on a battery", application: "")
            }
        }
    }

    @Test(
        "A large site withholds an old post that was deleted, and stays closed if its state may miss removals",
        arguments: [false, true])
    func largeSite(missesRemovals: Bool) async throws {
        try await TestMicroblog.use { test in
            let bob = try await test.signIn("bob")
            var posts: [TupleID] = []
            for _ in 0..<3 { posts.append(try await test.microblog.posts.post(.init(message: "hi"), as: bob)) }
            try await restore(test) { later in
                later.packedPosts = PackedIDs([posts[2]])
                later.older = .init(
                    below: posts[2], count: 1, removed: [posts[0]], since: missesRemovals ? later.time + 1 : 0)
            } _: { blog in
                let (actions, stage) = (try await blog.restoring.undoneActions(), try await blog.restoring.stage())
                #expect(actions.map(\.posts) == [[posts[0]]])
                #expect(blog.index.read { $0.localPosts.newest(9).sorted() } == Array(posts[1...]))
                #expect(stage == (missesRemovals ? .awaitsAdmin : nil))
            }
        }
    }

    @Test("Deleted posts of somebody who was suspended are deleted again")
    func deletedSpam() async throws {
        try await TestMicroblog.use { test in
            let (alice, carol) = (try await test.signIn("alice"), try await test.signIn("carol"))
            _ = try await test.microblog.posts.post(.init(message: "buy this"), as: carol)
            try await restore(test) { later in
                later.accounts["carol"]?.standing = .suspended
                later.packedPosts = PackedIDs()
            } _: { blog in
                let actions = try await blog.restoring.undoneActions()
                #expect(actions.map(\.kind) == [.suspension, .deletedPosts], "\(actions)")
                try await blog.restoring.doAllAgain(by: alice)
                #expect(blog.index.read { $0.localPosts.newest(9) }.isEmpty)
            }
        }
    }

    @Test("A deleted account is deleted again, and a backup that is newer than the other state learns nothing from it")
    func deletedAccount() async throws {
        try await TestMicroblog.use { test in
            let alice = try await test.signIn("alice")
            try await restore(test) {
                $0.accounts["carol"]?.standing = .deleted
            } _: { blog in
                let actions = try await blog.restoring.undoneActions()
                #expect(actions.map(\.kind) == [.deletedAccount])
                try await blog.restoring.doAllAgain(by: alice)
                #expect(blog.accounts.account(named: "carol") == nil)
            }
            try await restore(test) { later in
                later.sessions = [:]
                later.time = later.time - .days(1)
            } _: { blog in
                let actions = try await blog.restoring.undoneActions()
                #expect(actions.isEmpty)
            }
        }
    }
}
