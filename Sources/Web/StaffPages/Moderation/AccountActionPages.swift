import AccountArchives
import HTTPServer
import HTTPMessages
import Localization
import Microblog
import MicroblogHTTP
import WebPages

/// Actions for which an admin proves their identity: deleting accounts, and downloading a person's data.
struct AccountActionPages: PageArea {
    private static let deletion = "/admin/accounts/delete"

    let parts: PageParts

    func addRoutes(to routes: inout Routes) {
        // The forms on other pages send names, and get this one, which asks whether to go on.
        routes.on(.post, Self.deletion) { context in
            let (form, viewer, user) = try await forms.submitted(context, needs: .admin)
            let (names, say) = (form.all("name").map { AccountName($0) }, viewer.say)
            let page = await deletionPage(names, viewer)
            guard form.isConfirmed, !names.isEmpty else { return .form(page) }
            do {
                let proof = try await identity.proof(of: user, for: say("Delete for good"), form, context)
                try await accounts.deleteAccounts(names, by: user, proof)
            } catch { return try .refused(page, error) }
            let notice = FlashMessage(say("\(names.count) accounts deleted."))
            return try await flash.send(notice, with: .redirect(AdminPage.people.rawValue), to: user, context)
        }
        viewers.onPage(&routes, "/admin/people/:name/data", needs: .admin) { context, viewer, _ in
            Response.form(await dataPage(of: try accounts.moderatedAccount(context), viewer))
        }
        routes.on(.post, "/admin/people/:name/data") { context in
            let (form, viewer, user) = try await forms.submitted(context, needs: .admin)
            let account = try accounts.moderatedAccount(context)
            do {
                let proof = try await identity.proof(of: user, for: viewer.say("Download"), form, context)
                try await sessions.identity.allow("export data", about: account.name.text, by: user, proof)
            } catch { return try .refused(await dataPage(of: account, viewer), error) }
            return try ArchiveDownload.response(
                try await exports.archiveForAdmin(of: account, ArchiveDownload.links(context)), of: account.name.text,
                context)
        }
    }

    private func deletionPage(_ names: [AccountName], _ viewer: Viewer) async -> FormPage {
        let say = viewer.say
        var page = await frames.form(
            say("Delete \(names.count) accounts?"), viewer, action: Self.deletion, button: say("Delete for good"),
            hidden: names.map { ("name", $0.text) } + [("confirmed", "yes")])
        page.paragraphs = [
            say(
                "Everything that they wrote will be deleted from every server, and nobody can use these names again. This can’t be undone."
            )
        ]
        page.points = names.map { "@\($0)" }
        page.links = [.init(text: say("Cancel"), url: AdminPage.people.rawValue)]
        if names.isEmpty {
            page.problem = say("Choose somebody first.")
            page.button = nil
        }
        return page
    }

    private func dataPage(of account: Account, _ viewer: Viewer) async -> FormPage {
        let say = viewer.say
        var page = await frames.form(
            say("Download the data of \(account.name)?"), viewer, action: "/admin/people/\(account.name)/data",
            button: say("Download"))
        page.paragraphs = [
            say(
                "For people who ask for their data but cannot sign in, and for courts. The file contains posts for followers, but no direct messages. The activity log will show that you downloaded it."
            )
        ]
        page.links = [.init(text: say("Cancel"), url: "/admin/people/\(account.name)")]
        return page
    }
}
