import HTTPServer
import HTTPMessages
import Microblog
import MicroblogHTTP
import TupleJSON
import TupleSpace

/// Reports, as moderators handle them in apps.
struct AdminReportRoutes: APIArea {
    let parts: APIParts

    func add(to routes: inout APIRoutes) {
        let path = "v1/admin/reports"
        routes.onModeration(.get, path, needs: "read:reports") { call, user in
            let parameters = call.parameters
            let isResolved = parameters.flag("resolved")
            var reports = try await moderation.allReports(isResolved: isResolved, for: user)
            for (name, person) in [("account_id", \Report.reporter), ("target_account_id", \.name)] {
                guard let id = try parameters.id(name) else { continue }
                let wanted = accounts.account(id)?.name
                reports.removeAll { $0[keyPath: person] != wanted }
            }
            let shown = try await shown(try call.page(of: reports, \.id), call, areResolved: isResolved)
            return try call.respond(reports, \.id) { shown[$0.id] ?? .null }
        }
        routes.onModeration(.get, "\(path)/:id", needs: "read:reports") { call, user in
            let id = try call.id()
            if let open = try? await moderation.openReport(id, for: user) {
                return try await show(open, call)
            }
            let resolved = try await moderation.allReports(isResolved: true, for: user)
            guard let report = resolved.first(where: { $0.id == id }) else { throw APIError.noRecord }
            return try await show(report, call, isResolved: true)
        }
        routes.onModeration(.put, "\(path)/:id", needs: "write:reports") { call, user in
            let id = try call.id()
            let category = call.parameters["category"].flatMap { $0.isEmpty ? nil : $0 }
            let rules = call.parameters.has("rule_ids") ? try CitedRule.numbers(call.parameters.all("rule_ids")) : nil
            return try await show(
                try await moderation.classify(report: id, category: category, rules: rules, by: user), call)
        }
        for (action, isSet) in [("assign_to_self", true), ("unassign", false)] {
            routes.onModeration(.post, "\(path)/:id/\(action)", needs: "write:reports") { call, user in
                let id = try call.id()
                try await moderation.assign(report: id, isSet, by: user)
                return try await show(try await moderation.openReport(id, for: user), call)
            }
        }
        routes.onModeration(.post, "\(path)/:id/resolve", needs: "write:reports") { call, user in
            let report = try await moderation.openReport(try call.id(), for: user)
            try await moderation.resolve(report: report.id, by: user)
            let resolved = try await moderation.allReports(isResolved: true, for: user)
            return try await show(resolved.first { $0.id == report.id } ?? report, call, isResolved: true)
        }
        routes.onModeration(.post, "\(path)/:id/reopen", needs: "write:reports") { call, user in
            let id = try call.id()
            if let open = try? await moderation.openReport(id, for: user) {
                return try await show(open, call)
            }
            let resolved = try await moderation.allReports(isResolved: true, for: user)
            guard let former = resolved.first(where: { $0.id == id }) else { throw APIError.noRecord }
            try await moderation.reopen(report: id, by: user)
            let report = try await moderation.allReports(isResolved: false, for: user).first { $0.id == id } ?? former
            return try await show(report, call)
        }
    }

    private func show(_ report: Report, _ call: Call, isResolved: Bool = false) async throws -> Response {
        call.respond(try await shown([report], call, areResolved: isResolved)[report.id] ?? .null)
    }

    /// The entities of reports that are on one page.
    private func shown(_ reports: [Report], _ call: Call, areResolved: Bool) async throws -> [TupleID: JSON] {
        let assigned = try await moderation.assignments()
        var shown: [TupleID: JSON] = [:]
        for report in reports {
            let posts = report.posts.isEmpty ? [] : try await moderation.reportedPosts(in: [report])
            let resolution = areResolved ? try await moderation.resolution(of: report) : nil
            shown[report.id] = call.entities.moderatedReport(
                report, posts, assignedTo: assigned[report.id], isResolved: areResolved, resolution)
        }
        return shown
    }
}
