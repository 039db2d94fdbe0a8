import BlogModel
import BlogSignIn
import BlogStore
import Localization
import TupleSpace

/// Sign-ups that a moderator must approve.
extension AccountService {
    /// An invitation counts as an approval.
    package func needsApproval(invitation: String) async throws -> Bool {
        guard invitation.isEmpty else { return false }
        return try await signUpRule() == .approval
    }

    /// Adds somebody to the queue, and reserves their name.
    /// - Parameter client: the app in which they sign up, or their browser if they have no password.
    /// - Returns: the secret of its session, which works after the approval.
    @discardableResult
    package func apply(
        _ applicant: Applicant, _ newSecret: NewSecret,
        in client: (kind: SessionRecord.Kind, name: String, scopes: Scopes)? = nil
    ) async throws -> String? {
        try await sessions.provider.checkAllowsOtherWays()
        guard try await signUpRule() == .approval else {
            throw BlogError(.notAllowed, "Nobody can sign up here by themselves.")
        }
        let (name, mailbox, secret) = (applicant.name.plain, applicant.mailbox, newSecret.session)
        try Self.check(name: name, newSecret, for: .user)
        var applicant = Applicant(
            name: name, displayName: try applicant.account.profile.checked().displayName,
            reason: try ModerationText.checked(applicant.reason, upTo: BlogLimits.signUpReasonLength))
        applicant.session = client.map {
            SessionRecord(
                digest: secret.digest, name: name, kind: $0.kind,
                application: SessionRecord.shortened(application: $0.name),
                scopes: $0.scopes, origin: "")
        }
        if try await applicants().contains(where: { $0.session?.digest == secret.digest }) { return secret.text }
        try await checkQueue(for: name)
        let hash = try await hash(newSecret, ofNew: name)
        // Others may have joined the queue while the hash was computed.
        try await checkQueue(for: name)
        let (same, lease) = (Applicant.template(named: name), TimeSpan.days(BlogLimits.applicantDays))
        var steps: [Transaction.Step] = [
            .absent(space: BlogSpaces.accounts, .init(Account.template(named: name))),
            .absent(space: BlogSpaces.reports, .init(same)), .takeIfAny(space: BlogSpaces.credentials, .init(same)),
            .write(applicant.fields, to: BlogSpaces.reports, lease: .lasting(lease)),
            // The password stays longer, so that a sign-in can tell of a rejection.
            .write(applicant.credential(hash), to: BlogSpaces.credentials, lease: .lasting(lease * 2)),
            .remove(credential: Mailbox.template(ofApplicant: name)),
        ]
        if let mailbox {
            steps.append(.write(mailbox.fieldsOfApplicant, to: BlogSpaces.credentials, lease: .lasting(lease)))
        }
        do {
            try await database.commit(BlogTransaction(steps))
        } catch let failure as Failure where failure.code == .statementFailed { throw Self.isTaken(name) }
        await database.mailStaff(subject: Phrase("A sign-up is waiting for approval"), path: "/moderation/sign-ups")
        return client == nil ? nil : secret.text
    }

    private func checkQueue(for name: AccountName) async throws {
        let waiting = try await applicants()
        guard !waiting.contains(where: { $0.name.key == name.key }) else {
            throw BlogError(
                .conflict,
                "A sign-up with the name \(name) is already waiting for approval. If it is not yours, choose another name."
            )
        }
        guard waiting.count < BlogLimits.applicants else {
            throw BlogError(
                .tooMany,
                "\(BlogLimits.applicants) sign-ups are waiting for approval, which is the limit. Try again later, or ask for an invitation."
            )
        }
    }

    /// The oldest first. Only the staff may see them.
    package func applicants() async throws -> [Applicant] {
        try await server.readAllPages(
            Applicant.template(named: nil), from: BlogSpaces.reports, consistency: .linearizable
        )
        .compactMap(Applicant.init)
    }

    /// Creates the account. It gets a new id.
    @discardableResult
    package func approve(_ applicant: Applicant, by staff: Administrator) async throws -> Account {
        var transaction = try BlogTransaction(by: staff, atLeast: .moderator)
        guard let hash = try await sessions.password(ofApplicant: applicant.name) else {
            throw BlogError.justChanged
        }
        var account = applicant.account
        transaction.add(.take(space: BlogSpaces.credentials, .init(exactly: applicant.credential(hash))))
        transaction.add(.absent(space: BlogSpaces.accounts, .init(Account.template(named: account.name))))
        let written = transaction.add(.write(account.fields, to: BlogSpaces.accounts))
        transaction.add(.write(hash.fields(key: account.name.key), to: BlogSpaces.credentials))
        if let session = applicant.session {
            let lease = session.kind == .browser ? .lasting(SessionRecord.onlyWayLifetime) : session.lease
            transaction.add(.write(session.fields, to: BlogSpaces.sessions, lease: lease))
        }
        transaction.add(.auditEntry("approve sign-up", staff.name, account.name))
        transaction.add(contentsOf: try await AddressConfirmations(database: database).steps(forApproved: account.name))
        account.id = try await remove(applicant, in: transaction).id(of: written)
        return account
    }

    /// Frees the name.
    package func reject(_ applicant: Applicant, by staff: Administrator) async throws {
        var steps = [Transaction.Step.auditEntry("reject sign-up", staff.name, applicant.name)]
        if applicant.session?.kind == .browser {
            let text = database.withContact([Phrase("Your sign-up was not approved.")])
            steps += try await AddressConfirmations(database: database).steps(forRejected: applicant.name, saying: text)
        }
        _ = try await remove(applicant, in: BlogTransaction(by: staff, atLeast: .moderator, steps))
    }

    private func remove(_ applicant: Applicant, in transaction: BlogTransaction) async throws -> BlogTransaction.Receipt
    {
        var transaction = transaction
        transaction.add(.take(space: BlogSpaces.reports, .init(exactly: applicant.fields)))
        transaction.add(.remove(credential: Mailbox.template(ofApplicant: applicant.name)))
        transaction.federate(.nothing)
        do {
            return try await database.commit(transaction)
        } catch let failure as Failure where failure.code == .statementFailed { throw BlogError.justChanged }
    }
}
