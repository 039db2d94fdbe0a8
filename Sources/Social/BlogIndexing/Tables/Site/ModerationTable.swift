import BlogModel
import Federation
import TupleSpace

/// The moderators' decisions, and the reports and applicants that wait for them.
///
/// `ends`, `appeals` and `limits` follow from `decisions`, so that no frequent question has to look at all decisions.
package final class ModerationTable: IndexTable {
    /// A report that no moderator has resolved yet.
    package struct OpenReport: Sendable {
        package internal(set) var id: TupleID
        package internal(set) var about: AccountName
        package internal(set) var reporter: AccountName
    }

    /// By tuple id, which is also the id of the notification.
    @exclusivity(unchecked) private var decisions: [TupleID: Decision] = [:]
    /// The ends of the timed decisions that are in force, by tuple id.
    @exclusivity(unchecked) private var ends: [TupleID: WallTime] = [:]
    /// The authors of open appeals, by tuple id.
    @exclusivity(unchecked) private var appeals: [TupleID: AccountName] = [:]
    /// By account and tuple id, the id since which a limit is in force.
    @exclusivity(unchecked) private var limits: [AccountName: [TupleID: TupleID]] = [:]
    /// By tuple id.
    @exclusivity(unchecked) private var applicants: [TupleID: Applicant] = [:]
    @exclusivity(unchecked) private var reports: [TupleID: OpenReport] = [:]

    // MARK: - Reports and applicants

    package var openReports: [TupleID: OpenReport].Values { reports.values }
    package var newestReport: TupleID? { reports.keys.max() }
    package var applicantCount: Int { applicants.count }

    func openReport(_ id: TupleID) -> OpenReport? { reports[id] }
    package func hasApplicant(withSession digest: TokenDigest) -> Bool {
        applicants.values.contains { $0.session?.digest == digest }
    }

    func add(_ report: OpenReport) { reports[report.id] = report }
    func remove(report id: TupleID) -> OpenReport? { reports.removeValue(forKey: id) }
    func change(_ applicant: Applicant, _ id: TupleID, isPresent: Bool) { applicants[id] = isPresent ? applicant : nil }

    // MARK: - Decisions

    package var allDecisions: [TupleID: Decision].Values { decisions.values }
    package var appealedDecisions: [Decision] { appeals.keys.compactMap { decisions[$0] } }
    /// The author of each open appeal.
    package var appellants: [TupleID: AccountName].Values { appeals.values }
    var hasLimits: Bool { !limits.isEmpty }

    package func decision(_ id: TupleID) -> Decision? { decisions[id] }
    package func isLimited(_ name: AccountName) -> Bool { limits[name] != nil }
    func limitedSince(_ name: AccountName) -> TupleID? { limits[name]?.values.min() }
    package func hasExpiredDecisions(at now: WallTime) -> Bool { ends.values.contains { $0 <= now } }

    /// The decisions that are still in force although their time is over.
    package func expiredDecisions(at now: WallTime) -> [Decision] {
        ends.compactMap { id, end in end <= now ? decisions[id] : nil }
    }

    /// The steps that limit the new account of a remote actor who moves, until the same time as the old one.
    package func steps(toCopyLimitOf old: AccountName, to new: AccountName) -> [Transaction.Step] {
        // An actor who moves again and again must not fill the index.
        guard limits[new] == nil, limits.count < FederationLimits.rules,
            let id = limits[old]?.keys.max(), let limit = decisions[id]
        else { return [] }
        var copy = Decision(.limit, about: new, by: limit.moderator)
        copy.text = limit.text
        copy.rules = limit.rules
        copy.until = limit.until
        return [copy.written]
    }

    func change(_ decision: Decision, _ id: TupleID, isPresent: Bool) {
        let isInForce = isPresent && decision.isInForce
        decisions[id] = isPresent ? decision : nil
        ends[id] = isInForce ? decision.until : nil
        appeals[id] = isPresent && decision.hasOpenAppeal ? decision.name : nil
        guard decision.kind == .limit else { return }
        limits[decision.name, default: [:]][id] = isInForce ? decision.since ?? decision.id : nil
        if limits[decision.name]?.isEmpty == true { limits[decision.name] = nil }
    }
}
