import HTMLTemplates
import HTTPServer
import MicroblogHTTP
import HTTPMessages
import Microblog
import TupleJSON

/// Tells programs of other sites how to show a post on their pages: https://oembed.com.
struct EmbeddingRoutes: APIArea {
    let parts: APIParts

    func add(to routes: inout APIRoutes) {
        routes.on(.get, "/api/oembed", withAnyToken: true) { call in
            guard ["", "json"].contains(call.parameters["format"] ?? "") else {
                throw APIError(.notImplemented, "unsupported", "'format' is json")
            }
            let address = call.parameters["url"] ?? ""
            // Other sites see what visitors see.
            guard case .post(let id)? = PagePath.target(of: address, origin: call.context.origin),
                let status = try await timelines.statuses([id], for: nil).first
            else { throw APIError.noRecord }
            let room = ["maxwidth", "maxheight"].map(call.parameters.hint)
            let (frame, author) = (
                EmbeddedPost(status, at: call.entities.origin, within: room[0], room[1]), status.original.account
            )
            return call.respond([
                "type": "rich", "version": "1.0", "author_name": .string(author.displayName ?? author.handle.text),
                "author_url": .string(call.entities.url(author)),
                "provider_name": .string(site.current.name),
                "provider_url": .string("\(call.entities.origin)/"), "cache_age": 86_400,
                "html": .string(frame.html.markup),
                "width": .count(frame.width), "height": .count(frame.height),
            ])
        }
    }
}
