import HTTPServer
import MicroblogHTTP
import HTTPMessages
import Microblog
import Pictures
import TupleJSON
import TupleSpace

extension MastodonAPI {
    func addMedia(to routes: inout Routes) {
        for version in ["v1", "v2"] {
            onUpload(&routes, .post, "/api/\(version)/media", needs: "write:media") { call, user in
                guard let file = call.parameters.uploads["file"] else {
                    throw APIError(.unprocessableContent, "invalid", "Validation failed: a file is missing")
                }
                let focus = try Self.focus(call)
                let description = call.parameters.untrimmedText("description") ?? ""
                let image = try await microblog.pictures.upload(file, description: description, as: user, limits)
                if let focus { try await microblog.pictures.focus(image.id, on: focus, as: user) }
                // The first version of the route has no way to report that a file is not ready.
                if version == "v1" { _ = await microblog.pictures.processed(image.id, within: .seconds(600)) }
                return try await attachment(image.id, call, user, whileProcessing: .accepted)
            }
        }
        on(&routes, .get, "/api/v1/media/:id", needs: "write:media") { call, user in
            try await attachment(call.id(), call, user)
        }
        on(&routes, .put, "/api/v1/media/:id", needs: "write:media") { call, user in
            let id = try call.id()
            // Values that the request does not contain stay unchanged.
            if let focus = try Self.focus(call) { try await microblog.pictures.focus(id, on: focus, as: user) }
            if let description = call.parameters.untrimmedText("description") {
                _ = try await microblog.posts.describe(id, description, as: user)
            }
            return try await attachment(id, call, user)
        }
        on(&routes, .delete, "/api/v1/media/:id", needs: "write:media") { call, user in
            try await microblog.pictures.removePicture(try call.id(), as: user)
            return call.respond([:])
        }
        for (path, isSmall) in [("/media/:id", false), ("/media/:id/small", true)] {
            routes.on(.get, path, .page) { context in try await picture(context, isSmall: isSmall) }
        }
    }

    /// - Parameter status: the status for a file that is not converted yet. It has no `url` then.
    private func attachment(
        _ id: TupleID, _ call: Call, _ user: SignedInUser, whileProcessing status: HTTPStatus = .partialContent
    ) async throws -> Response {
        guard let record = try await microblog.pictures.image(id), record.owner == user.name else {
            throw APIError.noRecord
        }
        if let problem = record.problem { throw problem }
        var response = call.respond(
            call.entities.picture(microblog.pictures.shown(upload: id, record), isReady: !record.isProcessing))
        if record.isProcessing { response.status = status }
        return response
    }

    private static func focus(_ call: Call) throws -> PictureFocus? {
        try call.parameters["focus"].flatMap { $0.isEmpty ? nil : try PictureFocus($0) }
    }

    /// A route that accepts pictures. It checks who the sender is before it reads the body.
    func onUpload(
        _ routes: inout Routes, _ method: HTTPRequest.Method, _ pattern: String, needs scope: String,
        _ answer: @escaping @Sendable (Call, SignedInUser) async throws -> Response
    ) {
        for method in Self.methods(like: method) {
            routes.on(method, pattern) { context in
                let user = try call(context, Parameters(context.query)).user(scope)
                return try await Self.inLanguage(of: context) {
                    let parameters = try await Parameters.read(
                        context, upTo: GatewayLimits.uploadBytes,
                        uploadsTo: try microblog.pictures.uploads.request(by: user.name))
                    return try await answer(call(context, parameters), user)
                }
            }
        }
    }

    /// Clients use these limits to shrink a picture before they send it.
    func pictureLimits() async -> JSON {
        let limits = await microblog.pictures.pictureLimits()
        await microblog.pictures.checkVideo()
        let takesVideo = microblog.pictures.takesVideo
        let types = limits.formats.flatMap(\.types) + (takesVideo ? VideoLimits.types : [])
        return [
            "supported_mime_types": .array(types.map { .string($0) }),
            "description_limit": .count(BlogLimits.pictureDescriptionLength), "image_size_limit": .count(limits.bytes),
            "image_matrix_limit": .count(limits.pixels), "video_size_limit": .count(takesVideo ? VideoLimits.bytes : 0),
            "video_frame_rate_limit": .count(takesVideo ? VideoLimits.frameRate : 0),
            "video_matrix_limit": .count(microblog.pictures.videoPixels),
        ]
    }

    // MARK: - Sending pictures

    private func picture(_ context: RequestContext, isSmall: Bool) async throws -> Response {
        let key = context.query.first { $0.name == "key" }?.value
        // Pages and clients have an address with a key if they need one. Programs may send a token instead.
        var reader = context.user?.reader
        if reader == nil { reader = try? await microblog.sessions.user(showing: context.applicationToken)?.reader }
        guard let id = TupleID(context.parameter("id")),
            let found = try await microblog.pictures.findPicture(id, key: key, for: reader)
        else {
            throw APIError(.notFound, "not-found", "there is no such image")
        }
        let tag = "\"\(id)-\(isSmall ? "small-" : "")\(found.version)\""
        let headers = Self.headers(tag, found)
        // Compare the tag before opening the file, which may be on another server.
        if context.knows(tag) { return Response(status: .notModified, headers: headers) }
        return try await microblog.pictures.open(found, isSmall: isSmall).response(headers, context)
    }

    /// A picture hardly ever changes, but it may be deleted, or may be visible only to some people. So clients must ask
    /// again after some minutes. Avatars and headers are for everybody, and beside each post, so they are kept for a
    /// day. The policy prevents that the file runs any script.
    private static func headers(_ tag: String, _ picture: FoundPicture) -> HTTPFields {
        let time = picture.isOnProfile ? "max-age=86400" : "max-age=600, must-revalidate"
        return [
            .cacheControl: "\(picture.isForAll ? "public" : "private"), \(time)", .eTag: tag,
            .contentSecurityPolicy: "default-src 'none'; sandbox", .accessControlAllowOrigin: "*",
        ]
    }
}
