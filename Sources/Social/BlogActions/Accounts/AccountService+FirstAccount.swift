import BlogIndexing
import BlogModel
import BlogStore
import Localization
import RecordCoding
import TupleSpace

/// The first account. Before it exists, anybody may write anything under any name. None of that may count afterwards.
extension AccountService {
    /// Whether there are accounts.
    package func hasAccounts() async throws -> Bool {
        if accountsExist.value { return true }
        guard try await database.isSetUp(.local) else { return false }
        accountsExist.set()
        return true
    }

    /// Asks the whole cluster, and not only this server.
    package func confirmNoAccounts() async throws -> Bool { try await !database.isSetUp(.linearizable) }

    /// Whether the site needs an admin, and this server has not yet found one. Reading this costs no request.
    package var mayAwaitAdmin: Bool { needsAdmin && !isKnownToHaveAccounts }

    /// Whether this server joins older ones that still obey strangers, and its operator has not decided about those.
    package func awaitsChoiceAboutStrangers() async throws -> Bool {
        guard mayAwaitAdmin, index.isServing, !database.upgrade.offers(.refusingStrangers), try await !hasAccounts()
        else { return false }
        return try await !hasProgramTokens()
    }

    /// Makes the first account, which is an admin's. From then on, people need an account to write.
    /// - Throws: `conflict` if there are accounts, or somebody else is making the first one at this moment.
    package func setUp(name: AccountName, password: String, access: SiteAccess = .members) async throws -> Account {
        let name = name.plain
        try Self.check(name: name, .password(password))
        guard try await confirmNoAccounts() else { throw BlogError(.conflict, "There are accounts here already.") }
        try await dropHeld(before: TupleID(.max))
        // Set the policies before there are accounts, because nobody may act without them afterwards.
        try await setPolicies()
        let turn = try await takeTurn()
        do {
            try await clearAway(before: turn)
            try await AccessService(database: database).guardPolicies(for: access)
            try await ProgramAccess(database: database).closeUnlessChosen()
            var steps: [Transaction.Step] =
                BlogDatabase.renewSecret() + PreviewChoice.usual.steps + [
                    .absent(space: BlogSpaces.settings, .init(SetupMark.template)),
                    .write(SetupMark.fields(founder: .name(name)), to: BlogSpaces.settings), MailTexts.on.written,
                    .write(Founding.fields(at: clock.now), to: BlogSpaces.settings),
                    .write(ProgramSpacesMark.fields, to: BlogSpaces.settings),
                    .write(
                        SignUpSetting.layout.fields(choice: .string(SignUpRule.invitation.rawValue)),
                        to: BlogSpaces.settings),
                ]
            if access != .open {
                steps += access.steps + [.write(Site().withLongPosts.fields, to: BlogSpaces.settings)]
            }
            let founder = try await create(name, .password(password), .admin, by: name, steps)
            await log.attempt(to: "delete the setup secrets") { try await forgetSetupSecrets() }
            return founder
        } catch {
            await log.attempt(to: "end a failed setup") {
                try await server.takeAll(Self.turn, from: BlogSpaces.settings, page: Page(limit: 10))
            }
            throw error
        }
    }

    private static let turn = SetupTurn.layout.template()
    private static let turnLength = TimeSpan.minutes(1)

    /// Steps that fail once a setup has begun. So the setup deletes everything that their transaction writes to the spaces that it empties.
    package static var beforeFirstAccount: [Transaction.Step] {
        [turn, SetupMark.template].map { .absent(space: BlogSpaces.settings, .init($0)) }
    }

    /// Allows one setup at a time, because a second one would delete what the first has just written. The turn stays for a minute after its use. In
    /// that time, setups that began before there were accounts come to an end.
    /// - Returns: the id of the tuple that marks the turn.
    private func takeTurn() async throws -> TupleID {
        // Somebody may have written a turn that never expires, before there were policies. It must not block the setup.
        let former = try await server.read(
            Self.turn, from: BlogSpaces.settings, timeout: .none, consistency: .linearizable
        ).tuple
        if let former, clock.time(of: former.id) + Self.turnLength < clock.now {
            _ = try await server.take(former.id, from: BlogSpaces.settings)
        }
        var transaction = BlogTransaction()
        transaction.add(.absent(space: BlogSpaces.settings, .init(Self.turn)))
        let turn = transaction.add(
            .write(
                SetupTurn.fields(first: .string(""), second: .string("")), to: BlogSpaces.settings,
                lease: .lasting(Self.turnLength)))
        do {
            return try await database.commit(transaction).id(of: turn)
        } catch let failure as Failure where failure.code == .statementFailed {
            throw BlogError(
                .conflict, "Somebody else is creating the first account right now. Look again in a minute.")
        }
    }

    /// Empties the spaces where anybody could write invitations, sessions or rights until now, and read the cluster's secret.
    /// - Parameter turn: only tuples that are older than this one are removed.
    private func clearAway(before turn: TupleID) async throws {
        // Drop held tuples first. Otherwise one could return after its space was searched.
        try await dropHeld(before: turn)
        for space in BlogSpaces.emptyAtFirst {
            for arity in 1...Limits.fieldsPerTuple {
                let any = Template(Array(repeating: .any, count: arity))
                // A local count is enough: this server has applied the policies, and so everything that was written before them.
                guard try await server.count(any, in: space, consistency: .local).count > 0 else { continue }
                while try await server.takeAll(any, from: space, page: Page(limit: 1_000, before: turn)).more {}
            }
        }
    }

    /// Drops tuples that strangers hold by a reservation or in a session. They could otherwise return in spite of the policies.
    private func dropHeld(before id: TupleID) async throws {
        for space in BlogSpaces.emptyAtFirst where try await admin.countHeld(in: space, before: id) > 0 {
            _ = try await admin.dropHeld(in: space, before: id)
        }
    }

    /// Drops tuples that strangers have held since before the first account, if an earlier program made that account.
    func dropHeldByStrangers() async throws {
        let found = try await server.read(
            SetupMark.template, from: BlogSpaces.settings, timeout: .none, consistency: .linearizable)
        if let mark = found.tuple { try await dropHeld(before: mark.id) }
    }
}

extension BlogError {
    package static let awaitsAdmin = BlogError(
        .outOfOrder,
        "This site has no admin yet. The link for creating the first account is in the server’s log. Until then, programs need an operator’s token, unless the servers have the setting anyone-can-write."
    )
}
