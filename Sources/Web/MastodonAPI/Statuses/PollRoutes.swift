import HTTPServer
import MicroblogHTTP
import HTTPMessages
import Microblog
import TupleJSON
import TupleSpace

/// The results of polls, and votes in them.
struct PollRoutes: APIArea {
    let parts: APIParts

    func add(to routes: inout APIRoutes) {
        routes.on(.get, "/api/v1/polls/:id") { call in
            try poll(try await timelines.status(try call.id(), for: call.reader), call)
        }
        routes.on(.post, "/api/v1/polls/:id/votes", needs: "write:statuses") { call, user in
            let choices = try call.parameters.all("choices").map { text in
                guard let choice = Parameters.number(text) else {
                    throw APIError(
                        .unprocessableContent, "invalid",
                        "A choice is the number of an option, and not '\(text.prefix(32))'")
                }
                return choice
            }
            return try poll(try await posts.vote(choices, in: try call.id(), as: user), call)
        }
    }

    private func poll(_ status: Status, _ call: Call) throws -> Response {
        let (id, author, post) = status.original
        guard let results = post.results else { throw APIError.noRecord }
        return call.respond(call.entities.poll(results, of: id, by: author, post.details))
    }
}
