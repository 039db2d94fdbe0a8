import HTTPMessages
import HTTPServer
import Microblog
import MicroblogHTTP
import TupleSpace

/// Tells the page's script who would read the text that is being typed. The routes change nothing. They take a POST to
/// keep the text out of logs.
struct ReadersRoutes: PageArea {
    let parts: PageParts

    func addRoutes(to routes: inout Routes) {
        routes.on(.post, "/posts/readers") { try await readers($0, edited: nil) }
        routes.on(.post, "/posts/:id/edit/readers") { try await readers($0, edited: try $0.postID()) }
    }

    private func readers(_ context: RequestContext, edited: TupleID?) async throws -> Response {
        let (sent, viewer, _) = try await forms.submitted(context)
        let entered = EnteredPost(sent, viewer, sentTo: context.origin)
        var form = PostFormView(entered, viewer)
        form.edited = edited?.description
        let view = await formReaders.added(to: form, viewer, sentTo: entered.origin).readers ?? ReadersView()
        return .page(Templates.shared.render(view, "readers", in: viewer.say), in: viewer.say)
    }
}
