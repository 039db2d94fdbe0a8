import BlogIndexing
import BlogModel
import BlogStore
import Localization
import TupleSpace

/// One person's change to a group. It reads the group as the cluster has it, and each transaction checks that the person's right still holds.
struct GroupChange {
    let group: TopicState
    let steps: GroupSteps
    private let database: BlogDatabase
    private let actor: Administrator
    private var role = Account.Role.user
    private var checks: [Transaction.Step]

    /// For somebody who joins or leaves.
    init(of id: GroupID, by actor: Administrator, in database: BlogDatabase) async throws {
        if case .user(let user) = actor {
            try await database.catchUp(.linearizable)
            guard let found = database.index.read({ $0.groups[id] }), found.isVisible(to: user) else {
                throw BlogError.noGroup
            }
            group = found
        } else {
            group = try await database.topicState(id)
            guard group.isGroup else { throw BlogError.noGroup }
        }
        self.database = database
        self.actor = actor
        steps = GroupSteps(group)
        checks = [steps.require(.deleted, nil, false), steps.require(TopicRight.isPrivate, nil, group.isPrivate)]
    }

    /// For an owner, an admin or an operator.
    init(managing id: GroupID, by actor: Administrator, in database: BlogDatabase) async throws {
        try await self.init(of: id, by: actor, in: database)
        guard case .user(let user) = actor else { return }
        guard group.mayManage(user) else { throw BlogError(.notAllowed, "Only the group’s owners can do that.") }
        if group.owners.contains(user.name) { checks.append(steps.require(owner: user.name)) } else { role = .admin }
    }

    /// For an owner who resigns. A transaction cannot take a tuple that it has read, so the check of the mark must take it.
    mutating func resign() {
        guard let place = checks.firstIndex(of: steps.require(.owner, actor.name, true)) else { return }
        checks[place] = .take(space: BlogSpaces.topics, .init(exactly: GroupMark.owner.fields(group.id, actor.name)))
    }

    /// Ends a membership. If it was the last owner's, the same steps pass the group on.
    func dismiss(_ name: AccountName, as reason: GroupMark) -> [Transaction.Step] {
        steps.dismiss(name, as: reason) + GroupSuccession(database: database).steps(in: group, after: name)
    }

    /// Whether `commit` writes to the audit log.
    var isAudited: Bool { if case .user = actor { role == .admin } else { true } }

    /// - Parameters:
    ///   - parts: each stays within one transaction.
    ///   - summary: for the audit log, if an admin or an operator acts. Moderators read it, so it has no title.
    ///   - isEssential: whether the change must work when the user's share is full.
    func commit(_ parts: [[Transaction.Step]], _ summary: String, isEssential: Bool = false) async throws {
        // Two more steps check the account and write the entry.
        for batch in parts.joined(upTo: Limits.steps - checks.count - 2) {
            let transaction = try transaction(batch, summary)
            try await commit(isEssential ? transaction.essential : transaction)
        }
    }

    /// Removes a member, and replaces the links that they may know.
    /// - Returns: whether there was such a link.
    func remove(_ name: AccountName) async throws -> Bool {
        var transaction = try transaction(dismiss(name, as: .removed), "removed a member").essential
        transaction.replaceLinks(of: group.id, knownTo: [name])
        return try await commit(transaction).ended.replacesLinks
    }

    private func transaction(_ steps: [Transaction.Step], _ summary: String) throws -> BlogTransaction {
        let entry = Transaction.Step.auditEntry("group", actor.name, group.id.text, summary)
        return try BlogTransaction(by: actor, atLeast: role, checks + steps + (isAudited ? [entry] : []))
    }

    @discardableResult
    private func commit(_ transaction: BlogTransaction) async throws -> BlogTransaction.Receipt {
        do {
            return try await database.commit(transaction)
        } catch let failure as Failure where failure.code == .statementFailed { throw BlogError.justChanged }
    }
}
