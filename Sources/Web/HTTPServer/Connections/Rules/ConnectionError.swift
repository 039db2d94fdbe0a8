import HTTPMessages

/// Why a handler cannot read its request's body, or write its response.
enum ConnectionError: ConvertibleToAPIError, Equatable {
    case closed
    case cutOff
    case malformedBody
    case slowBody

    var apiError: APIError {
        switch self {
        // Nobody reads this response.
        case .closed: .malformed("the connection has ended")
        case .cutOff: .malformed("the connection ended before the request's body was complete")
        case .malformedBody:
            .malformed("the chunks of the request's body are not as RFC 9112, section 7.1 describes them")
        case .slowBody:
            APIError(
                .requestTimeout, "too-slow",
                "a request's body must arrive at a rate of at least \(GatewayLimits.leastBytes) bytes in \(GatewayLimits.leastBytesSeconds) seconds"
            )
        }
    }
}
