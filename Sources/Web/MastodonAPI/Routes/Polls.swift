import HTTPServer
import MicroblogHTTP
import HTTPMessages
import Microblog
import TupleJSON
import TupleSpace

extension MastodonAPI {
    func addPolls(to routes: inout Routes) {
        on(&routes, .get, "/api/v1/polls/:id") { call in
            try poll(try await microblog.timelines.status(try call.id(), for: call.reader), call)
        }
        on(&routes, .post, "/api/v1/polls/:id/votes", needs: "write:statuses") { call, user in
            let choices = try call.parameters.all("choices").map { text in
                guard let choice = Parameters.number(text) else {
                    throw APIError(
                        .unprocessableContent, "invalid",
                        "A choice is the number of an option, and not '\(text.prefix(32))'")
                }
                return choice
            }
            return try poll(try await microblog.posts.vote(choices, in: try call.id(), as: user), call)
        }
    }

    private func poll(_ status: Status, _ call: Call) throws -> Response {
        let (id, author, post) = status.original
        guard let results = post.poll else { throw APIError.noRecord }
        return call.respond(call.entities.poll(results, of: id, by: author))
    }

    /// An app that edits a post sends the remaining time of its poll. An end that differs by fewer seconds than this is the same end.
    private static let sameEndSeconds = 30.0

    /// Reads the poll from the parameters of a post, or returns nil if there is none.
    /// - Parameter former: the poll of the post that is edited.
    func poll(_ parameters: Parameters, replacing former: Poll?) throws -> Poll? {
        let options = parameters.all("poll[options]").map(Parameters.line)
        guard options.contains(where: { !$0.isEmpty }) else { return nil }
        guard let seconds = try parameters.number("poll[expires_in]") else {
            throw APIError(
                .unprocessableContent, "invalid", "'poll[expires_in]' is missing: for how many seconds the poll is open"
            )
        }
        let (isMultiple, now) = (parameters.flag("poll[multiple]"), microblog.clock.now)
        let same = former.flatMap {
            $0.options == options.filter { !$0.isEmpty } && $0.isMultiple == isMultiple ? $0 : nil
        }
        // No response says whether the totals are hidden, so an app cannot send that again.
        let hidesTotals = parameters["poll[hide_totals]"].map(Parameters.isTrue) ?? same?.hidesTotals ?? false
        if var poll = same, abs((Double(poll.end.milliseconds) - Double(now.milliseconds)) / 1_000 - Double(seconds)) < Self.sameEndSeconds {
            poll.hidesTotals = hidesTotals
            return poll
        }
        return try Poll(options: options, isMultiple: isMultiple, hidesTotals: hidesTotals, lasting: seconds, from: now)
    }
}
