import MicroblogHTTP
import HTTPServer
import HTTPMessages
import Microblog
import TupleJSON
import TupleSpace

extension MastodonAPI {
    func addConversations(to routes: inout Routes) {
        on(&routes, .get, "/api/v1/conversations", needs: "read:statuses") { call, user in
            let found = try await microblog.timelines.conversations(try call.parameters.page(), of: user)
            let oldest = found.last?.last.id
            let older =
                try await oldest == nil
                ? [] : microblog.timelines.conversations(StatusPage(limit: 1, maxID: oldest), of: user)
            return call.respond(
                found.map(call.entities.conversation), oldest: oldest, newest: found.first?.last.id,
                hasOlder: !older.isEmpty)
        }
        on(&routes, .delete, "/api/v1/conversations/:id", needs: "write:conversations") { call, user in
            try await microblog.timelines.remove(conversation: try call.id().rawValue, as: user)
            return call.respond([:])
        }
        for (path, isRead) in [("read", true), ("unread", false)] {
            on(&routes, .post, "/api/v1/conversations/:id/\(path)", needs: "write:conversations") { call, user in
                call.respond(
                    call.entities.conversation(
                        try await microblog.timelines.mark(
                            conversation: try call.id().rawValue, asRead: isRead, as: user)))
            }
        }
    }
}
