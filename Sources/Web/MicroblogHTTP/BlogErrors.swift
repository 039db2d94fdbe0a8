import HTTPServer
import HTTPMessages
import Localization
import Microblog

extension PostError: ConvertibleToAPIError {
    package var apiError: APIError { APIError(self) }
}

extension BlogError: ConvertibleToAPIError {
    package var apiError: APIError { APIError(self) }
}

extension APIError {
    package init(_ problem: PostError) {
        self.init(.unprocessableContent, "invalid", problem.description.sentence)
        phrase = problem.phrase
    }

    package init(_ problem: BlogError) {
        let (status, code): (HTTPStatus, String) =
            switch problem.kind {
            case .invalid: (.unprocessableContent, "invalid")
            case .notFound: (.notFound, "not-found")
            case .signedOut: (.unauthorized, "signed-out")
            case .notAllowed: (.forbidden, "not-allowed")
            case .conflict: (.conflict, "conflict")
            case .tooMany: (.unprocessableContent, "too-many")
            case .noRoom: (.unprocessableContent, "no-room")
            case .notReady: (.serviceUnavailable, "indexing")
            case .outOfOrder: (.serviceUnavailable, "out-of-order")
            }
        let pause = [.notReady: "1", .outOfOrder: "30"][problem.kind]
        self.init(status, code, problem.description, headers: pause.map { [.retryAfter: $0] } ?? [:])
        phrase = problem.phrase
    }
}
