import HTTPMessages
import HTTPServer
import Microblog
import MicroblogHTTP

extension WebSessions {
    /// Starts the session in the browser, and marks the browser as known to this user.
    func welcome(_ signedIn: NewSession, _ context: RequestContext, to back: String = "/") async throws
        -> Response
    {
        let lifetime = try await microblog.sessions.browserLifetime(of: signedIn.user.name)
        return Response.redirect(
            back == "/" ? "/home" : back, cookies: await cookie(signedIn.secret, lasting: lifetime, context),
            try await knownBrowserCookie(context, signedIn.user.name))
    }

    /// Ends the session in the browser, and deletes the browser's copies of pages that the user saw.
    func signedOut(_ context: RequestContext, to path: String = "/") async -> Response {
        var response = Response.redirect(path, cookies: await cookie("", context))
        response.headers[.clearSiteData] = #""cache""#
        return response
    }
}
