import HTTPMessages
import HTTPServer
import Localization
import Microblog
import MicroblogHTTP
import WebBasics
import WebPages

/// The pages that restore a backup on a new server.
struct RestorePages: PageArea {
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
                if let name = fields["backup"] { try await backups.beginRestore(of: name) }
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
                        "Everything will be as it was when the backup was made, and people stay signed in. What is on this server now will be lost."
                    )
            ]
            if saved.isEmpty {
                form.button = nil
            } else {
                var field = FormPage.Field(name: "backup", label: say("Backup"))
                field.choices = saved.reversed().map { .init(value: $0.name, label: $0.name) }
                form.fields.append(field)
            }
            try await body()
            guard [.working, .restarting].contains(backups.restoreState) else { return .form(form) }
            return .redirect("/setup/restore")
        } catch { return try .refused(form, error) }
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
