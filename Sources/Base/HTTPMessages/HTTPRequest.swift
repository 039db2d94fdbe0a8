/// The head of a request.
package struct HTTPRequest: Sendable {
    /// A method may be any token. Methods that differ in case are different.
    package struct Method: Hashable, Sendable {
        package let rawValue: String

        package init(_ rawValue: String) { self.rawValue = rawValue }

        package static var get: Method { Method("GET") }
        package static var head: Method { Method("HEAD") }
        package static var post: Method { Method("POST") }
        package static var put: Method { Method("PUT") }
        package static var patch: Method { Method("PATCH") }
        package static var delete: Method { Method("DELETE") }
        package static var options: Method { Method("OPTIONS") }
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
