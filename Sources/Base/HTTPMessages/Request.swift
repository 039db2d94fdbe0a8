/// A request whose body may still be arriving. It is a class, because it is passed on many times, and never changes.
package final class Request: Sendable {
    /// The parts of a request's target. They are still percent-encoded.
    package struct Target: Sendable {
        package let string: String
        package let path: String
        /// The text after `?`; nil without one.
        package let query: String?

        init(_ string: String) {
            self.string = string
            let bytes = string.utf8
            let end = bytes.firstIndex(of: UInt8(ascii: "#")) ?? bytes.endIndex
            let mark = bytes[..<end].firstIndex(of: UInt8(ascii: "?"))
            path = String(Substring(bytes[..<(mark ?? end)]))
            query = mark.map { String(Substring(bytes[bytes.index(after: $0)..<end])) }
        }
    }

    package let head: HTTPRequest
    package let uri: Target
    package let body: RequestBody

    package init(head: HTTPRequest, body: RequestBody = RequestBody(bytes: [])) {
        self.head = head
        self.body = body
        uri = Target(head.path)
    }

    package var method: HTTPRequest.Method { head.method }
    package var headers: HTTPFields { head.headerFields }
}
