import AccountArchives
import HTTPMessages
import HTTPServer
import Localization
import Microblog
import MicroblogHTTP

/// Lets a suspended member, who cannot sign in, download their data.
struct SuspendedDataPages: PageArea {
    let parts: PageParts

    func addRoutes(to routes: inout Routes) {
        routes.on(.get, PagePath.suspendedData) {
            Response.form(await suspendedDataForm(try await viewers.viewer($0)))
        }
        routes.on(.post, PagePath.suspendedData) { context in
            let entered = try await Parameters.read(context)
            let (name, password, code) = (
                AccountName(entered["name"] ?? ""), entered["password"] ?? "", entered["code"]
            )
            do {
                let browser = try await webSessions.knownBrowser(context, name)
                let account = try await passwords.check(.stranger(name: name, browser: browser), context) {
                    try await sessions.suspendedAccount(named: name, password: password, code: code)
                }
                return try ArchiveDownload.response(
                    await exports.archive(of: account, ArchiveDownload.links(context)), of: account.name.text, context)
            } catch {
                let form = await suspendedDataForm(try await viewers.viewer(context, sending: entered))
                let isCodeMissing = error as? BlogError == .codeNeeded
                return try .refused(form, isCodeMissing ? BlogError(.invalid, BlogError.codeNeeded.phrase) : error)
            }
        }
    }

    private func suspendedDataForm(_ viewer: Viewer) async -> FormPage {
        let say = viewer.say
        var code = FormPage.Field(
            name: "code", label: say("Code, if you have a second factor"), autocomplete: "one-time-code")
        code.isRequired = false
        return await frames.form(
            say("Download your data"), viewer, action: PagePath.suspendedData, button: say("Download"),
            fields: [
                .init(name: "name", label: say("User name"), autocomplete: "username"),
                .init(name: "password", label: say("Password"), type: "password", autocomplete: "current-password"),
                code,
            ])
    }
}
