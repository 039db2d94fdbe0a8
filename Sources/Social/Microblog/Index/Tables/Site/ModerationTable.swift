import Federation
import TupleSpace

/// The decisions and the applicants in the index.
final class ModerationTable: IndexTable {
    /// By tuple id, which is also the id of the notification.
    @exclusivity(unchecked) private(set) var decisions: [TupleID: Decision] = [:]
    /// The ends of the timed decisions that are in force, by tuple id.
    @exclusivity(unchecked) private(set) var ends: [TupleID: WallTime] = [:]
    /// The authors of open appeals, by tuple id.
    @exclusivity(unchecked) private(set) var appeals: [TupleID: AccountName] = [:]
    /// By account and tuple id, the id since which a limit is in force.
    @exclusivity(unchecked) private(set) var limits: [AccountName: [TupleID: TupleID]] = [:]
    /// By tuple id.
    @exclusivity(unchecked) var applicants: [TupleID: Applicant] = [:]

    /// The steps that limit the new account of a remote actor who moves, until the same time as the old one.
    func steps(toCopyLimitOf old: AccountName, to new: AccountName) -> [Transaction.Step] {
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
