import AccountArchives
import HTMLTemplates
import HTTPServer
import MicroblogHTTP
import HTTPMessages
import Localization
import Microblog
import TupleAPI
import TupleJSON
import TupleSpace

/// Export and import of a user's own data, on the settings page and for `starling account`.
extension SettingsPages {
    func addOwnData(to routes: inout Routes) {
        pages.onPage(&routes, SettingsPage.data.rawValue, needs: .user) { _, viewer, _ in await dataPage(viewer) }
        pages.onPage(&routes, "/account/data", needs: .user) { context, _, user in
            try await ownData(of: user, pictures: try context.query(allowing: "pictures")["pictures"], context)
        }
        routes.on(.post, "/account/data") { context in
            // Read large files only from users with an account.
            let sender = try await pages.signedIn(context).1.name
            let file = try await IncomingAccountFile.read(form: context, for: microblog, by: sender)
            let (form, viewer, user) = try await pages.submitted(context, file.form)
            do {
                var upload = try file.content.get()
                upload.limit(to: form["visibility"] ?? "")
                return try await importPage(upload, viewer, user, context)
            } catch let problem as BlogError where problem.kind == .invalid {
                return await dataPage(viewer, .problem(viewer.say(problem)))
            }
        }
        addSuspendedData(to: &routes)
        routes.on(.get, "/api/starling/data", .app) { context in
            let pictures = context.query.first { $0.name == "pictures" }?.value
            // An operator downloads somebody else's data by a ticket: see `starling admin user export`.
            if context.user == nil,
                let account = try await microblog.sessions.account(byDataTicket: context.applicationToken)
            {
                return try archive(
                    await microblog.exports.archive(of: account, Self.links(context)), of: account.name.text, context)
            }
            return try await ownData(of: try owner(context, "read"), pictures: pictures, context)
        }
        routes.on(.post, "/api/starling/data", .app) { context in
            let user = try owner(context, "write")
            var upload = try await IncomingAccountFile.read(context, for: microblog, by: user.name).get()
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
            return try archive(await microblog.exports.archive(of: user, Self.links(context)), of: user.name.text, context)
        }
        var response = Response.json(try await microblog.exports.export(of: user).json(of: user.name, now: microblog.clock.now))
        response.headers[.contentDisposition] = "attachment; filename=\"starling-\(user.name).json\""
        return response
    }

    /// The addresses of this site, for archives.
    static func links(_ context: RequestContext) -> SiteLinks {
        let origin = context.origin.baseURL
        return SiteLinks(
            person: { origin + PagePath.id(ofPerson: $0) },
            post: { origin + PagePath.id(ofPost: TupleID($0) ?? .zero) },
            topic: { origin + (PagePath.topic($0) ?? PagePath.id(ofTopic: $0)) },
            html: { TextHTML(origin: origin).html(of: $0).markup })
    }

    /// Sends the archive piece by piece, as fast as the client reads it.
    func archive(_ archive: OutgoingArchive, of name: String, _ context: RequestContext) throws -> Response {
        try context.memory?.add(archive.memoryBytes)
        let headers: HTTPFields = [
            .contentType: "application/zip", .contentDisposition: "attachment; filename=\"starling-\(name).zip\"",
            .cacheControl: "no-store", .proxyBuffering: "no",
        ]
        let body = ResponseBody { [memory = context.memory] writer in
            defer { withExtendedLifetime(memory) {} }
            var archive = archive
            while let piece = try await archive.next() { try await writer.write(piece) }
        }
        return Response(status: .ok, headers: headers, body: body)
    }

    /// The user whose access token the program sends.
    private func owner(_ context: RequestContext, _ scope: String) throws -> SignedInUser {
        guard let user = context.user else {
            throw APIError.unauthorized("unauthorized", "The access token is invalid")
        }
        guard user.session.scopes.allow(scope) else {
            throw APIError(.forbidden, "scope", "This action is outside the authorized scopes")
        }
        return user
    }

    private func dataPage(_ viewer: Viewer, _ outcome: FormOutcome = .none) async -> Response {
        let (frame, head) = await settings(.data, viewer, outcome)
        let view = DataView(frame: frame, settings: head, isFederated: viewer.isFederated)
        return pages.page(view, template: "data", status: outcome.status)
    }

    // MARK: - Importing

    /// Shows the progress without JavaScript: the page keeps loading, and each new state is added at its end.
    private func importPage(
        _ upload: ImportedData, _ viewer: Viewer, _ user: SignedInUser, _ context: RequestContext
    ) async throws -> Response {
        let (frame, head) = await settings(.data, viewer, .none)
        let view = DataView(frame: frame, settings: head)
        let halves = pages.piece(view, template: "import", in: viewer.say).split(
            separator: "<!-- state -->", maxSplits: 1
        )
        .map(String.init)
        let headers = pages.page(view, template: "import").headers
        return try importing(upload, as: user, context, headers, viewer.say, between: (halves[0], halves[1])) {
            pages.piece($0, template: "importstate", in: viewer.say)
        }
    }

    /// Imports the data. Writes the progress every second, and the result at the end. The import stops if the client disconnects.
    private func importing(
        _ upload: ImportedData, as user: SignedInUser, _ context: RequestContext, _ headers: HTTPFields,
        _ say: Language, between: (String, String), _ text: @escaping @Sendable (ImportState) -> String
    ) throws -> Response {
        let ticket = try pages.tuples.openRequests.enter(.wait, for: user.name.text)
        var response = Response(status: .ok, headers: headers)
        response.headers[.proxyBuffering] = "no"
        response.body = ResponseBody { [microblog] writer in
            let (steps, source) = AsyncStream.makeStream(of: (Int, Int).self, bufferingPolicy: .bufferingNewest(1))
            let work = Task {
                defer { source.finish() }
                return try await ticket.run(on: context.connection) {
                    try await microblog.imports.importData(upload, as: user) { source.yield(($0, $1)) }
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
