import MicroblogHTTP
import HTTPServer
import HTTPMessages
import Microblog
import TupleJSON
import TupleSpace

/// Threads of direct messages.
struct ConversationRoutes: APIArea {
    let parts: APIParts

    func add(to routes: inout APIRoutes) {
        routes.on(.get, "/api/v1/conversations", needs: "read:statuses") { call, user in
            let found = try await timelines.conversations(try call.parameters.page(), of: user)
            let oldest = found.last?.last.id
            let older =
                try await oldest == nil
                ? [] : timelines.conversations(StatusPage(limit: 1, maxID: oldest), of: user)
            return call.respond(
                found.map { call.entities.conversation($0, oneOf: found.count) }, oldest: oldest,
                newest: found.first?.last.id,
                hasOlder: !older.isEmpty)
        }
        routes.on(.delete, "/api/v1/conversations/:id", needs: "write:conversations") { call, user in
            try await timelines.remove(conversation: try call.id().rawValue, as: user)
            return call.respond([:])
        }
        for (path, isRead) in [("read", true), ("unread", false)] {
            routes.on(.post, "/api/v1/conversations/:id/\(path)", needs: "write:conversations") { call, user in
                call.respond(
                    call.entities.conversation(
                        try await timelines.mark(
                            conversation: try call.id().rawValue, asRead: isRead, as: user)))
            }
        }
    }
}
