/// The head of a request.
package struct HTTPRequest: Sendable {
    /// The methods of RFC 9110 and RFC 5789.
    package enum Method: String, Sendable {
        case get = "GET"
        case head = "HEAD"
        case post = "POST"
        case put = "PUT"
        case patch = "PATCH"
        case delete = "DELETE"
        case options = "OPTIONS"
        case trace = "TRACE"
        case connect = "CONNECT"
    }

    package var method: Method
    /// The host and port that the client called; nil if it named none.
    package var authority: String?
    /// The path and the query, as the client sent them.
    package var path: String
    /// All headers but `Host`.
    package var headerFields: HTTPFields

    package init(method: Method, authority: String?, path: String, headerFields: HTTPFields = [:]) {
        self.method = method
        self.authority = authority
        self.path = path
        self.headerFields = headerFields
    }
}
