import HTTPMessages
import HTTPServer
import Microblog
import MicroblogHTTP
import TupleJSON
import TupleSpace

/// Starling's own routes for groups. `starling group` uses them.
struct GroupRoutes: APIArea {
    private static let path = "/api/starling/groups"

    let parts: APIParts
    private var news: GroupNews { notifications.groups }

    func add(to routes: inout APIRoutes) {
        routes.on(.get, Self.path, needs: "read:accounts") { call, user in
            try await view.catchUp(.linearizable)
            let known = groups.groups(of: user) + groups.otherGroups(for: user)
            return call.respond(.array(known.map { entity($0, for: user) }))
        }
        routes.on(.post, Self.path, needs: "write:accounts") { call, user in
            let id = try await groups.create(GroupSettings(title: "").changed(by: call.parameters), by: .user(user))
            return call.respond(try entity(of: id, for: user))
        }
        routes.on(.get, "\(Self.path)/:group/statuses", needs: "read:statuses") { call, user in
            try await pager.list(call, .group(try await group(call, user).id), of: user)
        }
        on(.get, "", in: &routes) { group, _, user in entity(group, for: user) }
        on(.patch, "", in: &routes) { group, parameters, user in
            try await groups.change(group.id, to: group.settings.changed(by: parameters), by: .user(user))
            // An admin who makes a group private may be an outsider now.
            return (try? entity(of: group.id, for: user)) ?? [:]
        }
        on(.delete, "", in: &routes) { group, _, user in
            try await groups.delete(group.id, by: .user(user))
            return [:]
        }
        addPeople(to: &routes)
        addOwnChoices(to: &routes)
    }

    private func addPeople(to routes: inout APIRoutes) {
        on(.get, "/members", in: &routes) { group, _, user in
            .array(try groups.members(of: group.id, for: user).map(\.json))
        }
        on(.post, "/members", in: &routes) { group, parameters, user in
            let names = parameters.all("names").map { AccountName($0).plain }
            guard !names.isEmpty else { throw APIError.invalid("'names' is missing") }
            let asked = try await groups.add(names, to: group.id, by: .user(user))
            return ["asked_back": .array(asked.map { .name($0) })]
        }
        on(.delete, "/members", in: &routes) { group, parameters, user in
            let name = AccountName(try parameters.required("name")).plain
            let isReplaced = try await groups.remove(name, from: group.id, by: .user(user))
            return ["link_works": false, "link_replaced": .bool(isReplaced)]
        }
        for (method, isOwner) in [(HTTPRequest.Method.post, true), (.delete, false)] {
            on(method, "/owners", in: &routes) { group, parameters, user in
                let name = AccountName(try parameters.required("name")).plain
                try await groups.setOwner(name, isOwner, of: group.id, by: .user(user))
                return [:]
            }
        }
    }

    private func addOwnChoices(to routes: inout APIRoutes) {
        on(.post, "/join", in: &routes) { group, _, user in
            try await groups.join(group.id, as: user)
            return try entity(of: group.id, for: user)
        }
        on(.post, "/leave", in: &routes) { group, _, user in
            try await groups.leave(group.id, as: user)
            return [:]
        }
        on(.post, "/notify", in: &routes) { group, parameters, user in
            guard let alerts = parameters["notify"].flatMap(GroupAlerts.init) else {
                throw APIError.invalid("'notify' is all, owners or none")
            }
            try await news.setAlerts(alerts, in: group.id, as: user)
            return entity(group, for: user)
        }
    }

    /// Adds a route of one group. The group is looked up first, so outsiders get the same 404 whatever else they send.
    private func on(
        _ method: HTTPRequest.Method, _ suffix: String, in routes: inout APIRoutes,
        _ answer: @escaping @Sendable (BlogGroup, Parameters, SignedInUser) async throws -> JSON
    ) {
        let scope = method == .get ? "read:accounts" : "write:accounts"
        routes.on(method, "\(Self.path)/:group\(suffix)", needs: scope) { call, user in
            call.respond(try await answer(group(call, user), call.parameters, user))
        }
    }

    private func group(_ call: Call, _ user: SignedInUser) async throws -> BlogGroup {
        // A script's previous command may have gone to another server.
        try await view.catchUp(.linearizable)
        return try groups.group(named: call.context.parameter("group"), for: user)
    }

    private func entity(of id: GroupID, for user: SignedInUser) throws -> JSON {
        entity(try groups.group(id, for: user), for: user)
    }

    private func entity(_ group: BlogGroup, for user: SignedInUser) -> JSON {
        group.json.adding([
            "member": .bool(group.isMember), "owner": .bool(group.isOwner), "may_post": .bool(group.mayPost),
            "may_join": .bool(group.mayJoin),
            "notify": .text(group.isMember ? news.alerts(in: group.id, of: user.name).rawValue : nil),
        ])
    }
}

extension GroupSettings {
    fileprivate func changed(by parameters: Parameters) throws(APIError) -> GroupSettings {
        // Mastodon takes every unknown word for true. That would open a group by mistake.
        func flag(_ name: String) throws(APIError) -> Bool? {
            guard let text = parameters[name]?.lowercased() else { return nil }
            guard ["true", "1", "false", "0"].contains(text) else {
                throw APIError.invalid("'\(name)' is true or false")
            }
            return Parameters.isTrue(text)
        }
        let (open, ownersPost) = (try flag("open"), try flag("only_owners_post"))
        return GroupSettings(
            title: parameters.line("title") ?? title, description: parameters.text("description") ?? description,
            isOpen: open ?? isOpen, onlyOwnersPost: ownersPost ?? onlyOwnersPost)
    }
}
