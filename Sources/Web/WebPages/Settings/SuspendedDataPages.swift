import AccountArchives
import HTTPServer
import HTTPMessages
import Localization
import Microblog
import MicroblogHTTP
import TupleSpace

/// Lets a suspended member, who cannot sign in, download their data.
extension SettingsPages {
    static let suspendedDataPath = "/login/data"

    func addSuspendedData(to routes: inout Routes) {
        routes.on(.get, Self.suspendedDataPath) { pages.show(await suspendedDataForm(try await pages.viewer($0))) }
        routes.on(.post, Self.suspendedDataPath) { context in
            let entered = try await Parameters.read(context)
            let (name, password, code) = (
                AccountName(entered["name"] ?? ""), entered["password"] ?? "", entered["code"]
            )
            do {
                let browser = try await pages.sessions.knownBrowser(context, name)
                let account = try await pages.passwords.check(.stranger(name: name, browser: browser), context) {
                    try await microblog.sessions.suspendedAccount(named: name, password: password, code: code)
                }
                return try archive(
                    await microblog.exports.archive(of: account, Self.links(context)), of: account.name.text, context)
            } catch {
                let form = await suspendedDataForm(try await pages.viewer(context, sending: entered))
                let isCodeMissing = error as? BlogError == .codeNeeded
                return try pages.again(form, isCodeMissing ? BlogError(.invalid, BlogError.codeNeeded.phrase) : error)
            }
        }
    }

    private func suspendedDataForm(_ viewer: Viewer) async -> FormPage {
        let say = viewer.say
        var code = FormPage.Field(
            name: "code", label: say("Code, if you have a second factor"), autocomplete: "one-time-code")
        code.isRequired = false
        return await pages.form(
            say("Download your data"), viewer, action: Self.suspendedDataPath, button: say("Download"),
            fields: [
                .init(name: "name", label: say("User name"), autocomplete: "username"),
                .init(name: "password", label: say("Password"), type: "password", autocomplete: "current-password"),
                code,
            ])
    }
}
