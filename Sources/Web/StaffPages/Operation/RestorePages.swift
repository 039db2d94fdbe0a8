import HTTPMessages
import HTTPServer
import Localization
import Microblog
import MicroblogHTTP
import WebBasics
import WebPages

/// The pages that restore a backup on a new server.
struct RestorePages: PageArea {
    /// Before the name of a backup, it chooses the end of that backup's history. No file's name has a slash.
    private static let endPrefix = "latest/"

    let parts: PageParts

    /// Lets the admin of a new server restore a backup instead of making the first account.
    func addRoutes(to routes: inout Routes) {
        routes.on(.get, "/setup/restore") { context in
            let (query, viewer) = (try context.query(allowing: "secret"), try await viewers.viewer(context))
            if let waiting = await restoring(viewer) { return waiting }
            if viewer.hasAccounts { return .redirect("/login") }
            return try await restoreForm(context, viewer, secret: query["secret"] ?? "") {}
        }
        routes.on(.post, "/setup/restore") { context in
            let fields = try await Parameters.read(context)
            let viewer = try await viewers.viewer(context, sending: fields)
            return try await restoreForm(context, viewer, secret: fields["secret"] ?? "") {
                guard let choice = fields["backup"] else { return }
                let replays = choice.hasPrefix(Self.endPrefix)
                var goal = replays ? RestoreGoal.latest : .backup
                if let until = fields["until"], !until.isEmpty {
                    guard let time = RestoreGoal(until: until) else {
                        throw BlogError(.invalid, "Write the time like this: 2027-01-31 19:30")
                    }
                    goal = time
                    try await check(goal)
                }
                try await backups.beginRestore(
                    of: String(choice.dropFirst(replays ? Self.endPrefix.count : 0)), to: goal)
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
        var form = await frames.form(
            say("Restore a backup"), viewer, action: "/setup/restore", button: say("Restore"),
            fields: [
                .init(
                    name: "secret", label: say("Secret"), value: secret,
                    hint: say("You can find it in this server’s log."))
            ])
        form.links = [
            .init(text: say("Create the admin account"), url: "/setup?secret=\(PercentCoding.encode(secret))")
        ]
        if case .failed(let text) = backups.restoreState { form.problem = text }
        guard !secret.isEmpty else { return .form(form) }
        do {
            try await passwords.check(.founder, context) {
                guard await setupSecret.matches(secret) else {
                    throw BlogError(.notAllowed, "This is not the secret. You can find it in this server’s log.")
                }
            }
            let saved = try await backups.saved()
            form.paragraphs = [
                saved.isEmpty
                    ? say("There is no backup in \(backups.store?.place ?? "")")
                    : say(
                        "Everything will be as it was at the time that you choose, and people stay signed in. What is on this server now will be lost."
                    )
            ]
            if saved.isEmpty {
                form.button = nil
            } else {
                form.fields += try await choices(among: saved, say)
            }
            try await body()
            guard [.working, .restarting].contains(backups.restoreState) else { return .form(form) }
            return .redirect("/setup/restore")
        } catch { return try .refused(form, error) }
    }

    /// Refuses a time at once that the restore would refuse only after it has read the backups.
    private func check(_ goal: RestoreGoal) async throws {
        guard case .time(let time) = goal, let last = try await backups.histories().first?.time else { return }
        // Only the names that servers give tell when a backup was made.
        let first = try await backups.saved().map { SavedBackup.time(ofName: $0.name) ?? .epoch }.min() ?? .epoch
        guard time < first || time > last else { return }
        let (from, to) = (Decision.text(ofTime: first + .seconds(59)), Decision.text(ofTime: last))
        throw BlogError(.invalid, "Choose a time between \(from) and \(to).")
    }

    /// The newest state comes first.
    private func choices(among saved: [SavedBackup], _ say: Language) async throws -> [FormPage.Field] {
        var field = FormPage.Field(name: "backup", label: say("Backup"))
        field.choices =
            try await backups.histories().map { end in
                let (time, began) = (Decision.text(ofTime: end.time), Decision.text(ofTime: end.history.began))
                let label =
                    end.history.began == .epoch
                    ? say("Until \(time) (everything)") : say("Until \(time) (everything, as restored on \(began))")
                return .init(value: Self.endPrefix + end.backup, label: label)
            } + saved.reversed().map { .init(value: $0.name, label: $0.name) }
        let hint = say(
            "Only to undo a mistake. Later suspensions, deletions of posts and changes of passwords still hold.")
        return [
            field,
            .init(
                name: "until", label: say("Go back to this minute (UTC)"), type: "datetime-local", hint: hint,
                isRequired: false),
        ]
    }

    /// The page that waits for the end of a restore; nil if there is none.
    private func restoring(_ viewer: Viewer) async -> Response? {
        let say = viewer.say
        let next: String
        switch backups.restoreState {
        case .none, .failed: return nil
        case .working: next = "3"
        // By then, the server has started again.
        case .restarting: next = "12; url=/login"
        }
        var form = await frames.form(say("The backup is being restored"), viewer, action: "/setup/restore", button: nil)
        form.paragraphs = [
            say("This page will continue by itself. A large site takes a few minutes."),
            say("If the site federates, federation is paused afterwards. Resume it on the page /admin/federation."),
        ]
        var response = Response.form(form)
        response.headers[.refresh] = next
        return response
    }
}
