import TupleSpace

extension MailQueue {
    func mailboxes() async throws -> [AccountName: Mailbox] {
        Dictionary(try await read(Mailbox.template(), .local).compactMap { Mailbox($0) }.map { ($0.name, $0) }) { $1 }
    }

    /// Gives people the addresses that they had last. A removed address must not be able to ask for a password link again.
    /// - Parameter keys: of the accounts that belong to the same people as in the later state.
    func restoreMailboxes(of later: LatestState, beside now: LatestState, for keys: Set<String>) async throws {
        for name in Set(now.mailboxes.keys).union(later.mailboxes.keys)
        where now.mailboxes[name] != later.mailboxes[name] {
            var steps: [Transaction.Step] = [.remove(credential: Mailbox.template(of: name))]
            if let mailbox = later.mailboxes[name], keys.contains(name.key) {
                steps.append(.write(mailbox.fields, to: BlogSpaces.credentials))
            }
            try await database.submit(BlogTransaction(steps))
        }
    }
}
