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
        routes.on(.get, PagePath.suspendedData) { context in
            try await signInForms.page(ofSuspended: context) { await suspendedDataForm($0, pass: $1) }
        }
        routes.on(.post, PagePath.suspendedData) { context in
            let entered = try await Parameters.read(context)
            do {
                let account = try await account(in: entered, context)
                return try ArchiveDownload.response(
                    await exports.archive(of: account, ArchiveDownload.links(context)), of: account.name.text, context)
            } catch {
                let form = await suspendedDataForm(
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
            try await sessions.identity.allowExport(ofSuspended: proof)
            return proof.account
        }
        let name = AccountName(entered["name"] ?? "")
        let browser = try await webSessions.knownBrowser(context, name)
        return try await passwords.check(.stranger(name: name, browser: browser), context) {
            try await sessions.suspendedAccount(named: name, password: password, code: entered["code"])
        }
    }

    private func suspendedDataForm(_ viewer: Viewer, pass: String) async -> FormPage {
        let say = viewer.say
        return await frames.form(
            say("Download your data"), viewer, action: PagePath.suspendedData, button: say("Download"),
            hidden: [("pass", pass)])
    }
}
