import HTTPMessages

/// All that has happened to one planned request.
final class RequestRecord {
    let request: PlannedRequest

    // The handler's actions.
    var isHandled = false
    var bytesRead = 0
    /// Whether reading the body failed before the handler responded.
    var hasFailedBody = false
    var status: HTTPStatus?
    var bytesProduced = 0
    /// Whether the handler has said that its body is complete.
    var isProduced = false
    var expectsReply = false
    /// Whether the handler knew of a hang-up when it responded.
    var respondedAfterHangUp = false
    var isDelivered: Bool?

    // The output. The offsets count from the connection's first byte.
    var permissionEnd: Int?
    var headEnd: Int?
    var responseEnd: Int?
    var bytesWritten = 0
    var announcesClose = false

    init(_ request: PlannedRequest) { self.request = request }
}
