import BlogActions
import BlogIndexing
import BlogModel
import BlogSignIn
import BlogStore
import Localization
import TupleSpace

extension DecisionService {
    package func appeal(_ id: TupleID, text: String, as user: SignedInUser) async throws {
        try await appeal(decision(id, about: user.name), text, in: BlogTransaction(for: user, atLeast: .user).essential)
    }

    /// Appeals for a suspended person, who has no session.
    package func appealSuspension(by proof: IdentityProof, text: String) async throws {
        let name = proof.account.name
        guard proof.account.standing == .suspended else {
            throw BlogError(.conflict, "This account is not suspended. You can sign in.")
        }
        let transaction = BlogTransaction([
            proof.step, .read(space: BlogSpaces.accounts, .init(exactly: proof.account.fields)),
        ])
        if let decision = try await database.decisionsInForce(.suspension, about: name).first {
            return try await appeal(decision, text, in: transaction)
        }
        // Earlier releases suspended people without a decision.
        var decision = Decision(.suspension, about: name, by: "")
        decision.text = try await auditLog.suspensionReason(of: name)
        try await appeal(decision, text, in: transaction)
    }

    private func appeal(_ decision: Decision, _ text: String, in transaction: BlogTransaction) async throws {
        guard decision.appeal == nil else { throw BlogError(.conflict, "You have already appealed this decision.") }
        guard decision.canAppeal(clock) else {
            throw BlogError(
                .conflict,
                "This decision has ended, or is older than \(BlogLimits.appealDays) days. It cannot be appealed any more."
            )
        }
        var (decision, transaction) = (decision, transaction)
        decision.appeal = Appeal(
            text: try ModerationText.checked(text, upTo: BlogLimits.appealLength, isRequired: true))
        if decision.stored.isEmpty { transaction.add(decision.written) } else { transaction.save(decision) }
        transaction.add(.auditEntry("appeal", decision.name, decision.name))
        try await commit(transaction)
        await database.mailStaff(subject: Phrase("An appeal is waiting"), path: "/moderation/appeals")
    }

    /// The decisions whose appeals this member of the staff may answer, oldest first.
    package func openAppeals(for staff: Administrator) async throws -> [Decision] {
        guard case .user(let user) = staff else {
            return try await database.decisions(about: nil).filter(\.hasOpenAppeal).reversed()
        }
        return index.read { state in
            state.moderation.appealedDecisions.filter { state.reportRules.mayDecide(about: $0.name, user.account) }
        }.sorted { $0.id < $1.id }
    }

    /// Answers an appeal, and tells its author. An approval ends the decision, but cannot bring a deleted post back.
    /// - Returns: whether a later decision of the same kind is in force. It stays, because it may have another reason.
    @discardableResult
    package func answer(
        appealOf id: TupleID, isApproved: Bool, text: String, by staff: Administrator
    ) async throws -> Bool {
        var transaction = try BlogTransaction(by: staff, atLeast: .moderator)
        var decision = try await decision(id, about: nil)
        _ = try await subject(decision.name, of: staff)
        guard decision.hasOpenAppeal else { throw BlogError.justChanged }
        decision.appeal?.state = isApproved ? .approved : .rejected
        decision.appeal?.answer = try ModerationText.checked(text, upTo: BlogLimits.suspensionReasonLength)
        let isReplaced = try await database.decisionsInForce(decision.kind, about: decision.name).contains {
            $0.id > id
        }
        if isApproved, decision.ended == nil {
            try await database.reactivate(after: decision, in: &transaction)
            decision.ended = clock.now
        }
        transaction.add(contentsOf: [
            decision.removal, decision.written,
            .auditEntry(isApproved ? "approve appeal" : "reject appeal", staff.name, decision.name),
        ])
        try await commit(transaction)
        await mail(decision, isReplaced: isReplaced)
        return isReplaced
    }
}
