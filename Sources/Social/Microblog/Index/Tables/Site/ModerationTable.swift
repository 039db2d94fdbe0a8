import Federation
import TupleSpace

/// The decisions and the applicants in the index.
struct ModerationTable: Sendable {
    /// By tuple id, which is also the id of the notification.
    private(set) var decisions: [TupleID: Decision] = [:]
    /// The ends of the timed decisions that are in force, by tuple id.
    private(set) var ends: [TupleID: WallTime] = [:]
    /// The authors of open appeals, by tuple id.
    private(set) var appeals: [TupleID: AccountName] = [:]
    /// By account and tuple id, the id since which a limit is in force.
    private(set) var limits: [AccountName: [TupleID: TupleID]] = [:]
    /// By tuple id.
    fileprivate(set) var applicants: [TupleID: Applicant] = [:]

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

    fileprivate mutating func change(_ decision: Decision, _ id: TupleID, isPresent: Bool) {
        let isInForce = isPresent && decision.isInForce
        decisions[id] = isPresent ? decision : nil
        ends[id] = isInForce ? decision.until : nil
        appeals[id] = isPresent && decision.hasOpenAppeal ? decision.name : nil
        guard decision.kind == .limit else { return }
        limits[decision.name, default: [:]][id] = isInForce ? decision.since ?? decision.id : nil
        if limits[decision.name]?.isEmpty == true { limits[decision.name] = nil }
    }
}

extension BlogIndex.State {
    /// Applies a decision or an applicant, and ignores other tuples.
    mutating func change(moderation stored: StoredTuple, isPresent: Bool) {
        let id = stored.id
        if let applicant = Applicant(stored) { moderation.applicants[id] = isPresent ? applicant : nil }
        guard let decision = Decision(stored) else { return }
        let (name, isNew) = (decision.name, moderation.decisions[id] == nil)
        moderation.change(decision, id, isPresent: isPresent)
        if !isPresent {
            retract(name, id)
        } else if isNew {
            notify(name, .init(id: NotificationID(id), kind: .moderationWarning, from: name))
        }
        guard decision.kind == .limit else { return }
        knownConversations.forgetAll()
        // The inbox holds the follows of remote accounts, because their instances wait for an answer.
        if !name.isRemote { holdFollows(by: name, above: moderation.limits[name]?.values.min()) }
    }

    var hasLimits: Bool { !moderation.limits.isEmpty || federation.hasLimits }

    /// Whether a moderator or a rule for an instance limits the account.
    func isLimited(_ name: AccountName) -> Bool { moderation.limits[name] != nil || federation.isLimited(name) }

    /// Whether a moderator may answer a person's appeals, and read the notes about them.
    func mayDecide(about name: AccountName, _ moderator: Account) -> Bool {
        name != moderator.name && handlesReports(about: name, moderator)
    }
}
