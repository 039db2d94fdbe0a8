import HTTPServer
import Microblog

/// The user or the app that sends a request.
package enum BlogCaller: CallerIdentity {
    /// A user who is signed in by a page's cookie or by a token of the Mastodon API.
    case user(SignedInUser)
    /// An app that uses the Mastodon API for itself, and not for a user.
    indirect case application(ClientApplication)
    /// A client that sends a token of the Mastodon API that is not valid, or no longer.
    case unknownToken
    /// A program that sends its token of the tuplespace to the Mastodon API.
    case programToken

    package var userName: String? { if case .user(let user) = self { user.name.text } else { nil } }
}

extension RequestContext {
    private var blogCaller: BlogCaller? { caller.identity as? BlogCaller }

    /// Nil if nobody is signed in. On the pages, only forms know their user here.
    package var user: SignedInUser? { if case .user(let user)? = blogCaller { user } else { nil } }
    package var application: ClientApplication? {
        if case .application(let application)? = blogCaller { application } else { nil }
    }
    package var showsUnknownToken: Bool { if case .unknownToken? = blogCaller { true } else { false } }
    package var showsProgramToken: Bool { if case .programToken? = blogCaller { true } else { false } }
}

extension APIError {
    package static let programToken = APIError.unauthorized(
        "invalid-token",
        "This is a program's token, which works only for the tuplespace. This API needs an account's key: "
            + "sign in, and create one at /account/devices")
}
