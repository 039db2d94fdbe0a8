import HTTPServer
import HTTPMessages
import Microblog
import MicroblogHTTP
import TupleJSON
import TupleSpace

/// People who wait until a user accepts them as followers, and instances that a user blocks.
struct FollowRequestRoutes: APIArea {
    let parts: APIParts

    func add(to routes: inout APIRoutes) {
        routes.on(.get, "/api/v1/follow_requests", needs: "read:follows") { call, user in
            let page = try call.parameters.page(default: 40, maximum: 80)
            return call.respond(accounts: relationships.requests(to: user.name, page))
        }
        for (path, isAccepted) in [("authorize", true), ("reject", false)] {
            routes.on(.post, "/api/v1/follow_requests/:id/\(path)", needs: "write:follows") { call, user in
                let account = try call.account()
                try await relationships.answer(requestBy: account.name, isAccepted: isAccepted, as: user)
                return call.respond(call.entities.relationship(of: user.name, to: account))
            }
        }
        addDomainBlocks(to: &routes)
    }

    private func addDomainBlocks(to routes: inout APIRoutes) {
        let path = "/api/v1/domain_blocks"
        routes.on(.get, path, needs: "read:blocks") { call, user in
            let hosts = relationships.hosts(blockedBy: user.name)
            // Pages go by the place in the list. The oldest block is the first, so that a new one does not move the others.
            let blocks = hosts.enumerated().map { (number: TupleID(UInt64(hosts.count - $0)), host: $1) }
            let shown = try call.parameters.page(default: 80, maximum: 80).part(of: blocks, \.number)
            let oldest = shown.last?.number.rawValue
            return call.respond(
                shown.map { .string($0.host) }, oldest: oldest, newest: shown.first?.number.rawValue,
                hasOlder: oldest ?? 0 > 1)
        }
        for (method, isSet) in [(HTTPRequest.Method.post, true), (.delete, false)] {
            routes.on(method, path, needs: "write:blocks") { call, user in
                let host = try call.parameters.required("domain")
                try await relationships.block(host: host, isSet, as: user)
                return call.respond([:])
            }
        }
    }
}
