import HTTPMessages
import HTTPServer
import Localization
import Microblog
import MicroblogHTTP

extension Response {
    private static let contentPolicy = policy(styles: "")

    /// - Parameter status: `seeOther` redirects to the page instead of showing it.
    package static func page(_ view: some FramedView, template: String, status: HTTPStatus = .ok) -> Response {
        guard status != .seeOther else { return .redirect(view.frame.path) }
        let language = Languages.named(view.frame.language) ?? Languages.english
        var html = Templates.shared.render(view, template, in: language)
        if view.frame.sent != nil || view.frame.notice != nil {
            var text = String(decoding: html, as: UTF8.self)
            text = view.frame.sent?.fill(text) ?? text
            text = view.frame.notice?.placed(in: text) ?? text
            html = Array(text.utf8)
        }
        var response = page(html, in: language, status: status, colours: view.frame.colours)
        // Delete the notice's cookie, so that the notice appears only once.
        let cookies = [view.frame.notice?.end, view.frame.renewedCookie].compactMap { $0 }
        if !cookies.isEmpty { response.headers[values: .setCookie] = cookies }
        return response
    }

    static func page(
        _ html: [UInt8], in language: Language, status: HTTPStatus = .ok, colours: Frame.Colours? = nil
    ) -> Response {
        Response(
            status: status,
            headers: [
                .contentType: "text/html; charset=utf-8", .cacheControl: "no-cache", .contentLanguage: language.code,
                .referrerPolicy: "same-origin",
                .contentSecurityPolicy: colours.map { policy(styles: " 'sha256-\($0.digest)'") } ?? contentPolicy,
            ],
            body: ResponseBody(bytes: html))
    }

    /// - Parameter styles: the sources of further styles, each after a space.
    private static func policy(styles: String) -> String {
        "default-src 'self'; style-src 'self' 'sha256-\(Asset.styleDigest)' 'sha256-\(Asset.composerStyleDigest)' 'sha256-\(PageStyle.settingsDigest)'\(styles); object-src 'none'; frame-ancestors 'none'; base-uri 'none'; form-action 'self'"
    }

    /// Redirects browsers to the page's current address. Other programs still get the response that they always got at
    /// the former one.
    static func moved(to path: String, _ context: RequestContext) -> Response? {
        let request = context.request
        guard path != request.uri.path, request.headers[.accept]?.contains("text/html") == true else { return nil }
        return Response(
            status: .movedPermanently,
            headers: [
                .location: path + (request.uri.query.map { "?\($0)" } ?? ""), .vary: "Accept",
                .cacheControl: "no-cache",
            ])
    }

    /// Keeps a page with a secret out of the browser's cache.
    package static func uncached(_ response: Response) -> Response {
        var response = response
        response.headers[.cacheControl] = "no-store"
        return response
    }

    /// The page's script cannot see the end of a redirect's address, which names the post. So it gets another status.
    static func forScript(_ redirect: Response, _ context: RequestContext) -> Response {
        var response = redirect
        if context.isSentByScript { response.status = .created }
        return response
    }
}
