import HTTPMessages
import HTTPServer
import Localization
import Microblog
import MicroblogHTTP

/// Lets viewers choose the language of the pages. A cookie keeps their choice.
struct LanguageRoutes: PageArea {
    let parts: PageParts

    fileprivate static let cookie = "starling-language"

    func addRoutes(to routes: inout Routes) {
        routes.on(.post, "/language") { context in
            let form = try await Parameters.read(context)
            guard let language = Languages.named(form["language"] ?? "") else {
                throw APIError.malformed("'language' is one of \(Languages.all.map(\.code))")
            }
            let secure = context.origin.isSecure ? "; Secure" : ""
            return .redirect(
                WayBack.own(form["back"]),
                cookies: "\(Self.cookie)=\(language.code); Path=/; Max-Age=31536000; SameSite=Lax\(secure)")
        }
    }
}

extension RequestContext {
    /// The language that the viewer chose in this browser, or the best one for the browser's own settings.
    package var language: Language {
        let chosen = cookies(named: LanguageRoutes.cookie).compactMap { Languages.named($0) }
        return chosen.first ?? Languages.best(for: request.headers[.acceptLanguage] ?? "")
    }
}
