import HTTPMessages
import HTTPServer
import Microblog
import MicroblogHTTP
import TupleSpace

/// Caches whole responses until the view's revision changes. Visitors share their responses. A signed-in user's
/// response is returned only to the same session, so it never reaches a caller with other rights.
final class CallCache: Sendable {
    private let view: BlogView
    private let visitorCache: ResponseCache<Response>
    private let sessionCache: ResponseCache<Response>

    init(view: BlogView, bytes: Int) {
        self.view = view
        visitorCache = ResponseCache(byteLimit: bytes)
        sessionCache = ResponseCache(byteLimit: bytes)
    }

    /// Returns the response that any visitor got before, or makes it on the readers' threads.
    func response(forVisitor call: Call, _ answer: @escaping APIRoutes.Answer) async throws -> Response {
        try await response(in: visitorCache, call) { call, known in
            try await call.context.amongReaders { context in
                // After a change, many requests arrive at once. The first one makes the response for all.
                if let known = known() { return known }
                return try await answer(call.with(context))
            }
        }
    }

    /// Returns the response that the same session got before, if nothing has changed since.
    func response(for user: SignedInUser, _ call: Call, _ answer: APIRoutes.Answer) async throws -> Response {
        try await response(in: sessionCache, call, for: user.session.digest) { call, _ in try await answer(call) }
    }

    /// - Parameters:
    ///   - session: the only session that may get the response again; nil if everybody may.
    ///   - answer: makes the response. Its second parameter looks for a response once more.
    private func response(
        in cache: ResponseCache<Response>, _ call: Call, for session: TokenDigest? = nil,
        _ answer: (Call, () -> Response?) async throws -> Response
    ) async throws -> Response {
        var context = call.context
        // `left` belongs to this request alone, so it must not get into the cache.
        let left = context.caller.allowance
        context.caller.allowance = nil
        let (address, revision) = (AnswerAddress(context, session: session), view.revision)
        // A client that names a consistency wants the current state, and not a cached response.
        let isCurrent = call.parameters["consistency"] != nil
        // The address does not have the parameters in a body.
        guard call.parameters.values.count == context.query.count || !context.hasJSONBody else {
            return try await answer(call) { nil }
        }
        let known = { isCurrent ? nil : cache.answer(at: address, revision: revision) }
        var response: Response
        if let known = known() {
            response = known
        } else {
            response = try await answer(call.with(context), known)
            let bytes = response.body.contentLength ?? 0
            // A long thread takes megabytes, and each session would have a copy.
            if session == nil || bytes <= 256 << 10 {
                cache.keep(response, bytes: bytes, at: address, revision: revision)
            }
        }
        left?.add(to: &response.headers)
        return response
    }
}
