import BlogActions
import BlogIndexing
import BlogJobs
import BlogModel
import BlogSignIn
import BlogStore
import BlogText
import BlogTimelines
import Localization
import RecordCoding
import Timeouts
import TupleSpace
import WebBasics

/// Finishes a restore, and keeps the site closed meanwhile (`RestoreStage`).
///
/// A restore that has replayed the copied log to its end needs no merge. One that went back has a `LatestState` from that end. This service then
/// applies each record's `RestoreRule`: it compares that state with the restored site, repeats the changes that protect people, and lists the rest
/// as `UndoneAction`s. After a failure it starts again from the top, so each step must be safe to repeat.
package struct RestoreService: BlogService {
    package let database: BlogDatabase
    let sessions: SessionService
    let posts: PostService
    let accounts: AccountService
    let backups: BackupService
    /// The server's data directory; nil in tests.
    let data: String?
    /// Nil if this server did not begin with the data of another cluster.
    let restored: RestoredData?
    let note: RestoreNote?
    /// See `stage()`.
    let isOver = Latch()

    package init(
        database: BlogDatabase, sessions: SessionService, posts: PostService, accounts: AccountService,
        backups: BackupService, data: String?, restored: RestoredData?
    ) {
        self.database = database
        self.sessions = sessions
        self.posts = posts
        self.accounts = accounts
        self.backups = backups
        self.data = data
        self.restored = restored
        note = restored.map { RestoreNote($0.later) }
    }

    // MARK: - After a restore

    /// Finishes the restore with which this server began, if that was not done before.
    package func finishRestore() async {
        guard let restored else { return }
        var pauses = BackOff(from: .milliseconds(200), upTo: .seconds(1))
        while !Task.isCancelled {
            if await log.attempt(to: "finish the restore", { try await finish(restored) }) != nil { return }
            // The cluster may have no leader yet, and does not tell when it has one.
            await Task.pause(for: pauses.next())
        }
    }

    private func finish(_ restored: RestoredData) async throws {
        let known = try await storedOrigin(.linearizable)
        guard known?.restored != restored.time else { return }
        try await database.submit(BlogTransaction(RestoreStage.steps(to: .running)))
        // Do this first, before people add new ones.
        let tokens = try await tokensOfBackup(restored)
        let keepsMail = note?.isComplete == true
        if !keepsMail { try await MailQueue(database: database).giveUp(before: restored.time, .restored) }
        let isEndOfLog = note?.isEndOfLog == true
        // In the time that is lost or unknown, people may have used links, and servers may have sent postponed pushes.
        let keepsLinks = isEndOfLog && note?.reach?.isRecent(at: clock.now) == true
        let links = keepsLinks ? 0 : try await database.dropOneTimeRecords(before: restored.time)
        if !keepsLinks {
            try await database.takeAll(PostponedPush.template(dueBy: restored.time + .days(366)), BlogSpaces.settings)
        }
        if links > 0 {
            try await list([UndoneAction(.endedLinks, "", detail: String(links))], restoredAt: restored.time)
        }
        let (later, writer) = (try await laterState(), RestoreWriter(database))
        try await sessions.secondFactors.beginRestore(restored, later: later)
        if let later { try await repeatAccessEarly(of: later, restoredAt: restored.time) }
        // The index of a large site takes some minutes, and does not tell when it is complete.
        while !index.view.isSettled { try await Task.sleep(for: .milliseconds(200)) }
        // The list of an earlier restore goes, so no admin could decide about its posts.
        try await posts.dropWithheld(before: restored.time)
        var factors = isEndOfLog ? try await sessions.secondFactors.all(.linearizable) : [:]
        if let later { factors = try await repeatChanges(of: later, tokens, restoredAt: restored.time, writer) }
        try await sessions.secondFactors.finishRestore(restored, later: factors, writer)
        try await list(writer.actions, restoredAt: restored.time, upTo: 2 * BlogLimits.undoneActions)
        // A cluster without accounts is in use for queues or locks, and has no admin to ask.
        let hasAccounts = try await database.isSetUp(.linearizable)
        let backup = try await timeOfBackup(restoredAt: restored.time)
        let reach = note?.reach ?? RestoreReach(stateTime: backup, knownUntil: later?.time ?? backup)
        // A large site's file has only the removals since some time.
        let isKnown = isEndOfLog || later.map { $0.older?.since ?? .epoch <= backup } == true
        let awaitsAdmin = (!isKnown || !reach.isRecent(at: clock.now) || writer.needsAdmin) && hasAccounts
        await tellMembers(of: reach, restoredAt: restored.time)
        try await pauseFederation(of: restored)
        var origin = SiteOrigin(cluster: known?.cluster ?? restored.cluster, restored: restored.time)
        origin.reach = reach
        if keepsMail { origin.mailStart = known?.mailStart ?? .epoch }
        let steps: [Transaction.Step] = [
            .takeIfAny(space: BlogSpaces.settings, .init(SiteOrigin.template)),
            .write(origin.fields, to: BlogSpaces.settings), .auditEntry("restore the site", "operator", ""),
            // A backup contains the claim of the server that made it. The next backup must not wait until the claim expires.
            backups.claim.removal,
        ]
        try await database.submit(BlogTransaction(steps + RestoreStage.steps(to: awaitsAdmin ? .awaitsAdmin : nil)))
    }

    /// Repeats what protects people, and lists what the restore undid.
    /// - Parameter tokens: those of the backup.
    /// - Returns: the second factors from after the backup; none if they are unknown.
    private func repeatChanges(
        of latest: LatestState, _ tokens: [TokenRecord], restoredAt restored: WallTime, _ writer: RestoreWriter
    )
        async throws -> [String: SecondFactors]
    {
        var now = try await latestState()
        // A backup that is newer than the other state has nothing to learn from it.
        guard now.isOlder(than: latest, restoredAt: restored, clock) else { return [:] }
        try await AccessService(database: database).restore(latest.access)
        let newcomers = try await recreateAccounts(of: latest, beside: now, restoredAt: restored)
        if !newcomers.isEmpty { now = try await latestState() }
        let keys = accountKeys(existingAt: latest.time).union(newcomers.map(\.key))
        for entry in latest.leftOut { writer.noteHarmless(entry.kind, of: AccountName(entry.owner)) }
        var later = latest
        later.dropCredentials(exceptOf: keys)
        let events = try await CarriedEvents(database: database).changes(toReach: later.events, at: restored, for: keys)
        for post in events.posts { later.rights?.edits[post] = nil }
        let renewed = try await passwordsSince(min(restored, later.time + .milliseconds(1)))
        var actions = index.read { UndoneActions(state: $0).all(since: later, now, tokens, clock) }.filter { action in
            action.kind != .password || !renewed.contains(action.name.key)
        }
        actions += newcomers.map { UndoneAction(.lostAccount, $0) }
        // List everything first. Another attempt would no longer find what this one has repeated.
        var groups = (changes: RightsChanges(), actions: [UndoneAction]())
        if var rights = later.rights {
            let backup = try await timeOfBackup(restoredAt: restored)
            for name in CarriedQuotePolicies(database: database).closeUnlisted(in: &rights, after: backup) {
                writer.noteHarmless(FactKind.quotePolicy.rawValue, of: name)
            }
            let changes = try await changes(toReach: rights, at: later.time)
            groups = try await CarriedGroups(database: database).changes(toReach: later, rights, for: keys)
            try await list(actions + changes.actions + groups.actions, restoredAt: restored)
            for part in [changes, events.changes] { try await apply(part, rights, writer) }
            if rights.predatesPrivacy { try await accounts.renewPrivacy() }
        } else {
            try await list(actions, restoredAt: restored)
        }
        if try await database.isSetUp(.local) { try await posts.withhold(now.posts(deletedIn: later, clock), writer) }
        // A topic that was opened later must not publish its deleted posts.
        try await apply(groups.changes, CarriedRights(), writer)
        // No backup can know of itself.
        if let last = later.lastBackup, last.time > now.lastBackup?.time ?? .epoch {
            try await backups.site.remember(last)
        }
        try await MailQueue(database: database).restoreMailboxes(of: later, beside: now, for: keys, writer)
        try await reopenSessions(of: later, beside: now, restoredAt: restored, writer)
        try await repeatBlocks(of: later, beside: now, writer)
        try await repeatSafeguards(of: later, beside: now, writer)
        try await repeatFollows(of: later, writer)
        // New admins come first, because the last admin is never demoted or suspended.
        let isNewAdmin = { (action: UndoneAction) in
            action.kind == .role && action.detail == Account.Role.admin.rawValue
        }
        for action in actions.filter(isNewAdmin) + actions.filter({ !isNewAdmin($0) }) {
            try await writer.write(action.kind.rawValue, of: action.name) { try await enforce(action) }
        }
        try await repeatDecisions(of: later, writer)
        return later.factors
    }

    /// Adds actions to the admins' list, unless an earlier attempt did that.
    private func list(
        _ actions: [UndoneAction], restoredAt restored: WallTime, upTo limit: Int = BlogLimits.undoneActions
    ) async throws {
        let known = try await actionsOfEarlierAttempt(restored)
        let new = actions.filter { action in !known.contains(where: action.isSame(as:)) }
        for var action in new.prefix(max(0, limit - known.count)) {
            if action.kind == .deletedPosts, action.posts.count == 1 {
                action.detail = try await excerpt(of: action.posts[0], by: action.name)
            }
            try await log.leftOut.skipIfRefused(action.kind.rawValue, of: action.name, from: .restore) {
                _ = try await server.write(Tuple(action.fields), to: BlogSpaces.settings, key: nil)
            }
        }
    }

    /// Tells all members to which time the site went back.
    private func tellMembers(of reach: RestoreReach, restoredAt restored: WallTime) async {
        let time = Timestamp.readable(milliseconds: reach.stateTime.milliseconds)
        let names = index.read { $0.accounts.all.map(\.name) }
        await withTaskGroup(of: Void.self) { group in
            for (number, name) in names.enumerated() {
                if number >= 32 { await group.next() }
                group.addTask {
                    await database.tell(name, of: .restored, key: restored.milliseconds, Phrase(verbatim: time))
                }
            }
        }
    }

    /// Without a note, the last post or entry of the activity log comes closest.
    private func timeOfBackup(restoredAt restored: WallTime) async throws -> WallTime {
        if let reach = note?.reach { return reach.stateTime }
        let end = clock.firstID(at: restored)
        let entry = try await auditLog.entries(limit: 1, before: end).first?.id
        let post = index.read { $0.posts.newest(1, above: nil, below: end).first?.id }
        return clock.time(of: max(entry ?? .zero, post ?? .zero))
    }

    private struct InvalidState: Error, CustomStringConvertible {
        let description = "it is damaged, or belongs to another site"
    }

    /// The state from after the backup; nil if the restore has none that is valid.
    private func laterState() async throws -> LatestState? {
        guard let bytes = note?.later, !bytes.isEmpty else { return nil }
        let secret = try await database.clusterSecret()
        if let later = LatestState(bytes, secret) ?? LatestState(bytes, LatestState.keyOfRestores) { return later }
        log.record(InvalidState(), failingTo: "use the latest state for the restore")
        return nil
    }

    /// The keys of the accounts that already existed at this time.
    private func accountKeys(existingAt time: WallTime) -> Set<String> {
        index.read { state in Set(state.accounts.all.filter { clock.time(of: $0.id) <= time }.map(\.name.key)) }
    }

    /// The keys of accounts whose password was set after this time: just before the backup, by an earlier attempt, or by
    /// somebody who changed it since.
    private func passwordsSince(_ time: WallTime) async throws -> Set<String> {
        let stored = try await database.readAll(LatestState.passwordTemplate, from: BlogSpaces.credentials)
        return Set(
            stored.filter { clock.time(of: $0.id) >= time }.compactMap { PasswordRecord.layout.row($0)?[.key].text })
    }

    /// The undone actions that an earlier attempt listed before it failed. Those of an earlier restore go, because the
    /// backup contained them.
    private func actionsOfEarlierAttempt(_ time: WallTime) async throws -> [UndoneAction] {
        var known: [UndoneAction] = []
        for action in try await undoneActions() {
            if clock.time(of: action.id) >= time {
                known.append(action)
            } else {
                _ = try await server.take(action.id, from: BlogSpaces.settings)
            }
        }
        return known
    }

    /// The beginning of a deleted post, for admins. Posts that not everybody may read are no business of theirs.
    private func excerpt(of post: TupleID, by author: AccountName) async throws -> String {
        guard let post = try await posts.timelines.posts([post], for: .member(author)).first ?? nil,
            post.visibility == .public
        else { return "" }
        return PostRules.plain(title: post.message).clipped(to: 100)
    }

    /// Lets people stay signed in who signed in after the backup. Keys for programs also have tokens, which the backup lacks.
    private func reopenSessions(
        of later: LatestState, beside now: LatestState, restoredAt restored: WallTime, _ writer: RestoreWriter
    ) async throws {
        // Ids ascend. A session with a lower id than something in the backup had ended before the backup was made.
        func isSaved(_ id: TupleID) -> Bool { clock.time(of: id) < restored }
        let newest = max(
            now.sessions.values.map(\.id).filter(isSaved).max() ?? .zero, now.posts.last(where: isSaved) ?? .zero)
        // How long the site was away. Meanwhile, no browser could renew its session.
        let left = SessionRecord.browserLifetime - clock.now.since(later.time)
        for (digest, session) in later.sessions
        where now.sessions[digest] == nil && session.kind != .key && session.id > newest {
            let key = session.name.key
            let hasAccount = now.accounts[key]?.standing == .active && later.accounts[key]?.standing == .active
            let isBrowser = session.kind == .browser
            guard hasAccount, !isBrowser || left > .zero else { continue }
            let lease = isBrowser ? .lasting(left) : session.lease
            let same = SessionRecord.template(digest: digest)
            // An earlier attempt may have opened it.
            let steps: [Transaction.Step] = [
                .absent(space: BlogSpaces.sessions, .init(same)),
                .write(session.fields, to: BlogSpaces.sessions, lease: lease),
            ]
            try await writer.write("session", of: session.name, restricts: false) {
                try await database.commitUnlessChanged(BlogTransaction(steps))
            }
        }
    }

    /// Locks out at once anybody whom the restore let in again, such as the thief of a phone. Admins may look at the
    /// list only days later.
    private func enforce(_ action: UndoneAction) async throws {
        // Somebody must be left who can look at it.
        let isLastAdmin = accounts.admins.map(\.name) == [action.name]
        do {
            switch action.kind {
            case .suspension where !isLastAdmin:
                _ = try await accounts.change(
                    action.name, byOperator: "operator", standing: .suspended, reason: action.detail)
            case .departure where !isLastAdmin:
                _ = try await accounts.change(action.name, byOperator: "operator", standing: .left)
            case .role where !isLastAdmin:
                let role = Account.Role(rawValue: action.detail)
                _ = try await accounts.change(action.name, byOperator: "operator", role: role)
            // An admin may want the account back, so its deletion is not repeated.
            case .deletedAccount where !isLastAdmin:
                _ = try await accounts.change(action.name, byOperator: "operator", standing: .suspended)
            case .suspension, .departure, .deletedAccount:
                try await database.commit(BlogTransaction().ending(.signOutEverywhere, of: action.name, by: "operator"))
            case .signOut, .token: if let digest = action.session { try await sessions.endSession(digest) }
            case .password: try await database.commit(BlogTransaction(Self.passwordSteps(action)))
            case .role, .deletedPosts, .editedPosts, .lostPosts, .lostAccount, .policy, .topicRights, .personalChoices,
                .deletedGroup, .endedLinks, .refusedRecord, .leftOutRecord:
                break
            }
        } catch let problem as BlogError {
            // Somebody is changing this account. An admin can still do it again.
            log.record(problem, failingTo: "repeat an action that the restore undid")
        }
    }

    private static func passwordSteps(_ action: UndoneAction) -> [Transaction.Step] {
        [
            .takeIfAny(space: BlogSpaces.credentials, .init(SessionService.credential(of: action.name))),
            .write(action.password, to: BlogSpaces.credentials),
        ]
    }

    // MARK: - What the restore undid

    /// The undone actions that no admin has done again or dismissed yet.
    package func undoneActions() async throws -> [UndoneAction] {
        try await server.readAllPages(UndoneAction.template, from: BlogSpaces.settings).compactMap(UndoneAction.init)
    }

    /// Does an undone action again, unless another admin was first.
    package func doAgain(_ id: TupleID, by user: SignedInUser) async throws {
        guard user.role == .admin else { throw BlogError.needs(.admin) }
        let found = try await server.readAll(UndoneAction.template, from: BlogSpaces.settings, page: Page(only: id))
        guard let action = found.tuples.first.flatMap(UndoneAction.init) else { return }
        try await perform(action, by: user)
        _ = try await server.take(action.id, from: BlogSpaces.settings)
        // The list has a limit, so it may not have named all deleted posts.
        if try await server.count(UndoneAction.template, in: BlogSpaces.settings).count == 0 {
            try await posts.dropWithheld()
        }
    }

    /// Does all undone actions again that this admin can do, except that the admin stays signed in.
    /// - Throws: the last problem. The actions that had one are left.
    package func doAllAgain(by user: SignedInUser) async throws {
        var problem: BlogError?
        for action in try await undoneActions() where action.session != user.session.digest {
            do { try await doAgain(action.id, by: user) } catch let error as BlogError { problem = error }
        }
        if let problem { throw problem }
    }

    /// Forgets all these undone actions, and brings the deleted posts back.
    package func dismissActions(by user: SignedInUser) async throws {
        guard user.role == .admin else { throw BlogError.needs(.admin) }
        if try await posts.hasWithheld() {
            try await database.commit(
                BlogTransaction(for: user, atLeast: .admin, [.auditEntry("restore deleted posts", user.name, "")]))
            try await posts.bringBackWithheld()
        }
        try await database.takeAll(UndoneAction.template, BlogSpaces.settings)
    }

    private func perform(_ action: UndoneAction, by user: SignedInUser) async throws {
        switch action.kind {
        case .deletedAccount: try await accounts.deleteAgain(action.name, by: user)
        case .suspension:
            _ = try await accounts.setStanding(.suspended, of: action.name, by: user, reason: action.detail)
        case .departure: try await accounts.formerMembers.markAsLeft(action.name, by: .user(user))
        case .role:
            _ = try await accounts.setRole(Account.Role(rawValue: action.detail) ?? .user, of: action.name, by: user)
        case .signOut, .token: if let digest = action.session { try await sessions.endSession(digest) }
        case .password:
            try await database.commit(
                BlogTransaction(
                    for: user, atLeast: .admin,
                    Self.passwordSteps(action) + [.auditEntry("password", user.name, action.name)]))
        case .editedPosts, .lostPosts, .lostAccount, .policy, .topicRights, .personalChoices, .endedLinks,
            .deletedGroup, .refusedRecord, .leftOutRecord:
            break
        case .deletedPosts:
            for post in action.posts {
                try await posts.dropWithheld(post)
                // A restore by release 0.2.0 withheld nothing.
                do {
                    try await posts.deleteAgain(post, as: user)
                } catch let problem as BlogError where problem.kind == .notFound { continue }
            }
        }
    }
}

extension LatestState {
    /// If the backup lacks an account, an operator may give its name to somebody else during the restore. The new account must not inherit the sessions
    /// and second factors of the lost one.
    fileprivate mutating func dropCredentials(exceptOf keys: Set<String>) {
        sessions = sessions.filter { keys.contains($0.value.name.key) }
        factors = factors.filter { keys.contains($0.key) }
    }

    /// Whether nothing here is newer than the other state, except for what came after the restore.
    fileprivate func isOlder(than later: LatestState, restoredAt restored: WallTime, _ clock: BlogClock) -> Bool {
        func isNewer(_ id: TupleID) -> Bool {
            let time = clock.time(of: id)
            return time > later.time && time < restored
        }
        return !sessions.values.contains { isNewer($0.id) } && !posts.contains { isNewer($0) }
    }
}
