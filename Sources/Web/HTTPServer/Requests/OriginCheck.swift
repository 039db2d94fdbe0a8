import HTTPMessages

/// Checks that a form was sent from a page of ours. Browsers say where a form comes from; programs need not.
package enum OriginCheck {
    package static func check(_ context: RequestContext) throws(APIError) {
        let refusal = APIError(
            .forbidden, "foreign-origin", "this form was sent from another site, so it was refused")
        let request = context.request
        if let origin = request.headers[.origin] {
            guard isOwn(origin, context) else { throw refusal }
        } else if let site = request.headers[.secFetchSite] {
            guard site == "same-origin" || site == "none" else { throw refusal }
        }
    }

    /// Whether the beginning of an address, such as `https://starling.example`, is that of our pages. Accepts our public name and the name that the
    /// browser uses, because people may also bypass a proxy.
    package static func isOwn(_ origin: String, _ context: RequestContext) -> Bool {
        let called = context.request.head.authority.map { ["http://\($0)", "https://\($0)"] } ?? []
        return origin == context.origin.baseURL || called.contains(origin)
    }
}
