import HTMLTemplates
import HTTPServer
import MicroblogHTTP
import HTTPMessages
import Localization
import Microblog
import TupleSpace

/// Posts in frames on other sites. These are the only pages that other sites may frame, and nobody is signed in there.
struct EmbeddingPages: PageArea {
    let parts: PageParts

    func addRoutes(to routes: inout Routes) {
        routes.on(.get, "/@:user/:id/embed") { try await embedded($0) }
        routes.on(.get, "/posts/:id/embed") { try await embedded($0) }
        viewers.onPage(&routes, "/posts/:id/embedding", needs: .user) { context, viewer, _ in
            let status = try await timelines.status(try context.postID(), for: nil)
            let heading = viewer.say("Embed this post")
            let view = EmbeddingView(
                frame: await frames.frame(heading, at: context.path, viewer), heading: heading,
                code: EmbeddedPost(status, at: context.origin.baseURL).html.markup, url: PagePath.status(status))
            return .page(view, template: "embedding")
        }
    }

    private func embedded(_ context: RequestContext) async throws -> Response {
        let say = context.language
        let id = TupleID(context.parameter("id"))
        let status = try await timelines.statuses([id].compactMap { $0 }, for: nil).first
        let viewer = Viewer.visitor(say)
        let view = EmbedView(
            colours: site.look.theme.map(Frame.Colours.init), site: site.current.name,
            url: status.map(PagePath.status) ?? "/",
            post: status.map { PostView($0, clock, back: "/", viewer: viewer, in: nil).html })
        var response = Response.page(
            Templates.shared.render(view, "embed", in: say), in: say, status: status == nil ? .notFound : .ok,
            colours: view.colours)
        response.headers[.contentSecurityPolicy] = response.headers[.contentSecurityPolicy]?.replacing(
            "frame-ancestors 'none'", with: "frame-ancestors *")
        return response
    }
}

/// A post in a frame of another site.
struct EmbedView: Encodable, Sendable {
    var colours: Frame.Colours?
    var site: String
    var url: String
    /// Nil if the post is gone, or not everybody may read it.
    var post: HTML?
}

/// The page with the HTML that shows a post on another site.
struct EmbeddingView: FramedView {
    var frame: Frame
    var heading: String
    var code: String
    var url: String
}
