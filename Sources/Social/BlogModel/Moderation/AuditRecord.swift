import RecordCoding
import TupleSpace

package struct AuditRecord: Sendable, Identifiable {
    package enum Column: Int, CaseIterable { case what, who, about, detail }
    package static let layout = RecordLayout<Column>(
        nil, in: BlogSpaces.audit, limits: .servers(.full, .passing), onAccountDeletion: .custom(.signIns),
        afterRestore: .fromBackup)

    package var id: TupleID
    package var what: String
    package var who: AccountName
    package var about: String
    package var detail: String

    package static func template(what: String? = nil, who: AccountName? = nil, about: AccountName? = nil)
        -> Template
    {
        layout.template([.what: what.map { .string($0) }, .who: who.map { .name($0) }, .about: about.map { .name($0) }])
    }

    package init?(_ stored: StoredTuple) {
        guard let row = Self.layout.row(stored), let what = row[.what].text, let who = row[.who].text,
            let about = row[.about].text, let detail = row[.detail].text
        else { return nil }
        id = stored.id
        self.what = what
        self.who = AccountName(who)
        self.about = about
        self.detail = detail
    }

    package var isAboutReport: Bool { ["resolve", "reopen", "note", "delete note"].contains(what) }

    /// Other entries are about a topic, an instance or a kind of sign-in, and a user may have the same name.
    package var isAboutSomebody: Bool {
        let others = ["sign-in", "sign-up rule", "invite", "take invitation back", "describe the site", "topic"]
        return !others.contains(what) && !what.hasPrefix("cluster-") && !what.hasPrefix("backup")
    }
}

extension Transaction.Step {
    /// Writes an entry to the audit log.
    package static func auditEntry(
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
