import MicroblogHTTP
import Federation
import HTTPServer
import HTTPMessages
import Microblog

/// Serves remote pictures, video and audio under our own addresses, so that other instances do not learn who looks at them.
struct MediaProxy: Sendable {

    let microblog: Microblog
    let media: RemoteMedia

    func respond(to context: RequestContext) async throws -> Response {
        guard let wanted = try await picture(namedBy: context),
            let visibility = try await microblog.federation.visibility(of: wanted)
        else { throw APIError(.notFound, "not-found", "there is no such picture") }
        guard let file = await media.file(at: wanted.url) else { return Self.unavailable }
        let tag = "\"\(file.name(ofPiece: 0).prefix(24))\""
        var headers: HTTPFields = [
            .cacheControl: "\(visibility.isClosed ? "private" : "public"), max-age=86400", .eTag: tag,
            .contentSecurityPolicy: "default-src 'none'; sandbox", .accessControlAllowOrigin: "*",
        ]
        if context.knows(tag) { return Response(status: .notModified, headers: headers) }
        let first =
            if case .part(let part) = context.range(ofLength: file.length, tag: tag) { part.prefix(1) } else { 0..<1 }
        guard await media.bytes(first, of: file) != nil else { return Self.unavailable }
        headers[.contentType] = file.type
        return context.fileResponse(length: file.length, headers: headers, inPartsOf: 16 << 10) { part in
            guard let bytes = await media.bytes(part, of: file) else {
                throw APIError(.badGateway, "silence", "a remote file has changed, or its host does not respond")
            }
            return bytes
        }
    }

    private func picture(namedBy context: RequestContext) async throws -> ProxiedPicture? {
        let secret = try await microblog.database.clusterSecret()
        let (encoded, signature) = (context.parameter("url"), context.parameter("signature"))
        if let picture = ProxiedPicture(encoded, signature: signature, secret: secret) { return picture }
        guard let url = ProxiedPicture.formerURL(encoded, signature: signature, secret: secret) else { return nil }
        return try await microblog.federation.picture(formerlyAt: url)
    }

    private static var unavailable: Response {
        Response(status: .notFound, headers: [.cacheControl: "public, max-age=60"])
    }

}
