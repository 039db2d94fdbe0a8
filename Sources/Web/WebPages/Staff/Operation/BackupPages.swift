import AccountArchives
import ClusterStatus
import HTTPServer
import HTTPMessages
import Localization
import Microblog
import MicroblogHTTP
import TupleSpace
import WebBasics

/// The page where admins make backups, plan them, download them, and see what a restore undid.
extension AdminPages {
    private static let path = AdminPage.backups.rawValue

    func addBackups(to routes: inout Routes) {
        pages.onPage(&routes, Self.path, needs: .admin) { try await backupsPage($1, $2, .none) }
        routes.on(.post, "\(Self.path)/make") { context in
            try await pages.answer(context, needs: .admin, showing: backupsPage) { user, _ in
                try await microblog.backups.begin(by: user)
                let say = WebPages.language(context)
                return say("A backup is being made.")
            }
        }
        routes.on(.post, "\(Self.path)/plan") { context in
            try await pages.answer(context, needs: .admin, showing: backupsPage) { user, form in
                let plan = BackupPlan(isNightly: form["nightly"] == "yes", kept: Int(form["kept"] ?? "") ?? 0)
                try await microblog.backups.set(plan, by: user)
                let say = WebPages.language(context)
                return say("Saved")
            }
        }
        addDownload(to: &routes)
        addUndoneActions(to: &routes)
        addRestore(to: &routes)
    }

    private func backupsPage(_ viewer: Viewer, _ user: SignedInUser, _ outcome: FormOutcome) async throws -> Response {
        let (say, service) = (viewer.say, microblog.backups)
        let (backup, plan) = (try await service.last(), try await service.plan())
        let age = BackupAge(backup, plan, now: microblog.clock.now)
        var view = BackupsView(
            frame: await pages.frame(say("Backups"), at: Self.path, viewer), tabs: adminTabs(.backups, viewer),
            token: viewer.formToken, problem: outcome.problem, age: age.label(say), isOld: age.isOld, backup: backup,
            failure: try await microblog.site.backupProblem()?.text, isWorking: service.isWorking,
            risk: Self.risk(await pages.cluster.snapshot(), say))
        view.isLost = try await microblog.site.lostBackup() != nil
        view.isUnchecked = backup.map { $0.keeper?.canCheck != true } ?? false
        if let store = service.store {
            let damaged = service.damaged
            // Read the list of backups first: this fails in time if the disk hangs, and then the disk is not asked again.
            view.store = .init(
                place: store.place, isOnDataDisk: false, isNightly: plan.isNightly, kept: plan.kept,
                minimumKept: BackupPlan.retentionRange.lowerBound, maximumKept: BackupPlan.retentionRange.upperBound)
            do {
                view.backups = try await service.saved().reversed().map {
                    .init($0, damage: damaged[$0.name], microblog.clock.now, say)
                }
                view.store?.isOnDataDisk = await store.isOnDataDisk
            } catch { view.failure = "\(error)" }
            view.hasBackups = !view.backups.isEmpty
        }
        let actions = try await microblog.restoring.undoneActions()
        view.awaitsAdmin = try await microblog.restoring.stage() == .awaitsAdmin
        view.refused = actions.filter { $0.kind == .refusedRecord }.map { BackupsView.Undone($0, say).text }
        view.hasUndone = !actions.isEmpty
        if view.hasUndone { view.hasWithheld = try await microblog.posts.hasWithheld() }
        view.undone = actions.prefix(Self.shownActions).map { .init($0, say) }
        let rest = actions.count - view.undone.count
        view.moreUndone = rest > 0 ? say("and \(rest) more") : nil
        var response = pages.page(view, template: "backups", status: outcome.status)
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
        pages.onPage(&routes, "\(Self.path)/download/:name", needs: .admin) { context, viewer, _ in
            pages.show(await downloadForm(context, viewer))
        }
        routes.on(.post, "\(Self.path)/download/:name") { context in
            let (fields, viewer, user) = try await pages.submitted(context, needs: .admin)
            let name = context.parameter("name")
            do {
                try await pages.asked(user, context) {
                    try await microblog.sessions.confirm(
                        "backup download", about: name, by: user, password: fields["password"] ?? "")
                }
                return Self.download(try await microblog.backups.archive(name), name)
            } catch { return try pages.again(await downloadForm(context, viewer), error) }
        }
    }

    private func downloadForm(_ context: RequestContext, _ viewer: Viewer) async -> FormPage {
        let (say, name) = (viewer.say, context.parameter("name"))
        var form = await pages.form(
            say("Download a backup"), viewer, action: "\(Self.path)/download/\(PercentCoding.encode(name))",
            button: say("Download"),
            fields: [
                .init(name: "password", label: say("Your password"), type: "password", autocomplete: "current-password")
            ])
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
            try await pages.answer(context, needs: .admin, showing: backupsPage) { user, _ in
                try await microblog.restoring.reopen(by: .user(user))
                let say = WebPages.language(context)
                return say("Done.")
            }
        }
        routes.on(.post, "\(Self.path)/undone/:id") { context in
            try await pages.answer(context, needs: .admin, showing: backupsPage) { user, _ in
                let say = WebPages.language(context)
                switch context.parameter("id") {
                case "all": try await microblog.restoring.doAllAgain(by: user)
                case "dismiss":
                    try await microblog.restoring.dismissActions(by: user)
                    return say("Everything stays as it is.")
                case let id: try await microblog.restoring.doAgain(TupleID(id) ?? .zero, by: user)
                }
                return say("Done.")
            }
        }
    }

    // MARK: - Restoring

    /// Lets the admin of a new server restore a backup instead of making the first account.
    private func addRestore(to routes: inout Routes) {
        routes.on(.get, "/setup/restore") { context in
            let (query, viewer) = (try context.query(allowing: "secret"), try await pages.viewer(context))
            if let waiting = await restoring(viewer) { return waiting }
            if viewer.hasAccounts { return .redirect("/login") }
            return try await restoreForm(context, viewer, secret: query["secret"] ?? "") {}
        }
        routes.on(.post, "/setup/restore") { context in
            let fields = try await Parameters.read(context)
            let viewer = try await pages.viewer(context, sending: fields)
            return try await restoreForm(context, viewer, secret: fields["secret"] ?? "") {
                if let name = fields["backup"] { try await microblog.backups.beginRestore(of: name) }
            }
        }
    }

    /// Shows the list of backups only to somebody who has the secret.
    /// - Parameter body: what to do with the secret. If it begins a restore, the response leads to the page that waits
    ///   for it.
    private func restoreForm(
        _ context: RequestContext, _ viewer: Viewer, secret: String, _ body: @Sendable () async throws -> Void
    ) async throws -> Response {
        let say = viewer.say
        var form = await pages.form(
            say("Restore a backup"), viewer, action: "/setup/restore", button: say("Restore"),
            fields: [
                .init(
                    name: "secret", label: say("Secret"), value: secret,
                    hint: say("You can find it in this server’s log."))
            ])
        form.links = [
            .init(text: say("Create the admin account"), url: "/setup?secret=\(PercentCoding.encode(secret))")
        ]
        if case .failed(let text) = microblog.backups.restoreState { form.problem = text }
        guard !secret.isEmpty else { return pages.show(form) }
        do {
            try await pages.passwords.check(.founder, context) {
                guard await pages.signInPages.isSetupSecret(secret) else {
                    throw BlogError(.notAllowed, "This is not the secret. You can find it in this server’s log.")
                }
            }
            let backups = try await microblog.backups.saved()
            form.paragraphs = [
                backups.isEmpty
                    ? say("There is no backup in \(microblog.backups.store?.place ?? "")")
                    : say(
                        "Everything will be as it was when the backup was made, and people stay signed in. What is on this server now will be lost."
                    )
            ]
            if backups.isEmpty {
                form.button = nil
            } else {
                var field = FormPage.Field(name: "backup", label: say("Backup"))
                field.choices = backups.reversed().map { .init(value: $0.name, label: $0.name) }
                form.fields.append(field)
            }
            try await body()
            guard [.working, .restarting].contains(microblog.backups.restoreState) else { return pages.show(form) }
            return .redirect("/setup/restore")
        } catch { return try pages.again(form, error) }
    }

    /// The page that waits for the end of a restore; nil if there is none.
    private func restoring(_ viewer: Viewer) async -> Response? {
        let say = viewer.say
        let next: String
        switch microblog.backups.restoreState {
        case .none, .failed: return nil
        case .working: next = "3"
        // By then, the server has started again.
        case .restarting: next = "12; url=/login"
        }
        var form = await pages.form(say("The backup is being restored"), viewer, action: "/setup/restore", button: nil)
        form.paragraphs = [
            say("This page will continue by itself. A large site takes a few minutes."),
            say("If the site federates, federation is paused afterwards. Resume it on the page /admin/federation."),
        ]
        var response = pages.show(form)
        response.headers[.refresh] = next
        return response
    }
}

extension HTTPField.Name {
    /// Makes browsers load a page again after some seconds. The name is valid, so this cannot fail.
    fileprivate static let refresh = HTTPField.Name("Refresh")!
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

    struct Row: Encodable, Sendable {
        var name: String
        var url: String
        var iso: String
        var relative: String
        var size: String
        /// Why the backup cannot be read; nil if it can, or was not read since this server's start.
        var damage: String?

        init(_ backup: SavedBackup, damage: String?, _ now: WallTime, _ say: Language) {
            name = backup.name
            url = "\(AdminPage.backups.rawValue)/download/\(PercentCoding.encode(backup.name))"
            iso = Timestamp.iso8601(backup.time)
            relative = say.time(backup.time, now: now)
            size = say("\(say.number((backup.byteCount + 999_999) / 1_000_000)) MB")
            self.damage = damage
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
                case .role:
                    say(
                        "The role of \(name) had changed: \(ActivityText.role(Account.Role(rawValue: action.detail) ?? .user, say))"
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
                case .personalChoices: say("Follows or privacy settings of \(name) had changed")
                case .endedLinks: say("Invitations and links that no longer work: \(count)")
                }
        }
    }

    var frame: Frame
    var tabs: [PageTab]
    var token: String
    var problem: String?
    var age: String
    var isOld: Bool
    var backup: Backup?
    /// Why the last attempt to make a backup failed.
    var failure: String?
    var isWorking: Bool
    /// Says what the loss of a server would cost.
    var risk: String
    /// Whether the last backup is gone.
    var isLost = false
    /// Whether no server can tell if the last backup still exists.
    var isUnchecked = false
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
