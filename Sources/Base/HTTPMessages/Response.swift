/// A response. Its connection adds the headers that say where it ends, and leaves the body out for HEAD.
package struct Response: Sendable {
    package var status: HTTPStatus
    package var headers: HTTPFields
    package var body: ResponseBody

    package init(status: HTTPStatus, headers: HTTPFields = [:], body: ResponseBody = ResponseBody(bytes: [])) {
        self.status = status
        self.headers = headers
        self.body = body
    }
}
