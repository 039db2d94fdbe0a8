import AccountArchives
import HTTPServer
import HTTPMessages
import Localization
import Microblog
import MicroblogHTTP

/// Actions for which an admin enters their own password: deleting accounts, and downloading a person's data.
extension ModerationPages {
    private static let deletion = "/admin/accounts/delete"

    func addAccountActions(to routes: inout Routes) {
        // The forms on other pages send names, and get this one, which asks for the password.
        routes.on(.post, Self.deletion) { context in
            let (form, viewer, user) = try await pages.submitted(context, needs: .admin)
            let (names, say) = (form.all("name").map { AccountName($0) }, viewer.say)
            let page = await deletionPage(names, viewer)
            guard let password = form["password"], !names.isEmpty else { return pages.show(page) }
            do {
                try await pages.asked(user, context) {
                    try await microblog.accounts.deleteAccounts(names, by: user, password: password)
                }
            } catch { return try pages.again(page, error) }
            let notice = FlashMessage(say("\(names.count) accounts deleted."))
            return try await pages.send(notice, with: .redirect(AdminPage.people.rawValue), to: user, context)
        }
        pages.onPage(&routes, "/admin/people/:name/data", needs: .admin) { context, viewer, _ in
            pages.show(await dataPage(of: try person(context), viewer))
        }
        routes.on(.post, "/admin/people/:name/data") { context in
            let (form, viewer, user) = try await pages.submitted(context, needs: .admin)
            let account = try person(context)
            do {
                try await pages.asked(user, context) {
                    try await microblog.sessions.confirm(
                        "export data", about: account.name.text, by: user, password: form["password"] ?? "")
                }
            } catch { return try pages.again(await dataPage(of: account, viewer), error) }
            return try pages.settingsPages.archive(
                try await microblog.exports.archiveForAdmin(of: account, SettingsPages.links(context)), of: account.name.text,
                context)
        }
    }

    static func password(_ say: Language) -> FormPage.Field {
        .init(name: "password", label: say("Your password"), type: "password", autocomplete: "current-password")
    }

    private func deletionPage(_ names: [AccountName], _ viewer: Viewer) async -> FormPage {
        let say = viewer.say
        var page = await pages.form(
            say("Delete \(names.count) accounts?"), viewer, action: Self.deletion, button: say("Delete for good"),
            fields: [Self.password(say)], hidden: names.map { ("name", $0.text) })
        page.paragraphs = [
            say(
                "Everything that they wrote will be deleted from every server, and nobody can use these names again. This can’t be undone."
            )
        ]
        page.points = names.map { "@\($0)" }
        page.links = [.init(text: say("Cancel"), url: AdminPage.people.rawValue)]
        if names.isEmpty {
            page.problem = say("Choose somebody first.")
            page.fields = []
            page.button = nil
        }
        return page
    }

    private func dataPage(of account: Account, _ viewer: Viewer) async -> FormPage {
        let say = viewer.say
        var page = await pages.form(
            say("Download the data of \(account.name)?"), viewer, action: "/admin/people/\(account.name)/data",
            button: say("Download"), fields: [Self.password(say)])
        page.paragraphs = [
            say(
                "For people who ask for their data but cannot sign in, and for courts. The file contains posts for followers, but no direct messages. The activity log will show that you downloaded it."
            )
        ]
        page.links = [.init(text: say("Cancel"), url: "/admin/people/\(account.name)")]
        return page
    }
}
