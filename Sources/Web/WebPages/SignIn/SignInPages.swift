import HTTPServer
import Microblog

/// The pages for signing up, signing in, a forgotten password and the authorization of apps.
struct SignInPages: Sendable {
    let pages: WebPages

    var microblog: Microblog { pages.microblog }

    func addRoutes(to routes: inout Routes) {
        addSignIn(to: &routes)
        addSecondStep(to: &routes)
        addAuthorize(to: &routes)
        addNewPassword(to: &routes)
        addForgottenPassword(to: &routes)
    }
}
