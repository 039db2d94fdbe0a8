import HTTPServer
import HTTPMessages
import Microblog
import MicroblogHTTP

import TupleSpace

/// Sends the pages' styles and scripts, and the site's logo, icon and cover.
struct AssetRoutes: PageArea {
    let parts: PageParts

    func addRoutes(to routes: inout Routes) {
        var asset = RouteOptions.page
        asset.isSameForAll = true
        routes.on(.get, "/assets/:name", asset) { context in
            guard let asset = Asset.all.first(where: { $0.name == context.parameter("name") }) else {
                throw APIError(.notFound, "not-found", "there is nothing at this address")
            }
            return try asset.response(to: context)
        }
        for (path, isSmall) in [("/site/:picture", false), ("/site/:picture/small", true)] {
            routes.on(.get, path) { context in
                guard let kind = SitePicture.Kind(rawValue: context.parameter("picture")),
                    let picture = site.look.pictures[kind]
                else { throw APIError(.notFound, "not-found", "there is no such image") }
                return try await send(picture, isSmall: isSmall, context)
            }
        }
        routes.on(.get, "/favicon.ico") { context in
            guard let icon = site.look.pictures[.icon] else { return try Asset.bird.response(to: context) }
            return try await send(icon, isSmall: true, context)
        }
    }

    /// An address with an earlier version gets the present picture, because other sites keep such addresses.
    private func send(_ picture: SitePicture, isSmall: Bool, _ context: RequestContext) async throws -> Response {
        let (tag, version) = ("\"\(picture.id)\"", try context.query(allowing: "v")["v"])
        let headers: HTTPFields = [
            .cacheControl: version == picture.id.description ? "public, max-age=31536000, immutable" : "no-cache",
            .eTag: tag, .contentSecurityPolicy: "default-src 'none'; sandbox", .accessControlAllowOrigin: "*",
        ]
        if context.knows(tag) { return Response(status: .notModified, headers: headers) }
        let served = try await pictures.open(picture, isSmall: isSmall)
        return served.response(headers, context)
    }
}
