import HTTPServer
import MicroblogHTTP
import HTTPMessages
import Microblog
import Pictures
import TupleJSON
import TupleSpace

/// Receives, describes and serves attachments.
struct MediaRoutes: APIArea {
    let parts: APIParts

    func add(to routes: inout APIRoutes) {
        for version in ["v1", "v2"] {
            routes.onUpload(.post, "/api/\(version)/media", needs: "write:media") { call, user in
                guard let file = call.parameters.uploads["file"] else {
                    throw APIError(.unprocessableContent, "invalid", "Validation failed: a file is missing")
                }
                let focus = try Self.focus(call)
                let description = call.parameters.untrimmedText("description") ?? ""
                let image = try await pictures.upload(file, description: description, as: user, limits)
                if let focus { try await pictures.focus(image.id, on: focus, as: user) }
                // The first version of the route has no way to report that a file is not ready.
                if version == "v1" { _ = await pictures.processed(image.id, within: .seconds(600)) }
                return try await attachment(image.id, call, user, whileProcessing: .accepted)
            }
        }
        routes.on(.get, "/api/v1/media/:id", needs: "write:media") { call, user in
            try await attachment(call.id(), call, user)
        }
        routes.on(.put, "/api/v1/media/:id", needs: "write:media") { call, user in
            let id = try call.id()
            // Values that the request does not contain stay unchanged.
            if let focus = try Self.focus(call) { try await pictures.focus(id, on: focus, as: user) }
            if let description = call.parameters.untrimmedText("description") {
                _ = try await posts.describe(id, description, as: user)
            }
            return try await attachment(id, call, user)
        }
        routes.on(.delete, "/api/v1/media/:id", needs: "write:media") { call, user in
            try await pictures.removePicture(try call.id(), as: user)
            return call.respond([:])
        }
        for (path, isSmall) in [("/media/:id", false), ("/media/:id/small", true)] {
            routes.table.on(.get, path, .page) { context in try await picture(context, isSmall: isSmall) }
        }
    }

    /// - Parameter status: the status for a file that is not converted yet. It has no `url` then.
    private func attachment(
        _ id: TupleID, _ call: Call, _ user: SignedInUser, whileProcessing status: HTTPStatus = .partialContent
    ) async throws -> Response {
        guard let record = try await pictures.image(id), record.owner == user.name else {
            throw APIError.noRecord
        }
        if let problem = record.problem { throw problem }
        var response = call.respond(
            call.entities.picture(pictures.shown(upload: id, record), isReady: !record.isProcessing))
        if record.isProcessing { response.status = status }
        return response
    }

    private static func focus(_ call: Call) throws -> PictureFocus? {
        try call.parameters["focus"].flatMap { $0.isEmpty ? nil : try PictureFocus($0) }
    }

    // MARK: - Sending pictures

    private func picture(_ context: RequestContext, isSmall: Bool) async throws -> Response {
        let key = context.query.first { $0.name == "key" }?.value
        // Browsers send their cookie, and apps have a key in the address. Programs may send a token instead.
        var user = try await parts.webSessions.user(context)
        if user == nil { user = try? await sessions.user(showing: context.applicationToken) }
        guard let id = TupleID(context.parameter("id")),
            let found = try await pictures.findPicture(id, key: key, for: user?.reader)
        else {
            throw APIError(.notFound, "not-found", "there is no such image")
        }
        let tag = "\"\(id)-\(isSmall ? "small-" : "")\(found.version)\""
        let headers = Self.headers(tag, found)
        // Compare the tag before opening the file, which may be on another server.
        if context.knows(tag) { return Response(status: .notModified, headers: headers) }
        return try await pictures.open(found, isSmall: isSmall).response(headers, context)
    }

    /// A picture hardly ever changes, but it may be deleted, or may be visible only to some people. So clients must ask
    /// again after some minutes. Avatars and headers are for everybody, and beside each post, so they are kept for a
    /// day. The policy prevents that the file runs any script.
    private static func headers(_ tag: String, _ picture: FoundPicture) -> HTTPFields {
        let time = picture.isOnProfile ? "max-age=86400" : "max-age=600, must-revalidate"
        var headers: HTTPFields = [
            .cacheControl: "\(picture.isForAll ? "public" : "private"), \(time)", .eTag: tag,
            .contentSecurityPolicy: "default-src 'none'; sandbox", .accessControlAllowOrigin: "*",
        ]
        // The next person at this browser must not get it from the cache.
        if !picture.isForAll { headers[.vary] = "Cookie" }
        return headers
    }
}
