import HTTPServer
import HTTPMessages
import WebBasics

/// A cached page for viewers who are not signed in. Each of them gets a post form with a key of its own.
struct CachedPage: Sendable {
    /// The placeholder for that key. It is random, so that no post can contain it.
    static let key = FormKey.random()

    private let status: HTTPStatus
    private let headers: HTTPFields
    private let pieces: [[UInt8]]
    /// The page without a form, which is the same for all; nil for other pages.
    private let whole: SharedBody?

    /// - Parameter empty: the response without its body.
    init(_ html: String, of empty: Response) {
        var headers = empty.headers
        headers[.contentLength] = nil
        status = empty.status
        self.headers = headers
        pieces = html.bytes(separatedBy: Self.key)
        whole = pieces.count == 1 && status == .ok ? SharedBody(pieces[0]) : nil
    }

    /// With room for the compressed copy.
    var byteCount: Int { pieces.reduce(0) { $0 + $1.count } * 3 / 2 }

    func response(to context: RequestContext) -> Response {
        if let whole { return whole.response(to: context, headers: headers) }
        var body = pieces[0]
        for piece in pieces.dropFirst() {
            body += FormKey.random().utf8
            body += piece
        }
        return Response(status: status, headers: headers, body: ResponseBody(bytes: body))
    }
}
