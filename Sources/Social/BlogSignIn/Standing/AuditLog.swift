import BlogIndexing
import BlogModel
import BlogStore
import TupleSpace

/// The log of sign-ins, and of what moderators, admins and operators did. Entries are kept for a year.
package struct AuditLog: BlogService {
    package let database: BlogDatabase

    package init(database: BlogDatabase) { self.database = database }

    /// The newest first.
    package func entries(limit: Int, before: TupleID? = nil) async throws -> [AuditRecord] {
        try await records(AuditRecord.template(), limit, before)
    }

    /// Entries about a user, newest first.
    package func entries(about name: AccountName, limit: Int, before: TupleID? = nil) async throws -> [AuditRecord] {
        try await records(AuditRecord.template(about: name), limit, before).filter(\.isAboutSomebody)
    }

    /// The same, without entries about reports unless `user` handles reports about `name`.
    package func entries(about name: AccountName, for user: SignedInUser, limit: Int) async throws -> [AuditRecord] {
        let records = try await entries(about: name, limit: limit)
        return index.read { $0.reportRules.handlesReports(about: name, user.account) }
            ? records : records.filter { !$0.isAboutReport }
    }

    /// Entries about a user and those of the user's own actions.
    package func entries(of name: AccountName, limit: Int, before: TupleID? = nil) async throws -> [AuditRecord] {
        let own = try await records(AuditRecord.template(who: name), limit, before)
        let about = try await entries(about: name, limit: limit, before: before).filter { $0.who != name }
        return Array((own + about).sorted { $0.id > $1.id }.prefix(limit))
    }

    private func records(_ template: Template, _ limit: Int, _ before: TupleID?) async throws -> [AuditRecord] {
        let page = Page(limit: limit, order: .newest, before: before)
        return try await server.readAll(template, from: BlogSpaces.audit, page: page).tuples.compactMap(
            AuditRecord.init)
    }

    /// The reason that a moderator gave for a suspension; empty if there is none.
    package func suspensionReason(of name: AccountName) async throws -> String {
        for record in try await entries(about: name, limit: Limits.pageTuples) {
            switch record.what {
            case "suspend": return record.detail
            // An operator suspended or restored the account. Operators give no reason.
            case "account": return ""
            // If a post was restored, the detail is its id.
            case "restore" where record.detail.isEmpty: return ""
            default: continue
            }
        }
        return ""
    }

    /// The reasons that moderators gave for suspensions, by account key. Some of these accounts may be active again.
    package func suspensionReasons() async throws -> [String: String] {
        var newest: [String: AuditRecord] = [:]
        // An operator's change replaces the reason, as above.
        for what in ["suspend", "account"] {
            let found = try await database.readAll(AuditRecord.template(what: what), from: BlogSpaces.audit)
            for record in found.compactMap(AuditRecord.init) {
                let key = AccountName(record.about).key
                if newest[key].map({ $0.id < record.id }) ?? true { newest[key] = record }
            }
        }
        return newest.filter { $0.value.what == "suspend" && !$0.value.detail.isEmpty }.mapValues(\.detail)
    }
}

extension BlogService {
    package var auditLog: AuditLog { AuditLog(database: database) }
}
