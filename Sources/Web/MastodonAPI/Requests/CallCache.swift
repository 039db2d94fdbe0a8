import HTTPMessages
import HTTPServer
import Microblog
import MicroblogHTTP

/// Shields the site from a crowd of visitors: they share each response until the view's revision changes.
///
/// Members' responses are not cached. On a site in use, something has always changed before the same member asks again.
final class CallCache: Sendable {
    private let view: BlogView
    private let cache: ResponseCache<Response>

    init(view: BlogView, bytes: Int) {
        self.view = view
        cache = ResponseCache(byteLimit: bytes)
    }

    /// Returns the response that any visitor got before, or makes it on the readers' threads.
    func response(forVisitor call: Call, _ answer: APIRoutes.Answer) async throws -> Response {
        var context = call.context
        // A client that names a consistency wants the current state. And the address lacks the parameters in a body.
        guard call.parameters["consistency"] == nil,
            call.parameters.values.count == context.query.count || !context.hasJSONBody
        else { return try await context.amongReaders { try await answer(call.with($0)) } }
        // `left` belongs to this request alone, so it must not get into the cache.
        let left = context.caller.allowance.take()
        let (address, revision) = (AnswerAddress(context), view.revision)
        var response: Response
        if let known = cache.answer(at: address, revision: revision) {
            response = known
        } else {
            response = try await context.amongReaders { context in
                // After a change, many requests arrive at once. The first one makes the response for all.
                if let known = cache.answer(at: address, revision: revision) { return known }
                let made = try await answer(call.with(context))
                cache.keep(made, bytes: made.body.contentLength ?? 0, at: address, revision: revision)
                return made
            }
        }
        left?.add(to: &response.headers)
        return response
    }
}
