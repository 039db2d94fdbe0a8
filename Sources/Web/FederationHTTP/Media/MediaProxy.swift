import MicroblogHTTP
import Federation
import HTTPServer
import HTTPMessages
import Microblog
import Pictures

/// Serves remote pictures, video and audio under our own addresses, so that other instances do not learn who looks at them.
struct MediaProxy: Sendable {
    let microblog: Microblog
    let loader: MediaLoader
    let waiting = MediaWaiting()
    private var media: RemoteMedia { loader.media }

    func respond(to context: RequestContext) async throws -> Response {
        guard let wanted = try await picture(namedBy: context),
            let visibility = try await microblog.federation.visibility(of: wanted)
        else { throw APIError(.notFound, "not-found", "there is no such picture") }
        let query = Parameters(context.query)
        let version = query[ProxiedVersion.parameter].flatMap(ProxiedVersion.init)
        let blur = query[ProxiedVersion.blurParameter]
        let (brief, long) = (60, 86_400)
        func headers(keptFor seconds: Int) -> HTTPFields {
            [
                .cacheControl: "\(visibility.isClosed ? "private" : "public"), max-age=\(seconds)",
                .contentSecurityPolicy: "default-src 'none'; sandbox", .accessControlAllowOrigin: "*",
            ]
        }
        guard let (file, still) = try await load(.init(url: wanted.url, isStill: version != nil), context) else {
            return blur.map { Self.picture(BlurredPoster.png(named: $0), headers(keptFor: brief)) } ?? Self.unavailable
        }
        guard let version else { return try await whole(file, headers(keptFor: long), context) }
        var fields = headers(keptFor: still == nil ? brief : long)
        if let still, !still.bytes.isEmpty, version == .still || still.source != .animation {
            if still.source == .silentVideo { fields[.loops] = "?1" }
            return Self.picture(still.bytes, fields)
        }
        guard file.isPicture else { return Self.picture(BlurredPoster.png(named: blur ?? ""), fields) }
        return try await whole(file, fields, context)
    }

    /// - Returns: nil if the file cannot be fetched.
    /// - Throws: a `ResponseInstead` if the client must ask again.
    private func load(_ need: MediaLoader.Need, _ context: RequestContext) async throws -> (
        file: MediaFile, still: RemoteStill?
    )? {
        if let loaded = await loader.loaded(need) { return loaded }
        let file: MediaFile?
        if context.polls, let outcome = loader.recentOutcome(of: need) {
            file = outcome
        } else {
            file = try await waiting.wait(for: loader.begin(need), context)
        }
        guard let file else { return nil }
        return (file, need.isStill ? await loader.stills.known(of: file) : nil)
    }

    private static func picture(_ bytes: [UInt8], _ headers: HTTPFields) -> Response {
        guard let format = PictureFile.format(beginning: bytes) else { return unavailable }
        var headers = headers
        headers[.contentType] = format.rawValue
        return Response(status: .ok, headers: headers, body: ResponseBody(bytes: bytes))
    }

    private func whole(_ file: MediaFile, _ headers: HTTPFields, _ context: RequestContext) async throws -> Response {
        let tag = "\"\(file.name(ofPiece: 0).prefix(24))\""
        var headers = headers
        headers[.eTag] = tag
        if context.knows(tag) { return Response(status: .notModified, headers: headers) }
        var (first, end) = (0, file.length)
        if case .part(let part) = context.range(ofLength: file.length, tag: tag) {
            first = part.lowerBound
            let piece = first / MediaFile.pieceBytes
            guard try await load(.init(url: file.url, piece: piece), context)?.file == file else {
                return Self.unavailable
            }
            if context.isFromBrowser, context.request.headers[.range]?.hasSuffix("-") == true {
                end = endOfResponse(from: piece, of: file)
                // A cache that knows the length would ask for all the rest at once.
                if end < file.length { headers[.cacheControl] = "no-store" }
            }
        }
        guard await media.bytes(first..<first + 1, of: file) != nil else { return Self.unavailable }
        headers[.contentType] = file.type
        return context.fileResponse(length: file.length, rangesEndAt: end, headers: headers, inPartsOf: 16 << 10) {
            part in
            guard let bytes = await media.bytes(part, of: file) else {
                throw APIError(.badGateway, "silence", "a remote file has changed, or its host does not respond")
            }
            return bytes
        }
    }

    /// A browser's player gets only cached pieces, and then asks for the rest. So it holds no connection while a piece is fetched.
    private func endOfResponse(from piece: Int, of file: MediaFile) -> Int {
        guard let missing = file.pieces.dropFirst(piece + 1).first(where: { !media.has(piece: $0, of: file) }) else {
            return file.length
        }
        // If the loader is full, the player's next request tries again.
        _ = try? loader.begin(.init(url: file.url, piece: missing))
        return missing * MediaFile.pieceBytes
    }

    private func picture(namedBy context: RequestContext) async throws -> ProxiedPicture? {
        let secret = try await microblog.secrets.first()
        let (encoded, signature) = (context.parameter("url"), context.parameter("signature"))
        if let picture = ProxiedPicture(encoded, signature: signature, secret: secret) { return picture }
        guard let url = ProxiedPicture.formerURL(encoded, signature: signature, secret: secret) else { return nil }
        return try await microblog.federation.picture(formerlyAt: url)
    }

    private static var unavailable: Response {
        Response(status: .notFound, headers: [.cacheControl: "public, max-age=60"])
    }
}

extension HTTPField.Name {
    /// Tells the page's script that a poster's video has no sound. Mastodon sends GIFs as such videos, and does not mark them.
    fileprivate static let loops = HTTPField.Name("Starling-Loops")!
}
