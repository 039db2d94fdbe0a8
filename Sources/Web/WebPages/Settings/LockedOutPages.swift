import AccountArchives
import HTTPMessages
import HTTPServer
import Localization
import Microblog
import MicroblogHTTP

/// Lets people who cannot sign in download their data. Those who have left can also delete it.
struct LockedOutPages: PageArea {
    let parts: PageParts

    func addRoutes(to routes: inout Routes) {
        addDownload(to: &routes)
        addDeletion(to: &routes)
    }

    private func addDeletion(to routes: inout Routes) {
        routes.on(.get, PagePath.lockedOutDeletion) { context in
            try await signInForms.page(ofLockedOut: context) { await deletionForm($0, pass: $1) }
        }
        routes.on(.post, PagePath.lockedOutDeletion) { context in
            let entered = try await Parameters.read(context)
            let pass = entered["pass"] ?? ""
            do {
                try await accounts.deleteAccount(ofFormerMember: sessions.identity.proof(byPass: pass))
                return .redirect("/account/deleted")
            } catch {
                return try .refused(await deletionForm(viewers.viewer(context, sending: entered), pass: pass), error)
            }
        }
    }

    private func deletionForm(_ viewer: Viewer, pass: String) async -> FormPage {
        let say = viewer.say
        var page = await frames.form(
            say("Delete my account"), viewer, action: PagePath.lockedOutDeletion, button: say("Delete my account"),
            hidden: [("pass", pass)])
        page.paragraphs = [
            say(
                "This deletes your profile and all your posts, messages and files, also in groups. This can’t be undone."
            )
        ]
        page.links = [.init(text: say("Download your data"), url: "\(PagePath.lockedOutData)?pass=\(pass)")]
        return page
    }

    private func addDownload(to routes: inout Routes) {
        routes.on(.get, PagePath.lockedOutData) { context in
            try await signInForms.page(ofLockedOut: context) { await downloadForm($0, pass: $1) }
        }
        routes.on(.post, PagePath.lockedOutData) { context in
            let entered = try await Parameters.read(context)
            do {
                let account = try await account(in: entered, context)
                return try ArchiveDownload.response(
                    await exports.archive(of: account, ArchiveDownload.links(context)), of: account.name.text, context)
            } catch {
                let form = await downloadForm(
                    try await viewers.viewer(context, sending: entered), pass: entered["pass"] ?? "")
                let isCodeMissing = error as? BlogError == .codeNeeded
                return try .refused(form, isCodeMissing ? BlogError(.invalid, BlogError.codeNeeded.phrase) : error)
            }
        }
    }

    /// The forms of earlier releases carry a name, a password and a second factor.
    private func account(in entered: Parameters, _ context: RequestContext) async throws -> Account {
        guard let password = entered["password"] else {
            let proof = try await sessions.identity.proof(byPass: entered["pass"] ?? "")
            try await sessions.identity.allowExport(ofLockedOut: proof)
            return proof.account
        }
        let name = AccountName(entered["name"] ?? "")
        let browser = try await webSessions.knownBrowser(context, name)
        return try await passwords.check(.stranger(name: name, browser: browser), context) {
            try await sessions.suspendedAccount(named: name, password: password, code: entered["code"])
        }
    }

    private func downloadForm(_ viewer: Viewer, pass: String) async -> FormPage {
        let say = viewer.say
        return await frames.form(
            say("Download your data"), viewer, action: PagePath.lockedOutData, button: say("Download"),
            hidden: [("pass", pass)])
    }
}
