import TupleSpace

extension MailQueue {
    func mailboxes() async throws -> [AccountName: Mailbox] {
        Dictionary(try await read(Mailbox.template(), .local).compactMap { Mailbox($0) }.map { ($0.name, $0) }) { $1 }
    }

    /// Ends the mails and mailed links of a backup. They may have been sent or used since.
    func dropMails(ofBackupRestoredAt restored: UInt64) async throws {
        try await giveUp(before: restored, .restored)
        let links = try await database.readAll(SessionService.passwordLink(), from: BlogSpaces.credentials)
            .filter { $0.tuple.fields[2] == $0.tuple.fields[3] }
        let unconfirmed = try await database.readAll(Mailbox.unconfirmed(), from: BlogSpaces.credentials)
        for stored in links + unconfirmed where clock.time(of: stored.id) < restored {
            _ = try await server.take(stored.id, from: BlogSpaces.credentials)
        }
    }

    /// Gives people the addresses that they had last. A removed address must not be able to ask for a password link again.
    func restoreMailboxes(of later: LatestState, beside now: LatestState) async throws {
        for name in Set(now.mailboxes.keys).union(later.mailboxes.keys)
        where now.mailboxes[name] != later.mailboxes[name] {
            var steps: [Transaction.Step] = [.remove(credential: Mailbox.template(of: name))]
            // If the backup lacks the account, somebody else may sign up with its name.
            if let mailbox = later.mailboxes[name], let account = try await database.currentAccount(name),
                clock.time(of: account.id) <= later.time
            {
                steps.append(.write(mailbox.fields, to: BlogSpaces.credentials))
            }
            try await database.submit(BlogTransaction(steps))
        }
    }
}
