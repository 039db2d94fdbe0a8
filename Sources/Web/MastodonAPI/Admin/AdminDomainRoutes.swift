import Federation
import HTTPServer
import HTTPMessages
import Microblog
import MicroblogHTTP
import TupleJSON
import TupleSpace

/// Rules for other instances, as admins see and change them in apps. Mastodon has two lists: blocked instances, and
/// allowed ones.
struct AdminDomainRoutes: APIArea {
    let parts: APIParts

    func add(to routes: inout APIRoutes) {
        add("domain_blocks", to: &routes, isForAllowed: false, Self.blockedServer) { parameters, former in
            var change = RuleChange(try Self.kind(parameters["severity"]) ?? (former == nil ? .limit : nil))
            change.comment = parameters["private_comment"]
            change.publicComment = parameters["public_comment"]
            change.isObfuscated = parameters["obfuscate"].map(Parameters.isTrue)
            change.refusesPictures = parameters["reject_media"].map(Parameters.isTrue)
            change.refusesReports = parameters["reject_reports"].map(Parameters.isTrue)
            return change
        }
        add("domain_allows", to: &routes, isForAllowed: true, Self.allowedServer) { _, _ in RuleChange(.allow) }
    }

    /// - Parameter change: makes a change of the parameters. Its second argument is the present rule, if there is one.
    private func add(
        _ list: String, to routes: inout APIRoutes, isForAllowed: Bool,
        _ json: @escaping @Sendable (StoredRule, Call) -> JSON,
        _ change: @escaping @Sendable (Parameters, HostRule?) throws -> RuleChange
    ) {
        @Sendable func rules() -> [StoredRule] {
            federationAdmin.rules(limit: .max).rules.filter {
                !$0.rule.host.contains("@") && ($0.rule.kind == .allow) == isForAllowed
            }
        }
        @Sendable func rule(_ call: Call) throws -> StoredRule {
            let id = try call.id()
            guard let rule = rules().first(where: { $0.id == id }) else { throw APIError.noRecord }
            return rule
        }
        let (path, name) = ("v1/admin/\(list)", list)
        routes.onModeration(.get, path, needs: "read:\(name)") { call, _ in
            try call.respond(rules().sorted { $0.id > $1.id }, \.id) { json($0, call) }
        }
        routes.onModeration(.get, "\(path)/:id", needs: "read:\(name)") { call, _ in
            call.respond(json(try rule(call), call))
        }
        routes.onModeration(.post, path, needs: "write:\(name)") { call, user in
            let domain = try call.parameters.required("domain")
            let wanted = try change(call.parameters, nil)
            if let existing = try await federationAdmin.rule(inTheWayOf: wanted, for: domain),
                [.block, .limit].contains(existing.rule.kind)
            {
                let refusal: JSON = [
                    "error": .string("There is a rule for \(existing.rule.host) already. Change or remove that one."),
                    "existing_domain_block": Self.blockedServer(existing, call),
                ]
                throw ResponseInstead(.json(refusal, status: .unprocessableContent))
            }
            let new = try await federationAdmin.change(domain, wanted, by: .user(user))
            return call.respond(json(new, call))
        }
        routes.onModeration(.delete, "\(path)/:id", needs: "write:\(name)") { call, user in
            let former = try rule(call)
            try await federationAdmin.removeRule(for: former.rule.host, by: user)
            return call.respond(isForAllowed ? json(former, call) : [:])
        }
        guard !isForAllowed else { return }
        routes.onModeration(.put, "\(path)/:id", needs: "write:\(name)") { call, user in
            let former = try rule(call).rule
            let new = try await federationAdmin.change(
                former.host, try change(call.parameters, former), by: .user(user))
            return call.respond(json(new, call))
        }
    }

    private static func kind(_ severity: String?) throws(APIError) -> HostRule.Kind? {
        switch severity {
        case nil, "": return nil
        case "suspend": return .block
        case "silence": return .limit
        case "noop": return .accept
        case let word?: throw .invalid("'severity' is noop, silence or suspend, and not '\(word.prefix(32))'")
        }
    }

    private static func blockedServer(_ stored: StoredRule, _ call: Call) -> JSON {
        let rule = stored.rule
        return [
            "id": .string(stored.id.description), "domain": .string(rule.host),
            "digest": .string(rule.hostDigest), "created_at": .string(call.entities.time(stored.id)),
            "severity": .string(rule.severity), "reject_media": .bool(rule.refusesPictures),
            "reject_reports": .bool(rule.refusesReports), "private_comment": .string(rule.comment),
            "public_comment": .string(rule.publicComment), "obfuscate": .bool(rule.isObfuscated),
        ]
    }

    private static func allowedServer(_ stored: StoredRule, _ call: Call) -> JSON {
        [
            "id": .string(stored.id.description), "domain": .string(stored.rule.host),
            "created_at": .string(call.entities.time(stored.id)),
        ]
    }
}
