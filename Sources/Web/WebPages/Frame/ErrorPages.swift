import ClusterStatus
import HTTPMessages
import HTTPServer
import Localization
import Microblog
import MicroblogHTTP
import TupleSpace

/// The pages that show errors.
package struct ErrorPages: PagePart {
    package let parts: PageParts

    package func errorPage(_ error: APIError, _ context: RequestContext) async -> Response {
        let request = context.request
        if error.status == .methodNotAllowed, request.method == .get,
            request.headers[.accept]?.contains("text/html") == true
        {
            return .redirect(WayBack.page(ofForm: request.uri.path))
        }
        let (status, viewer) = (await cluster.snapshot(), await viewers.anyViewer(context))
        if error.status == .serviceUnavailable, let refusal = blogView.state.refusal {
            return await unavailablePage(refusal, status, viewer, context)
        }
        if error.status == .notFound, viewer.hasAccounts, viewer.user == nil, Self.asksForPost(context) {
            return await signInOffer(viewer, context)
        }
        let (heading, paragraphs) = Self.explanation(error, status, viewer.say)
        let view = ErrorView(
            frame: await frames.frame(heading, at: "/", viewer), status: error.status.code, heading: heading,
            paragraphs: paragraphs)
        return .page(view, template: "error", status: error.status)
    }

    private static func asksForPost(_ context: RequestContext) -> Bool {
        let parts = context.path.split(separator: "/").map(String.init)
        guard [.get, .head].contains(context.request.method), let first = parts.first else { return false }
        return (first.hasPrefix("@") || first.hasPrefix("%40") || ["posts", "events", "users", "ap"].contains(first))
            && parts.dropFirst().contains { TupleID($0) != nil }
    }

    /// The page depends only on the address, so it does not tell whether the post exists.
    private func signInOffer(_ viewer: Viewer, _ context: RequestContext) async -> Response {
        let say = viewer.say
        let heading = say("Sign in to continue")
        let frame = await frames.frame(heading, at: WayBack.address(context), viewer)
        let view = ErrorView(
            frame: frame, status: 404, heading: heading,
            paragraphs: [say("If there is a post at this address, it is not public.")], signIn: frame.signIn)
        return .page(view, template: "error", status: .notFound)
    }

    /// The page of a server that may not show its view of the site.
    private func unavailablePage(
        _ refusal: BlogError, _ status: ClusterStatus, _ viewer: Viewer, _ context: RequestContext
    ) async -> Response {
        let (say, isForm) = (viewer.say, context.request.method == .post)
        let heading = say("This site will be back soon")
        var paragraphs = [say(refusal.phrase)]
        if blogView.state == .starting, status.leader == nil, status.voters.count > 1 {
            paragraphs += Self.explanation(APIError(refusal), status, say).1
        } else if refusal.kind == .notReady {
            paragraphs.append(say("Nothing that was posted is lost. Try again in a moment."))
        }
        if isForm { paragraphs.append(say("Reload this page to send your form again.")) }
        let address = WayBack.own(context.path + (context.request.uri.query.map { "?\($0)" } ?? ""))
        var frame = await frames.frame(heading, at: isForm ? "/" : address, viewer)
        (frame.banner, frame.showsServers) = (nil, viewer.seesServers)
        let view = ErrorView(
            frame: frame, status: 503, heading: heading, paragraphs: paragraphs, retry: isForm ? nil : address)
        return .page(view, template: "error", status: .serviceUnavailable)
    }

    static func explanation(_ error: APIError, _ status: ClusterStatus, _ say: Language) -> (String, [String]) {
        let message = error.phrase.map { say($0.sentence) } ?? error.message.sentence
        switch error.status {
        case .notFound:
            return (say("There is nothing here"), [say("The link may be wrong, or what was here has been deleted.")])
        case .serviceUnavailable where error.code == "awaits-restore":
            return (say("This site will be back soon"), [message])
        case .serviceUnavailable where error.code == "awaits-admin":
            return (say("There is nothing here"), [message])
        case .serviceUnavailable where status.leader == nil || error.code == "no-leader":
            let voters = status.voters
            let (reachable, needed) = (voters.count(where: \.isReachable), voters.count / 2 + 1)
            return (
                say("Too few servers answer"),
                [
                    say(
                        "This server can reach \(reachable) of \(voters.count) servers, and \(needed) are needed to change anything."
                    ),
                    say("Nothing that was posted is lost. Try again in a moment."),
                ]
            )
        case .serviceUnavailable where error.code == "out-of-order":
            return (say("That did not work"), [message])
        case .serviceUnavailable:
            return (say("Too busy right now"), [message, say("Please try again in a moment.")])
        case .gatewayTimeout:
            return (say("No answer in time"), [message])
        case .tooManyRequests where error.phrase == nil:
            return (say("That did not work"), [say.waiting(error)])
        case .internalServerError:
            return (say("Something went wrong here"), [message])
        default:
            return (say("That did not work"), [message])
        }
    }
}

struct ErrorView: FramedView {
    var frame: Frame
    var status: Int
    var heading: String
    var paragraphs: [String]
    /// The address at which the reader can try again; nil to lead to the posts.
    var retry: String?
    /// The address of the sign-in page, if signing in may help.
    var signIn: String?
}
