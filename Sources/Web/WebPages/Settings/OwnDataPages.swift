import AccountArchives
import HTTPMessages
import HTTPServer
import Localization
import Microblog
import MicroblogHTTP
import TupleAPI
import TupleJSON

/// Export and import of a user's own data, on the settings page and for `starling account`.
struct OwnDataPages: PageArea {
    let parts: PageParts

    func addRoutes(to routes: inout Routes) {
        ImportProgressPages(queue: imports.queue, viewers: viewers, forms: forms, settingsFrames: settingsFrames)
            .addRoutes(to: &routes)
        viewers.onPage(&routes, SettingsPage.data.rawValue, needs: .user) { _, viewer, _ in
            await dataPage(viewer)
        }
        viewers.onPage(&routes, "/account/data", needs: .user) { context, _, user in
            try await ownData(of: user, pictures: try context.query(allowing: "pictures")["pictures"], context)
        }
        routes.on(.post, "/account/data") { context in
            // Read large files only from users with an account.
            let sender = try await viewers.signedIn(context).1.name
            let file = try await IncomingAccountFile.read(form: context, for: imports, by: sender)
            let (form, viewer, user) = try await forms.submitted(context, file.form)
            do {
                var upload = try file.content.get()
                upload.limit(to: form["visibility"] ?? "")
                return try await importPage(upload, viewer, user, context)
            } catch let problem as BlogError where problem.kind == .invalid {
                return await dataPage(viewer, .problem(viewer.say(problem)))
            }
        }
        routes.on(.get, "/api/starling/data", .app) { context in
            let pictures = context.query.first { $0.name == "pictures" }?.value
            // An operator downloads somebody else's data by a ticket: see `starling admin user export`.
            if context.user == nil,
                let account = try await sessions.account(byDataTicket: context.applicationToken)
            {
                return try ArchiveDownload.response(
                    await exports.archive(of: account, ArchiveDownload.links(context)), of: account.name.text, context)
            }
            return try await ownData(of: try Self.owner(context, "read"), pictures: pictures, context)
        }
        routes.on(.post, "/api/starling/data", .app) { context in
            let user = try Self.owner(context, "write")
            var upload = try await IncomingAccountFile.read(context, for: imports, by: user.name).get()
            if let visibility = context.query.first(where: { $0.name == "visibility" }) {
                guard upload.limit(to: visibility.value) else {
                    throw APIError.malformed("'visibility' is one of \(ImportedData.audiences)")
                }
            }
            let headers: HTTPFields = [.contentType: "application/x-ndjson", .cacheControl: "no-store"]
            return try importing(upload, as: user, context, headers, Languages.english, between: ("", "")) {
                $0.json.text + "\n"
            }
        }
    }

    /// - Parameter pictures: the query parameter. `true` adds the user's pictures, and makes the file an archive.
    private func ownData(of user: SignedInUser, pictures: String?, _ context: RequestContext) async throws -> Response {
        guard [nil, "true", "false"].contains(pictures) else {
            throw APIError.malformed("'pictures' is true or false")
        }
        if pictures == "true" {
            return try ArchiveDownload.response(
                await exports.archive(of: user, ArchiveDownload.links(context)), of: user.name.text, context)
        }
        var response = Response.json(try await exports.export(of: user).json(of: user.name, now: clock.now))
        response.headers[.contentDisposition] = "attachment; filename=\"starling-\(user.name).json\""
        return response
    }

    /// The user whose access token the program sends.
    static func owner(_ context: RequestContext, _ scope: String) throws -> SignedInUser {
        guard let user = context.user else {
            throw APIError.unauthorized("unauthorized", "The access token is invalid")
        }
        guard user.session.scopes.allow(scope) else {
            throw APIError(.forbidden, "scope", "This action is outside the authorized scopes")
        }
        return user
    }

    private func dataPage(_ viewer: Viewer, _ outcome: FormOutcome = .none) async -> Response {
        let (frame, head) = await settingsFrames.frame(.data, viewer, outcome)
        let view = DataView(frame: frame, settings: head, isFederated: viewer.isFederated)
        return .page(view, template: "data", status: outcome.status)
    }

    // MARK: - Importing

    /// Shows the progress without JavaScript: the page keeps loading, and each new state is added at its end.
    private func importPage(
        _ upload: ImportedData, _ viewer: Viewer, _ user: SignedInUser, _ context: RequestContext
    ) async throws -> Response {
        let (frame, head) = await settingsFrames.frame(.data, viewer, .none)
        let view = DataView(frame: frame, settings: head)
        let halves = Templates.piece(view, template: "import", in: viewer.say).split(
            separator: "<!-- state -->", maxSplits: 1
        )
        .map(String.init)
        let headers = Response.page(view, template: "import").headers
        return try importing(upload, as: user, context, headers, viewer.say, between: (halves[0], halves[1])) {
            Templates.piece($0, template: "importstate", in: viewer.say)
        }
    }

    /// Imports the data. Writes the progress every second, and the result at the end. If the client disconnects, only stored rows go on.
    private func importing(
        _ upload: ImportedData, as user: SignedInUser, _ context: RequestContext, _ headers: HTTPFields,
        _ say: Language, between: (String, String), _ text: @escaping @Sendable (ImportState) -> String
    ) throws -> Response {
        let ticket = try tuples.openRequests.enter(.wait, for: user.name.text)
        var response = Response(status: .ok, headers: headers)
        response.headers[.proxyBuffering] = "no"
        response.body = ResponseBody { [imports] writer in
            let (steps, source) = AsyncStream.makeStream(of: (Int, Int).self, bufferingPolicy: .bufferingNewest(1))
            let work = Task {
                defer { source.finish() }
                return try await ticket.run(on: context.connection) {
                    try await imports.importData(upload, as: user) { source.yield(($0, $1)) }
                }
            }
            defer { work.cancel() }
            try await writer.write(Array(between.0.utf8))
            var shown = ContinuousClock.now
            for await (done, total) in steps where .now - shown > .seconds(1) {
                shown = .now
                try await writer.write(Array(text(ImportState(done: done, total: total)).utf8))
            }
            let state = ImportState(await work.result, upload.leftOut, say)
            try await writer.write(Array((text(state) + between.1).utf8))
        }
        return response
    }
}

private struct DataView: FramedView {
    var frame: Frame
    var settings: SettingsHead
    var isFederated = false
}
