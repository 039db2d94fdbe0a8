import HTMLTemplates
import HTTPServer
import MicroblogHTTP
import HTTPMessages
import StarlingCollections
import Synchronization

/// Drawn avatars and headers for people who have chosen none.
struct AvatarRoutes: APIArea {
    let parts: APIParts

    func add(to routes: inout APIRoutes) {
        routes.table.on(.get, "/avatars/:file", .page) { context in
            let file = context.parameter("file")
            guard file.hasSuffix(".png") else {
                // Earlier versions had SVG files at addresses without `.png`. Some clients have kept these.
                let svg = Avatar.svg(for: file)
                    .replacing("<svg ", with: "<svg xmlns=\"http://www.w3.org/2000/svg\" ")
                return Self.imageResponse(Array(svg.markup.utf8), "image/svg+xml")
            }
            return Self.imageResponse(
                parts.avatars.file("avatar " + file) { Avatar.png(for: String(file.dropLast(4))) }, "image/png")
        }
        routes.table.on(.get, "/headers/:file", .page) { context in
            let file = context.parameter("file")
            guard file.hasSuffix(".png") else {
                throw APIError(.notFound, "not-found", "there is nothing at this address")
            }
            return Self.imageResponse(
                parts.avatars.file("header " + file) { Avatar.header(for: String(file.dropLast(4))) }, "image/png")
        }
    }

    private static func imageResponse(_ bytes: [UInt8], _ type: String) -> Response {
        Response(
            status: .ok,
            headers: [
                .contentType: type, .cacheControl: "public, max-age=86400",
                .contentSecurityPolicy: "default-src 'none'; sandbox", .accessControlAllowOrigin: "*",
            ], body: ResponseBody(bytes: bytes))
    }
}

/// Caches the pictures that were asked for recently, because drawing one takes some milliseconds.
final class AvatarCache: Sendable {
    /// Each picture has about 3 kB.
    private let files: Mutex<ByteCache<String, [UInt8]>>

    init(bytes: Int) { files = Mutex(ByteCache(limit: bytes)) }

    func file(_ name: String, draw: () -> [UInt8]) -> [UInt8] {
        if let known = files.withLock({ $0.value(for: name) }) { return known }
        let file = draw()
        _ = files.withLock { $0.set(file, for: name, bytes: name.utf8.count + file.count) }
        return file
    }
}
