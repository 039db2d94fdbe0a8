import BlogIndexing
import BlogModel
import Localization
import RecordCoding
import TupleSpace

/// Commits a transaction that narrows somebody's access, together with the steps that take their credentials. This needs no index.
///
/// The credentials are gone in the same log entry as the decision. So no crash can leave one, and no entrance needs a check of its own,
/// not even on a server of the previous release.
struct AccessEnding: BlogService {
    let database: BlogDatabase

    /// The steps for links that the deciding transaction has room for.
    private static let roomForLinks = 300
    /// The steps that stay free for notices and the outbox.
    private static let reserve = 50
    /// For each attempt, the number of further tuples that it takes for each template. An intruder may be making them at this moment.
    private static let margins = [1, 4, 16, 16, 16, 16]

    private struct Plan {
        var steps: [Transaction.Step] = []
        /// The steps that do not fit. They are committed before the decision.
        var surplus: [[Transaction.Step]] = []
        var revocation: TokenRevocation?
        var outcome = BlogTransaction.Receipt.Ended()
        /// The tuples on which the steps depend.
        var basis: [[Value]] = []
    }

    /// - Returns: nil if the guard finds nothing.
    func commit(_ decision: BlogTransaction, _ narrowing: BlogTransaction.Narrowing) async throws
        -> BlogTransaction.Receipt?
    {
        if let feature = narrowing.needs, !database.upgrade.offers(feature) {
            throw BlogError(.notReady, "This is possible once all servers are upgraded. The account stays as it is.")
        }
        var (margins, failed) = (Self.margins[...], (basis: [[Value]], failure: Failure)?.none)
        // Later plans lack the surplus, so the first one tells what ends.
        var first: BlogTransaction.Receipt.Ended?
        while let margin = margins.first {
            let plan = try await plan(narrowing, in: decision, margin: margin)
            let outcome = first ?? plan.outcome
            first = outcome
            // Nothing that this type has read has changed, so one of the decision's own steps fails.
            if let failed, failed.basis == plan.basis { throw failed.failure }
            do throws(Failure) {
                if let steps = plan.surplus.first {
                    guard try await database.submit(decision.preparation(steps)) != nil else { return nil }
                    continue
                }
                if narrowing.end?.kind != .pause { try await removeBesideOlderServers(plan.revocation) }
                var whole = decision.resolved(with: plan.steps + [plan.revocation?.written].compactMap { $0 })
                if let end = narrowing.end, end.name == decision.user, !end.kind.keepsOwnSession { whole.takeSession() }
                guard var receipt = try await database.submit(whole) else { return nil }
                receipt.ended = outcome
                await index.wait(for: receipt.position)
                await cleanUp(after: narrowing)
                return receipt
            } catch {
                guard error.code == .statementFailed else { throw error }
                failed = (plan.basis, error)
                margins.removeFirst()
            }
        }
        throw BlogError.justChanged
    }

    /// The decision holds already, and a job repeats this.
    private func cleanUp(after narrowing: BlogTransaction.Narrowing) async {
        guard let name = narrowing.end?.name else { return }
        await log.attempt(to: "clean up after the end of an access") {
            try await AccessCleanUp(database: database).finish(for: name)
        }
    }

    private func plan(_ narrowing: BlogTransaction.Narrowing, in decision: BlogTransaction, margin: Int) async throws
        -> Plan
    {
        var plan = Plan()
        if let cause = narrowing.links {
            let links = try await GroupLinkReplacement(database: database).changes(after: cause)
            plan.surplus = links.map(\.steps).joined(upTo: Self.roomForLinks)
            plan.steps = plan.surplus.popLast() ?? []
            plan.basis = links.map(\.former)
            plan.outcome.replacesLinks = !links.isEmpty
        }
        guard let (kind, name, who) = narrowing.end else { return plan }
        if let session = narrowing.session {
            plan.revocation = Self.revocation(ofKeysAmong: [session])
            plan.steps.append(EndedAccess(of: name, holdsPosts: false).written)
            return plan
        }
        let own = decision.user == name ? decision.session : nil
        let held = try await HeldCredentials(of: name, in: database).all(endedBy: kind)
        if kind.isRecovery {
            plan.outcome.revocation.others = Set(held.filter(\.isInUse).compactMap(\.kind))
        }
        try await addChanges(by: kind, of: name, by: who, to: &plan)
        let used = decision.steps.count + plan.steps.count + held.count * (margin + 1) + Self.reserve
        addRemovals(of: held, sparing: own, margin: margin, room: max(1, Limits.steps - used), to: &plan)
        let sessions = held.flatMap(\.sessions).map(\.digest)
        let kept = kind.keepsOwnSession ? own : nil
        plan.outcome.revocation.sessions = sessions.count { $0 != kept }
        try await addRevocation(by: kind, of: name, keeping: kept, to: &plan)
        if !kind.sessions.isEmpty {
            plan.steps.append(EndedAccess(of: name, holdsPosts: kind.holdsScheduledPosts).written)
        }
        for (number, notice) in plan.outcome.revocation.notices.enumerated() {
            let key = TupleID(clock.now.milliseconds + UInt64(number))
            plan.steps += AccountEvent.recovered.steps(toTell: name, key: key, saying: notice)
        }
        return plan
    }

    // MARK: - Tuples

    /// A transaction finds each tuple only once. So these steps pass over the session that the guard has found.
    private func addRemovals(
        of held: [HeldCredentials.Group], sparing own: TokenDigest?, margin: Int, room: Int, to plan: inout Plan
    ) {
        let tuples = held.flatMap { group in group.tuples.map { (space: group.space, stored: $0) } }
            .filter { own == nil || SessionRecord($0.stored)?.digest != own }
        plan.basis += tuples.map(\.stored.tuple.fields)
        func removal(_ one: (space: String, stored: StoredTuple)) -> [Transaction.Step] {
            [.takeIfAny(space: one.space, .init(exactly: one.stored.tuple.fields))]
        }
        for batch in tuples.batches(ofSteps: room, removal).dropLast() {
            let sessions = batch.filter { $0.space == BlogSpaces.sessions }.compactMap { SessionRecord($0.stored) }
            let revocation = Self.revocation(ofKeysAmong: sessions)?.written
            plan.surplus.append(batch.flatMap(removal) + [revocation].compactMap { $0 })
        }
        for group in held {
            let one = Transaction.Step.takeIfAny(space: group.space, .init(group.template))
            plan.steps += Array(repeating: one, count: group.tuples.count + margin)
            plan.steps.append(.absent(space: group.space, .init(group.template)))
        }
    }

    /// Adds the steps for the credentials that are not simply taken.
    private func addChanges(by kind: AccessEnd, of name: AccountName, by who: AccountName, to plan: inout Plan)
        async throws
    {
        if plan.outcome.revocation.others.contains(.mailbox) {
            plan.steps += try await MailQueue(database: database).steps(toRemoveMailboxOf: name, by: who)
        }
        if kind.putsOut, let stored = try await credential(Mailbox.template(of: name)), var mailbox = Mailbox(stored) {
            mailbox.linkSeed = Secret(prefix: "").text
            plan.basis.append(stored)
            plan.steps += [
                .take(space: BlogSpaces.credentials, .init(exactly: stored)),
                .write(mailbox.fields, to: BlogSpaces.credentials),
            ]
        }
        guard kind.credentials.contains(.passkey) else { return }
        guard let stored = try await credential(SecondFactors.template(key: name.key)),
            var factors = SecondFactors(stored)
        else { return plan.steps.append(SecondFactors(key: name.key).unchanged) }
        plan.basis.append(stored)
        if factors.passkeys.contains(where: { !$0.needsPassword }) { plan.outcome.revocation.others.insert(.passkey) }
        // Passkeys stay as second factors. Otherwise, whoever can get a password link could remove those.
        for place in factors.passkeys.indices { factors.passkeys[place].needsPassword = true }
        // These steps cannot fail, so an intruder's sign-ins cannot prevent them.
        factors.version = max(clock.now.milliseconds, factors.version + 1)
        plan.steps += factors.replacement
    }

    private func credential(_ template: Template) async throws -> [Value]? {
        try await server.read(template, from: BlogSpaces.credentials, timeout: .none, consistency: .linearizable)
            .tuple?.tuple.fields
    }

    // MARK: - Tokens

    private static func revocation(ofKeysAmong sessions: [SessionRecord]) -> TokenRevocation? {
        let keys = sessions.filter { $0.kind == .key }.map(\.digest)
        return keys.isEmpty ? nil : TokenRevocation(digests: keys)
    }

    /// Only upgraded servers would obey the revocation after a crash, and the admin may go back to the previous release instead. So the
    /// tokens end before the decision. A pause needs no such care, because all servers remove the tokens that its record lists.
    private func removeBesideOlderServers(_ revocation: TokenRevocation?) async throws(Failure) {
        guard let revocation, !database.upgrade.offers(.revocations) else { return }
        for digest in revocation.ended(among: try await admin.allTokens()) { _ = try await admin.removeToken(digest) }
    }

    /// The revocation names the user, so it also ends a key that is made at this moment.
    private func addRevocation(
        by kind: AccessEnd, of name: AccountName, keeping own: TokenDigest?, to plan: inout Plan
    ) async throws {
        let endsAll = kind.credentials.contains(.token)
        guard endsAll || kind == .pause else { return }
        let tokens = try await HeldCredentials(of: name, in: database).operatorsTokens()
        if endsAll { plan.outcome.revocation.tokens = tokens.count }
        // Operators may spell a name in any way.
        let users = Set(tokens.map(\.user) + [name.text]).sorted()
        let kept = (endsAll ? [] : tokens.map(\.digest)) + [own].compactMap { $0 }
        plan.revocation = TokenRevocation(
            users: users, kept: kept, spaces: kind.holdsScheduledPosts ? HiddenWrites.spaces : [])
    }
}
