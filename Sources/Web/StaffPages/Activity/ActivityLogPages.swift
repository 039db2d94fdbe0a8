import HTTPServer
import HTTPMessages
import Localization
import Microblog
import TupleSpace
import WebBasics
import WebPages

/// The activity log: who did what, and to whom.
struct ActivityLogPages: PageArea {
    private static let recordsPerPage = 50
    /// The maximum number of records that one page reads to find other records than sign-ins.
    private static let readRecords = 1_000

    let parts: PageParts

    func addRoutes(to routes: inout Routes) {
        viewers.onPage(&routes, AdminPage.log.rawValue, needs: .admin) { context, viewer, _ in
            let query = try context.query(allowing: "person", "sign-ins", "before")
            let say = viewer.say
            let text = (query["person"] ?? "").drop { $0 == "@" || $0.isWhitespace }
            let person =
                text.isEmpty ? nil : accounts.account(named: AccountName(text))?.name ?? AccountName(text)
            let withSignIns = query["sign-ins"] == "yes"
            let before = query["before"].flatMap(TupleID.init)
            let (records, next) = try await records(of: person, withSignIns: withSignIns, before: before)
            let filterQuery =
                "person=\(PercentCoding.encode(person?.text ?? ""))" + (withSignIns ? "&sign-ins=yes" : "")
            let view = ActivityLogView(
                frame: await frames.frame(say("Activity log"), at: AdminPage.log.rawValue, viewer),
                tabs: adminTabs.tabs(.log, viewer),
                person: person?.text ?? "",
                withSignIns: withSignIns, hasRecords: !records.isEmpty,
                records: records.map { ActivityLine($0, clock, say) },
                olderURL: next.map { "\(AdminPage.log.rawValue)?\(filterQuery)&before=\($0)" })
            return .page(view, template: "adminlog")
        }
    }

    /// - Returns: the records, and the id of the last one if the next page continues there.
    private func records(
        of person: AccountName?, withSignIns: Bool, before: TupleID?
    ) async throws -> ([AuditRecord], TupleID?) {
        var found = [AuditRecord]()
        var last = before
        var count = 0
        let limit = withSignIns ? Self.recordsPerPage : Self.recordsPerPage * 4
        while found.count < Self.recordsPerPage, count < Self.readRecords {
            let page =
                if let person { try await auditLog.entries(of: person, limit: limit, before: last) } else {
                    try await auditLog.entries(limit: limit, before: last)
                }
            for record in page {
                last = record.id
                guard withSignIns || record.what != "sign-in" else { continue }
                found.append(record)
                if found.count == Self.recordsPerPage { return (found, last) }
            }
            count += page.count
            if page.count < limit { return (found, nil) }
        }
        return (found, last)
    }
}

struct ActivityLogView: FramedView {
    var frame: Frame
    var tabs: [PageTab]
    /// The person whose records are shown, or an empty name for everybody.
    var person: String
    var withSignIns: Bool
    var hasRecords: Bool
    var records: [ActivityLine]
    var olderURL: String?
}

struct ActivityLine: Encodable, Sendable {
    var text: String
    var iso: String
    var relative: String

    init(_ record: AuditRecord, _ clock: BlogClock, _ say: Language) {
        text = ActivityText.sentence(record, say)
        let time = clock.time(of: record.id)
        iso = Timestamp.iso8601(time)
        relative = say.time(time, now: clock.now)
    }
}
