/// The first line and the header fields of a request or response. Bytes that are not UTF-8 are replaced.
public struct HTTPHead: Sendable {
    /// Empty in a response.
    public var method: String
    /// Empty in a response. The parser accepts any visible bytes here.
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
