import HTTPServer
import HTTPMessages
import Localization
import Microblog
import MicroblogHTTP
import TupleJSON
import TupleSpace

/// The routes by which the page's script uploads a file while the author writes, and waits for its conversion: see uploads.js.
extension WebPages {
    func addUploads(to routes: inout Routes) {
        routes.on(.post, "/compose/attachments") { context in
            try await attachment(context, waiting: .zero) { user in
                let form = try await formWithFiles(context, by: user, upTo: GatewayLimits.uploadBytes)
                try await sessions.check(form, user)
                guard let file = form.uploads["file"] else { throw APIError.malformed("'file' is missing") }
                return try await microblog.pictures.upload(file, as: user, limits).id
            }
        }
        routes.on(.get, "/compose/attachments/:id") { context in
            try await attachment(context, waiting: .seconds(2)) { _ in try Self.postID(context) }
        }
    }

    /// - Parameter user: nil drops the files.
    func formWithFiles(
        _ context: RequestContext, by user: SignedInUser?, upTo limit: Int = GatewayLimits.sentPicturesBytes
    ) async throws -> Parameters {
        try await Parameters.read(
            context, upTo: limit,
            uploadsTo: try user.map { try microblog.pictures.uploads.request(by: $0.name) })
    }

    /// Responds with the state of a file, or with its problem in the user's language.
    private func attachment(
        _ context: RequestContext, waiting time: Duration, _ find: (SignedInUser) async throws -> TupleID
    ) async throws -> Response {
        guard let user = try await sessions.user(context) else {
            throw APIError(.forbidden, "signed-out", "You are signed out.")
        }
        let say = Self.language(context)
        do {
            let picture = try await picture(try await find(user), of: user, waiting: time)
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
