import HTTPServer
import MicroblogHTTP
import HTTPMessages
import Microblog
import TupleJSON
import TupleSpace

/// A user's lists of people, and their timelines.
struct ListRoutes: APIArea {
    let parts: APIParts

    func add(to routes: inout APIRoutes) {
        routes.on(.get, "/api/v1/lists", needs: "read:lists") { call, user in
            call.respond(.array(relationships.lists(of: user.name).map(call.entities.list)))
        }
        routes.on(.post, "/api/v1/lists", needs: "write:lists") { call, user in
            let list = try UserList(title: "").changed(by: call.parameters)
            return call.respond(call.entities.list(try await relationships.add(list, as: user)))
        }
        routes.on(.get, "/api/v1/lists/:id", needs: "read:lists") { call, user in
            call.respond(call.entities.list(try relationships.list(try call.id(), of: user.name)))
        }
        routes.on(.put, "/api/v1/lists/:id", needs: "write:lists") { call, user in
            let list = try await relationships.changeList(try call.id(), as: user) { list in
                list = try list.changed(by: call.parameters)
            }
            return call.respond(call.entities.list(list))
        }
        routes.on(.delete, "/api/v1/lists/:id", needs: "write:lists") { call, user in
            try await relationships.deleteList(try call.id(), as: user)
            return call.respond([:])
        }
        routes.on(.get, "/api/v1/timelines/list/:id", needs: "read:lists") { call, user in
            try await pager.list(call, .list(try call.id()), of: user)
        }
        addListAccounts(to: &routes)
    }

    private func addListAccounts(to routes: inout APIRoutes) {
        routes.on(.get, "/api/v1/lists/:id/accounts", needs: "read:lists") { call, user in
            // A limit of 0 asks for all accounts at once, so there is no other page.
            let page = try call.parameters["limit"] == "0" ? nil : call.parameters.page(default: 40, maximum: 80)
            let found = try relationships.accounts(onList: try call.id(), of: user.name, page)
            return page == nil ? call.respond(call.entities.unpaged(found.accounts)) : call.respond(accounts: found)
        }
        routes.on(.post, "/api/v1/lists/:id/accounts", needs: "write:lists") { call, user in
            try await relationships.add(try names(call), toList: try call.id(), as: user)
            return call.respond([:])
        }
        routes.on(.delete, "/api/v1/lists/:id/accounts", needs: "write:lists") { call, user in
            try await relationships.remove(try names(call), fromList: try call.id(), as: user)
            return call.respond([:])
        }
        routes.on(.get, "/api/v1/accounts/:id/lists", needs: "read:lists") { call, user in
            let lists = relationships.lists(of: user.name, with: try call.account().name)
            return call.respond(.array(lists.map(call.entities.list)))
        }
    }

    /// The names of the accounts whose ids were sent.
    private func names(_ call: Call) throws -> [AccountName] {
        let ids = call.parameters.all("account_ids")
        guard !ids.isEmpty else { throw APIError.invalid("'account_ids' is missing") }
        return try ids.map { id in
            guard let account = TupleID(id).flatMap(accounts.account) else { throw APIError.noRecord }
            return account.name
        }
    }
}
