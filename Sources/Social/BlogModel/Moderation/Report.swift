import Base64Coding
import Localization
import RecordCoding
import Sodium
import TupleSpace

package struct Report: Sendable, Identifiable {
    package enum Column: Int, CaseIterable { case user, reporter, category, comment, posts }
    package static let layout = RecordLayout<Column>(
        nil, in: BlogSpaces.reports,
        limits: .servers(.full, .atMost(BlogLimits.reportsPerPerson, per: "reporter")),
        onAccountDeletion: .custom(.openReports), afterRestore: .fromBackup)
    package enum ResolvedColumn: Int, CaseIterable { case user, reporter, category, comment, posts, id }
    package static let resolvedLayout = RecordLayout<ResolvedColumn>(
        nil, in: BlogSpaces.reports, limits: .servers(.full, .passing), onAccountDeletion: .custom(.resolvedReports),
        afterRestore: .fromBackup)

    /// The id of the report's first tuple.
    package var id: TupleID
    /// Whether the report was opened again. Its list of posts then has its id, too.
    package var isReopened = false
    package var name: AccountName
    package var reporter: AccountName
    package var category: String
    package var comment: String
    package var posts: [TupleID]
    package var rules: [CitedRule] = []
    /// The id of the resolved report's tuple, which tells when it was resolved; nil while the report is open.
    package private(set) var resolved: TupleID?

    package init(name: AccountName, reporter: AccountName, category: String, comment: String, posts: [TupleID]) {
        id = TupleID.zero
        self.name = name
        self.reporter = reporter
        self.category = category
        self.comment = comment
        self.posts = posts
    }

    package init?(_ stored: StoredTuple) {
        guard let row = Self.layout.row(stored.tuple.fields), let name = row[.user].name,
            let reporter = row[.reporter].name,
            let category = row[.category].text, let comment = row[.comment].text, case .list(let posts) = row[.posts]
        else { return nil }
        let first = posts.lazy.compactMap { $0.entries?["report"]?.tupleID }.first
        id = first ?? stored.id
        isReopened = first != nil
        self.name = name
        self.reporter = reporter
        self.category = category
        self.comment = comment
        self.posts = posts.compactMap { $0.tupleID }
        rules = posts.compactMap(CitedRule.init)
    }

    /// Reads a resolved report, which also has the id that it had while it was open.
    package static func resolved(_ stored: StoredTuple) -> Report? {
        guard let row = Self.resolvedLayout.row(stored.tuple.fields), let id = row[.id].tupleID else { return nil }
        var report = Report(StoredTuple(id: id, tuple: Tuple(row.fields(before: .id))))
        report?.resolved = stored.id
        return report
    }

    package var fields: [Value] {
        Self.layout.fields {
            switch $0 {
            case .user: .name(name)
            case .reporter: .name(reporter)
            case .category: .string(category)
            case .comment: .string(comment)
            case .posts:
                .list(
                    posts.map { Value.id($0) } + rules.map(\.value)
                        + (isReopened ? [.map(["report": .id(id)])] : []))
            }
        }
    }

    package var template: Template { Template(exactly: fields) }

    package static func checked(category: String) throws(BlogError) -> String {
        guard ["spam", "legal", "violation", "other"].contains(category) else {
            throw BlogError(.invalid, "The category of a report is spam, legal, violation or other.")
        }
        return category
    }

    /// The instance whose moderators sent the report, such as `b.example`; nil if a local user made it.
    package var server: String? { reporter.reportingServer }

    private static let formerReporter = "deleted-"

    /// Whether the reporter's account was deleted. The report no longer names them.
    package var isByFormerUser: Bool { reporter.text.hasPrefix(Self.formerReporter) }

    /// Replaces the name of a reporter whose account was deleted. It is no valid user name, and the same each time.
    package static func pseudonym(of name: AccountName, _ secret: [UInt8]) -> AccountName {
        let code = SHA256.authenticationCode(of: Array("reporter:\(name)".utf8), key: secret)
        return AccountName(formerReporter + Base64URL.encode(code.prefix(9)))
    }
}

extension AccountName {
    /// The instance, if this is the reporter of a remote report. No local user can have a name with a dot.
    package var reportingServer: String? { text.contains(".") && !isRemote ? text : nil }
}
