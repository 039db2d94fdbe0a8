import HTTPMessages
import Localization
import TupleJSON
import TupleSpace

/// An error response, with a code for programs and a message for people.
package struct APIError: Error, Equatable {
    package var status: HTTPStatus
    package var code: String
    package var message: String
    /// The message in a form that can be translated. If nil, there is only `message`.
    package var phrase: Phrase?
    package var headers: HTTPFields = [:]

    package init(_ status: HTTPStatus, _ code: String, _ message: String, headers: HTTPFields = [:]) {
        self.status = status
        self.code = code
        self.message = message
        self.headers = headers
    }

    package static func malformed(_ message: String) -> APIError { APIError(.badRequest, "malformed", message) }
    package static func unsupported(_ message: String) -> APIError { APIError(.notImplemented, "unsupported", message) }
    package static func busy(_ message: String) -> APIError {
        APIError(.serviceUnavailable, "busy", message, headers: [.retryAfter: "1"])
    }

    package init(_ failure: Failure) {
        let status = Self.status(failure.code)
        var headers: HTTPFields = [:]
        if status == .serviceUnavailable { headers[.retryAfter] = "1" }
        // RFC 6750, 3.1.
        if failure.code == .unknownToken { headers[.wwwAuthenticate] = #"Bearer error="invalid_token""# }
        self.init(status, failure.code.rawValue, failure.message, headers: headers)
    }

    private static func status(_ code: Failure.Code) -> HTTPStatus {
        switch code {
        case .malformed, .invalidTuple, .invalidTemplate, .invalidSpace, .templateTooBroad: .badRequest
        case .tupleTooLarge: .contentTooLarge
        case .notAllowed: .forbidden
        case .unknownToken: .unauthorized
        case .superseded, .alreadyAcknowledged, .statementFailed: .conflict
        case .positionGone, .sessionExpired: .gone
        case .idempotencyMismatch: .unprocessableContent
        case .unsupported: .notImplemented
        // The command was certainly not done. The same request may succeed later.
        case .busy, .noLeader, .diskFull, .sessionWindowFull, .tooManySessions, .tooManyWaiters, .tooManySpaces,
            .idempotencyFull, .limitReached:
            .serviceUnavailable
        // The command may have been done.
        case .outcomeUnknown: .gatewayTimeout
        }
    }

    package init(_ error: InvalidJSONValue, code: String) {
        self.init(.badRequest, code, error.description)
    }

    package var json: JSON { .object([.init("error", .string(message)), .init("code", .string(code))]) }

    package var response: Response {
        var response = Response.json(json, status: status)
        response.headers.append(contentsOf: headers)
        return response
    }
}

/// An error of another module that knows its response.
package protocol ConvertibleToAPIError: Error {
    var apiError: APIError { get }
}

extension Response {
    package static func json(_ json: JSON, status: HTTPStatus = .ok) -> Response {
        var bytes = json.bytes
        bytes.append(UInt8(ascii: "\n"))
        return Response.json(bytes, status: status)
    }

    package static func json(_ bytes: [UInt8], status: HTTPStatus = .ok) -> Response {
        Response(
            status: status, headers: [.contentType: "application/json", .cacheControl: "no-store"],
            body: ResponseBody(bytes: bytes))
    }

    package static func text(
        _ text: String, status: HTTPStatus = .ok, type: String = "text/plain; charset=utf-8"
    )
        -> Response
    {
        Response(
            status: status, headers: [.contentType: type, .cacheControl: "no-store"],
            body: ResponseBody(text: text))
    }
}
