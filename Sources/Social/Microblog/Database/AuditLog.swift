import RecordCoding
import TupleSpace

package struct AuditRecord: Sendable, Identifiable {
    enum Column: Int, CaseIterable { case what, who, about, detail }
    static let layout = RecordLayout<Column>(
        nil, in: BlogSpaces.audit, limits: .servers(.full, .passing), onAccountDeletion: .custom(.signIns),
        afterRestore: .fromBackup)

    package var id: TupleID
    package var what: String
    package var who: AccountName
    package var about: String
    package var detail: String

    static func template(what: String? = nil, who: AccountName? = nil, about: AccountName? = nil)
        -> Template
    {
        layout.template([.what: what.map { .string($0) }, .who: who.map { .name($0) }, .about: about.map { .name($0) }])
    }

    init?(_ stored: StoredTuple) {
        guard let row = Self.layout.row(stored), let what = row[.what].text, let who = row[.who].text,
            let about = row[.about].text, let detail = row[.detail].text
        else { return nil }
        id = stored.id
        self.what = what
        self.who = AccountName(who)
        self.about = about
        self.detail = detail
    }

    var isAboutReport: Bool { ["resolve", "reopen", "note", "delete note"].contains(what) }

    /// Other entries are about a topic, an instance or a kind of sign-in, and a user may have the same name.
    var isAboutSomebody: Bool {
        let others = ["sign-in", "sign-up rule", "invite", "take invitation back", "describe the site", "topic"]
        return !others.contains(what) && !what.hasPrefix("cluster-") && !what.hasPrefix("backup")
    }
}

/// The log of sign-ins, and of what moderators, admins and operators did. Entries are kept for a year.
package struct AuditLog: BlogService {
    let database: BlogDatabase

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
        return index.read { $0.handlesReports(about: name, user.account) }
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
    func suspensionReasons() async throws -> [String: String] {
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
    var auditLog: AuditLog { AuditLog(database: database) }
}

extension Transaction.Step {
    /// Writes an entry to the audit log.
    static func auditEntry(
        _ what: String, _ who: AccountName, _ about: some CustomStringConvertible, _ detail: String = ""
    )
        -> Transaction.Step
    {
        let fields = AuditRecord.layout.fields {
            switch $0 {
            case .what: .string(what)
            case .who: .name(who)
            case .about: .string(about.description)
            case .detail: .string(detail)
            }
        }
        return .write(fields, to: BlogSpaces.audit, lease: .milliseconds(Limits.leaseMilliseconds))
    }
}
