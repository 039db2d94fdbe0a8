/// The part of an HTTP message before its body. Invalid UTF-8 appears as U+FFFD in the strings.
public struct HTTPHead: Sendable {
    /// Empty in a response.
    public var method: String
    /// Empty in a response. It may not be a valid URL: the parser only checks that its bytes are visible.
    public var target: String
    /// 0 in a request.
    public var status: Int
    /// 0 for HTTP/1.0, and 1 for HTTP/1.1.
    public var minorVersion: Int
    /// The fields in their order, without the white space around the values.
    public var fields: [(name: String, value: String)]
    /// Whether the version and the `Connection` field allow another message on the connection.
    public var keepsAlive: Bool
    /// Whether the message has a length above 0, or chunks. A response also has a body if it has neither a length nor chunks.
    public var hasBody: Bool

    public init(
        method: String, target: String, status: Int, minorVersion: Int, fields: [(name: String, value: String)],
        keepsAlive: Bool, hasBody: Bool
    ) {
        self.method = method
        self.target = target
        self.status = status
        self.minorVersion = minorVersion
        self.fields = fields
        self.keepsAlive = keepsAlive
        self.hasBody = hasBody
    }
}
