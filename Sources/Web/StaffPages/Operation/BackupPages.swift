import AccountArchives
import ClusterStatus
import HTTPServer
import HTTPMessages
import Localization
import Microblog
import MicroblogHTTP
import TupleSpace
import WebBasics
import WebPages

/// The page where admins make backups, plan them, download them, and see what a restore undid.
struct BackupPages: PageArea {
    private static let path = AdminPage.backups.rawValue

    let parts: PageParts

    func addRoutes(to routes: inout Routes) {
        viewers.onPage(&routes, Self.path, needs: .admin) { try await backupsPage($1, $2, .none) }
        routes.on(.post, "\(Self.path)/make") { context in
            try await forms.answer(context, needs: .admin, showing: backupsPage) { user, _ in
                guard let maker = backupMaker else {
                    throw BlogError(.notReady, "This server has no place for backups.")
                }
                try await maker.begin(by: user)
                let say = context.language
                return say("A backup is being made.")
            }
        }
        routes.on(.post, "\(Self.path)/plan") { context in
            try await forms.answer(context, needs: .admin, showing: backupsPage) { user, form in
                let plan = BackupPlan(isNightly: form["nightly"] == "yes", kept: Int(form["kept"] ?? "") ?? 0)
                try await backups.set(plan, by: user)
                let say = context.language
                return say("Saved")
            }
        }
        routes.on(.post, "\(Self.path)/accept") { context in
            try await forms.answer(context, needs: .admin, showing: backupsPage) { user, form in
                if let risk = AcceptedRisk(rawValue: form["risk"] ?? "") { try await backups.accept(risk, by: user) }
                let say = context.language
                return say("Saved")
            }
        }
        addDownload(to: &routes)
        addUndoneActions(to: &routes)
    }

    private func backupsPage(_ viewer: Viewer, _ user: SignedInUser, _ outcome: FormOutcome) async throws -> Response {
        let (say, service) = (viewer.say, backups)
        let (health, maker) = (try await service.currentHealth(), backupMaker)
        let (plan, facts) = (health.plan, health.facts)
        let age = BackupAge(health.last, plan, now: clock.now)
        var view = BackupsView(
            frame: await frames.frame(say("Backups"), at: Self.path, viewer), tabs: adminTabs.tabs(.backups, viewer),
            problem: outcome.problem, age: age.label(say), isOld: age.isOld, backup: health.last,
            failure: facts.backupError, logFailure: facts.logCopyError, trialFailure: facts.trialError,
            isWorking: maker?.isWorking == true, risk: Self.risk(await cluster.snapshot(), say))
        view.copiesLog = logCopy?.isCurrent == true && view.logFailure == nil && facts.openBucket == nil
        view.tried = health.tried.map { Decision.text(ofTime: $0) }
        (view.keptReason, view.refusal) = (facts.keptLonger, facts.openBucket)
        let failures = [facts.backupError, facts.logCopyError, facts.trialError, facts.openBucket, facts.keptLonger]
        view.isDegraded = age.isOld || failures.contains { $0 != nil }
        (view.isLost, view.isByHand) = (health.isLost, health.last.map { $0.place == nil } ?? false)
        (view.isRolledBack, view.mayAcceptDisk) = (facts.isRolledBack, facts.isOnSameDisk)
        view.others = health.places.filter { $0.server != service.store?.serverName }.map {
            .init(server: $0.server, place: $0.place, age: BackupAge($0.backup, plan, now: clock.now).label(say))
        }
        view.hasOthers = !view.others.isEmpty
        if let store = service.store {
            let (damaged, own) = (maker?.damaged ?? [:], health.places.first { $0.server == store.serverName })
            view.store = .init(
                place: store.place, isOnDataDisk: own?.isOnDataDisk ?? !store.isNamed, isNightly: plan.isNightly,
                kept: plan.kept,
                minimumKept: BackupPlan.retentionRange.lowerBound, maximumKept: BackupPlan.retentionRange.upperBound)
            do {
                view.backups = try await service.saved().reversed().map {
                    .init($0, damage: damaged[$0.name], clock.now, say)
                }
            } catch { view.failure = "\(error)" }
            view.hasBackups = !view.backups.isEmpty
        }
        let actions = try await restoring.undoneActions()
        view.awaitsAdmin = try await restoring.stage() == .awaitsAdmin
        if let restore = try await restoring.lastRestore(), view.awaitsAdmin || clock.now < restore.time + .days(30) {
            view.restore = restore.reach.sentences.map { say($0) }.joined(separator: " ")
        }
        view.refused = actions.filter { $0.kind == .refusedRecord }.map { BackupsView.Undone($0, say).text }
        view.hasUndone = !actions.isEmpty
        if view.hasUndone { view.hasWithheld = try await posts.hasWithheld() }
        view.undone = actions.prefix(Self.shownActions).map { .init($0, say) }
        let rest = actions.count - view.undone.count
        view.moreUndone = rest > 0 ? say("and \(rest) more") : nil
        var response = Response.page(view, template: "backups", status: outcome.status)
        // Without JavaScript, the page must ask again by itself.
        if view.isWorking, response.status == .ok { response.headers[.refresh] = "3" }
        return response
    }

    /// Says what the loss of a server would cost now.
    private static func risk(_ status: ClusterStatus, _ say: Language) -> String {
        if status.voters.count == 1 {
            return say("There is one server. If its disk is lost, only a backup on another disk brings the site back.")
        }
        guard status.voters.count(where: \.isReachable) - 1 > status.voters.count / 2 else {
            return say(
                "If one more server is lost, the site stops until you recover it. A backup helps then, and when something was deleted by mistake."
            )
        }
        return say(
            "Every server has a copy of everything, so losing one server loses nothing. A backup helps when something was deleted by mistake, or when most servers are lost at once."
        )
    }

    // MARK: - Downloads

    /// A backup has everything, private posts too. So a borrowed browser must not be enough to get one.
    private func addDownload(to routes: inout Routes) {
        viewers.onPage(&routes, "\(Self.path)/download/:name", needs: .admin) { context, viewer, _ in
            Response.form(await downloadForm(context, viewer))
        }
        routes.on(.post, "\(Self.path)/download/:name") { context in
            let (fields, viewer, user) = try await forms.submitted(context, needs: .admin)
            let name = context.parameter("name")
            do {
                let proof = try await identity.proof(of: user, for: viewer.say("Download a backup"), fields, context)
                try await sessions.identity.allow("backup download", about: name, by: user, proof)
                return Self.download(try await backups.archive(name), name)
            } catch { return try .refused(await downloadForm(context, viewer), error) }
        }
    }

    private func downloadForm(_ context: RequestContext, _ viewer: Viewer) async -> FormPage {
        let (say, name) = (viewer.say, context.parameter("name"))
        var form = await frames.form(
            say("Download a backup"), viewer, action: "\(Self.path)/download/\(PercentCoding.encode(name))",
            button: say("Download"))
        form.paragraphs = [
            name,
            say(
                "It contains everything that people wrote here, including private posts. Keep it where nobody else can read it."
            ),
        ]
        form.links = [.init(text: say("Back to the backups"), url: Self.path)]
        return form
    }

    private static func download(_ archive: BackupArchive, _ name: String) -> Response {
        let headers: HTTPFields = [
            .contentType: "application/zip", .contentDisposition: "attachment; filename=\"starling-backup.zip\"",
            .cacheControl: "no-store", .proxyBuffering: "no",
        ]
        let body = ResponseBody { writer in
            var archive = archive
            while let piece = try await archive.next() { try await writer.write(piece) }
        }
        return Response(status: .ok, headers: headers, body: body)
    }

    // MARK: - What a restore undid

    private static let shownActions = 100

    private func addUndoneActions(to routes: inout Routes) {
        routes.on(.post, "\(Self.path)/reopen") { context in
            try await forms.answer(context, needs: .admin, showing: backupsPage) { user, _ in
                try await restoring.reopen(by: .user(user))
                let say = context.language
                return say("Done.")
            }
        }
        routes.on(.post, "\(Self.path)/undone/:id") { context in
            try await forms.answer(context, needs: .admin, showing: backupsPage) { user, _ in
                let say = context.language
                switch context.parameter("id") {
                case "all": try await restoring.doAllAgain(by: user)
                case "dismiss":
                    try await restoring.dismissActions(by: user)
                    return say("Everything stays as it is.")
                case let id: try await restoring.doAgain(TupleID(id) ?? .zero, by: user)
                }
                return say("Done.")
            }
        }
    }
}

extension HTTPField.Name {
    /// Makes browsers load a page again after some seconds. The name is valid, so this cannot fail.
    static let refresh = HTTPField.Name("Refresh")!
}

extension BackupAge {
    func label(_ say: Language) -> String {
        switch days {
        case nil: say("None yet")
        case 0: say("Within the last 24 hours")
        case 1: say("Yesterday")
        case let days?: say("\(days) days ago")
        }
    }
}

struct BackupsView: FramedView {
    /// The place of this server's backups, and the plan.
    struct Store: Encodable, Sendable {
        var place: String
        var isOnDataDisk: Bool
        var isNightly: Bool
        var kept: Int
        var minimumKept: Int
        var maximumKept: Int
    }

    /// The place of another server.
    struct Other: Encodable, Sendable {
        var server: String
        var place: String
        /// That of its newest backup.
        var age: String
    }

    struct Row: Encodable, Sendable {
        var name: String
        var url: String
        var iso: String
        var relative: String
        var size: String
        /// Why the backup cannot be read; nil if it can, or was not read since this server's start.
        var damage: String?
        var hasPassed: Bool

        init(_ backup: SavedBackup, damage: String?, _ now: WallTime, _ say: Language) {
            name = backup.name
            url = "\(AdminPage.backups.rawValue)/download/\(PercentCoding.encode(backup.name))"
            iso = Timestamp.iso8601(backup.time)
            relative = say.time(backup.time, now: now)
            size = say("\(say.number((backup.byteCount + 999_999) / 1_000_000)) MB")
            self.damage = damage
            hasPassed = backup.trial == .passed
        }
    }

    struct Undone: Encodable, Sendable {
        var id: String
        var text: String
        var canBeRepeated: Bool

        init(_ action: UndoneAction, _ say: Language) {
            id = action.id.description
            canBeRepeated = action.kind.canBeRepeated
            let (name, count) = (action.name, Int(action.detail) ?? 0)
            let record = LeftOutRecords.Entry.label(action.detail, of: name.text)
            text =
                switch action.kind {
                case .refusedRecord: say("This could not be restored, and may have restricted somebody: \(record)")
                case .leftOutRecord: say("Left out, because it is beyond a limit or unusable") + ": " + record
                case .deletedAccount: say("\(name) had deleted their account")
                case .suspension: say("\(name) was suspended")
                case .departure: say("\(name) had left")
                case .role:
                    say(
                        "The role of \(name) had changed: \((Account.Role(rawValue: action.detail) ?? .user).label(say))"
                    )
                case .password: say("The password of \(name) had changed")
                case .signOut:
                    say(
                        "\(name) was signed out here: \(action.detail.contains("/") ? BrowserName.title(action.detail, say) : action.detail)"
                    )
                case .token: say("A token of \(name) was revoked")
                case .deletedPosts where action.detail.isEmpty:
                    say("\(action.posts.count) posts by \(name) were deleted")
                case .deletedPosts: say("A post by \(name) was deleted: \(action.detail)")
                case .editedPosts: say("Posts by \(name) that show an earlier text again: \(action.posts.count)")
                case .lostPosts: say("Later posts that are lost: \(count)")
                case .lostAccount: say("\(name) joined later, and can sign in to an empty account")
                case .policy:
                    say("The policy of this space had changed: \(action.detail.isEmpty ? "*" : action.detail)")
                case .topicRights: say("The rights of this topic had changed: \(action.detail)")
                case .deletedGroup: say("This group was deleted later, and is back: \(action.detail)")
                case .personalChoices: say("Follows or privacy settings of \(name) had changed")
                case .endedLinks: say("Invitations and links that no longer work: \(count)")
                }
        }
    }

    var frame: Frame
    var tabs: [PageTab]
    var problem: String?
    var age: String
    var isOld: Bool
    var backup: Backup?
    /// Why the last attempt to make a backup failed.
    var failure: String?
    /// Why the copy of the log is behind.
    var logFailure: String?
    /// Why the last trial restore failed, and when one last succeeded.
    var trialFailure: String?
    var tried: String?
    /// Why backups stay longer than planned, and why a bucket is refused.
    var keptReason: String?
    var refusal: String?
    var copiesLog = false
    var isDegraded = false
    /// Says until when a recent restore knows the site.
    var restore: String?
    var isWorking: Bool
    /// Says what the loss of a server would cost.
    var risk: String
    /// Whether the last backup is gone.
    var isLost = false
    var isByHand = false
    /// Whether these problems are in the list, and wait for an admin to accept them.
    var isRolledBack = false
    var mayAcceptDisk = false
    var hasOthers = false
    var others: [Other] = []
    var store: Store?
    var hasBackups = false
    /// The newest first.
    var backups: [Row] = []
    /// Whether a restored site is closed until an admin opens it.
    var awaitsAdmin = false
    /// The records because of which the site is closed.
    var refused: [String] = []
    var hasUndone = false
    /// Whether deleted posts wait for the admin's decision.
    var hasWithheld = false
    var undone: [Undone] = []
    var moreUndone: String?
}
