import HTTPMessages

/// An error that ends a request with a response: a redirect, or another page than the requested one.
package struct ResponseInstead: Error {
    package let response: Response

    package init(_ response: Response) { self.response = response }
}

extension Response {
    package static func redirect(_ path: String, cookies: String...) -> Response {
        var response = Response(status: .seeOther, headers: [.location: path, .cacheControl: "no-store"])
        response.headers[values: .setCookie] = cookies
        return response
    }
}
