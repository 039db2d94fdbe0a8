import HTTPMessages
import HTTPServer
import Microblog
import MicroblogHTTP
import TupleJSON
import TupleSpace

/// The routes by which the page's script uploads a file while the author writes, and waits for its conversion: see
/// uploads.js.
struct UploadRoutes: PageArea {
    let parts: PageParts

    func addRoutes(to routes: inout Routes) {
        routes.on(.post, "/compose/attachments") { context in
            try await attachment(context, waiting: .zero) { user in
                let form = try await attachments.formWithFiles(context, by: user, upTo: GatewayLimits.uploadBytes)
                try await webSessions.check(form, user)
                guard let file = form.uploads["file"] else { throw APIError.malformed("'file' is missing") }
                return try await pictures.upload(file, takesPDF: true, as: user, limits).id
            }
        }
        routes.on(.get, "/compose/attachments/:id") { context in
            try await attachment(context, waiting: .seconds(2)) { _ in try context.postID() }
        }
    }

    /// Responds with the state of a file, or with its problem in the user's language.
    private func attachment(
        _ context: RequestContext, waiting time: Duration, _ find: (SignedInUser) async throws -> TupleID
    ) async throws -> Response {
        guard let user = try await webSessions.user(context) else {
            throw APIError(.forbidden, "signed-out", "You are signed out.")
        }
        let say = context.language
        do {
            let picture = try await attachments.picture(try await find(user), of: user, waiting: time)
            return .json(
                .object([
                    .init("id", .string("\(picture.image.id)")), .init("ready", .bool(!picture.isProcessing)),
                    .init("thumbnail", picture.address.map(JSON.string) ?? .null),
                ]))
        } catch let problem as BlogError {
            return .json(.object([.init("problem", .string(say(problem)))]), status: APIError(problem).status)
        }
    }
}
