import HTMLTemplates
import HTTPServer
import HTTPMessages

/// A member's Home, for the same session while nothing changes. Each response gets its own token, and its own key for the post form.
struct CachedHome: Sendable {
    /// Larger pages are not kept, because each session has a copy.
    static let byteLimit = 256 << 10

    private let headers: HTTPFields
    let html: HTMLWithGaps

    /// - Parameter empty: the response without its body.
    init(_ html: [UInt8], of empty: Response) {
        var headers = empty.headers
        headers[.contentLength] = nil
        self.headers = headers
        self.html = HTMLWithGaps(html)
    }

    func response(token: String) -> Response {
        let page = html.filled { $0 == .key ? FormKey.random() : token }
        return Response(status: .ok, headers: headers, body: ResponseBody(bytes: Array(page.markup.utf8)))
    }
}
