import Federation
import HTTPServer
import HTTPTypes
import HummingbirdCore
import Microblog
import MicroblogHTTP
import TupleJSON
import TupleSpace

/// The accounts that moderators see in apps, and the actions that they can take. Mastodon calls this the admin API.
extension MastodonAPI {
    /// A route for moderators.
    /// - Parameter scope: without `admin:`, such as `read:accounts`. The user's role counts only here: on other routes,
    ///   apps have the rights of ordinary users.
    func onModeration(
        _ routes: inout Routes, _ method: HTTPRequest.Method, _ path: String, needs scope: String,
        _ answer: @escaping @Sendable (Call, SignedInUser) async throws -> Response
    ) {
        on(&routes, method, "/api/\(path)", needs: "admin:\(scope)") { call, user in
            guard let moderator = user.moderating(by: "admin:\(scope)") else { throw APIError.notAllowed }
            return try await answer(call, moderator)
        }
    }

    func addModeratedAccounts(to routes: inout Routes) {
        for version in ["v1", "v2"] {
            onModeration(&routes, .get, "\(version)/admin/accounts", needs: "read:accounts") { call, _ in
                let wanted = try AccountSelection(call.parameters)
                let people = microblog.accounts.people(like: wanted.name, limit: .max).filter {
                    wanted.contains($0, in: call)
                }
                return try call.respond(people, \.id, call.entities.moderatedAccount)
            }
        }
        onModeration(&routes, .get, "v1/admin/accounts/:id", needs: "read:accounts") { call, _ in
            call.respond(call.entities.moderatedAccount(try call.account()))
        }
        onModeration(&routes, .post, "v1/admin/accounts/:id/action", needs: "write:accounts") { call, user in
            try await act(on: try call.account(), call.parameters, as: user)
            return call.respond([:])
        }
        // Suspended people cannot sign in, as those whom Mastodon calls disabled.
        for path in ["unsuspend", "enable"] {
            onModeration(&routes, .post, "v1/admin/accounts/:id/\(path)", needs: "write:accounts") { call, user in
                let account = try call.account()
                guard account.standing == .suspended else {
                    if path == "unsuspend" { throw APIError.notAllowed }
                    return call.respond(call.entities.moderatedAccount(account))
                }
                guard account.remote == nil else {
                    try await microblog.federationAdmin.suspend(account.name, false, reason: "", by: user)
                    return call.respond(call.entities.moderatedAccount(try call.account()))
                }
                let changed = try await microblog.accounts.setStanding(.active, of: account.name, by: user).account
                return call.respond(call.entities.moderatedAccount(changed))
            }
        }
        // No account can be marked as sensitive, so there is nothing to undo.
        onModeration(&routes, .post, "v1/admin/accounts/:id/unsensitive", needs: "write:accounts") { call, _ in
            call.respond(call.entities.moderatedAccount(try call.account()))
        }
        // Nobody waits for approval here.
        for path in ["approve", "reject"] {
            onModeration(&routes, .post, "v1/admin/accounts/:id/\(path)", needs: "write:accounts") { call, _ in
                _ = try call.account()
                throw APIError.notAllowed
            }
        }
        onModeration(&routes, .delete, "v1/admin/accounts/:id", needs: "write:accounts") { call, user in
            let account = try call.account()
            guard account.standing == .suspended else { throw APIError.notAllowed }
            let posts = try await microblog.moderation.deletePosts(of: account.name, by: user)
            let pictures = try await microblog.moderation.deletePictures(of: account.name, by: user)
            guard posts.isAll, pictures.isAll else {
                throw APIError.busy(
                    "\(posts.count) posts are deleted, and there are more: delete the account's data again")
            }
            try await microblog.moderation.clearProfile(of: account.name, by: user)
            return call.respond(call.entities.moderatedAccount(account))
        }
    }

    private func act(on account: Account, _ parameters: Parameters, as user: SignedInUser) async throws {
        let report = try parameters.id("report_id").map(TupleID.init)
        if let report { _ = try await microblog.moderation.openReport(report, for: user) }
        let (type, text) = (try parameters.required("type"), parameters["text"] ?? "")
        switch type {
        case "suspend" where account.remote != nil:
            try await microblog.federationAdmin.suspend(account.name, true, reason: text, by: user)
            try await microblog.moderation.resolveReports(about: account.name, by: user)
        case "silence" where account.remote != nil:
            try await microblog.federationAdmin.change(
                account.handle.text, RuleChange(.limit, comment: text.isEmpty ? nil : text), by: .user(user))
        case "suspend", "disable":
            // The decision is about everything that was reported.
            _ = try await microblog.moderation.suspend(account.name, by: user, reason: text)
        case "none":
            guard text.trimmed.isEmpty else {
                throw APIError.invalid(
                    "warnings are not supported. Write to the user, or leave out 'text' to resolve the report")
            }
            if let report { try await microblog.moderation.resolve(report: report, by: user) }
        case "silence", "sensitive":
            throw APIError.invalid(
                "only remote accounts can be limited. Delete single posts, or suspend the account")
        default: throw APIError.invalid("'type' is none or suspend, and not '\(type.prefix(32))'")
        }
    }
}

/// The accounts that a moderator looks for, in the parameters of both versions.
private struct AccountSelection {
    /// The beginning of the user name.
    var name: String
    private var displayName: String
    private var standing: Account.Standing?
    private var roles: Set<String>?
    private var isNobody: Bool

    init(_ parameters: Parameters) throws(APIError) {
        func value(_ name: String) -> String { (parameters[name] ?? "").trimmed }
        (name, displayName) = (value("username"), value("display_name"))
        let status = value("status")
        if parameters.flag("active") || status == "active" { standing = .active }
        if parameters.flag("suspended") || status == "suspended" { standing = .suspended }
        let ids = parameters.all("role_ids")
        if !ids.isEmpty { roles = Set(ids) }
        if parameters.flag("staff") || value("permissions") == "staff" {
            roles = Set([Account.Role.moderator, .admin].map(Entities.id))
        }
        // This list has no remote accounts, no addresses of people, and no other standings.
        isNobody =
            parameters.flag("remote") || value("origin") == "remote"
            || ["by_domain", "email", "ip", "invited_by"].contains { !value($0).isEmpty }
            || ["pending", "disabled", "silenced", "sensitized"].contains { parameters.flag($0) || status == $0 }
    }

    func contains(_ account: Account, in call: MastodonAPI.Call) -> Bool {
        !isNobody && standing.map { $0 == account.standing } ?? true
            && roles?.contains(Entities.id(of: account.role)) ?? true
            && (displayName.isEmpty || Spelling.key(account.profile.displayName).contains(Spelling.key(displayName)))
    }
}

extension MastodonAPI.Call {
    /// Responds with a page of a complete list, which is sorted from the newest to the oldest entry. Moderators get
    /// longer pages.
    func respond<Item>(_ all: [Item], _ id: (Item) -> TupleID, _ json: (Item) -> JSON) throws -> Response {
        let page = try self.page(of: all, id)
        let oldest = page.last.map(id)
        return respond(
            page.map(json), oldest: oldest?.rawValue, newest: page.first.map { id($0).rawValue },
            hasOlder: oldest.map { oldest in all.contains { id($0) < oldest } } ?? false)
    }

    /// The part of a complete list for which a moderator asks.
    func page<Item>(of all: [Item], _ id: (Item) -> TupleID) throws -> [Item] {
        let (bounds, limit) = (try parameters.page(), parameters.limit(usual: 100, most: 200))
        let within = all.filter { bounds.contains(id($0)) }
        return Array(bounds.minID == nil ? within.prefix(limit) : within.suffix(limit))
    }
}

extension APIError {
    /// Mastodon's response to people without the right role.
    static let notAllowed = APIError(.forbidden, "not-allowed", "This action is not allowed")
}
