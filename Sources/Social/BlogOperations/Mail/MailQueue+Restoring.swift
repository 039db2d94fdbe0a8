import BlogModel
import BlogStore
import TupleSpace

extension MailQueue {
    func mailboxes() async throws -> [AccountName: Mailbox] {
        Dictionary(try await read(Mailbox.template(), .local).compactMap { Mailbox($0) }.map { ($0.name, $0) }) { $1 }
    }

    /// Gives people the addresses that they had last. A removed address must not be able to ask for a password link again.
    /// - Parameter keys: of the accounts that belong to the same people as in the later state.
    func restoreMailboxes(
        of later: LatestState, beside now: LatestState, for keys: Set<String>, _ writer: RestoreWriter
    ) async throws {
        for name in Set(now.mailboxes.keys).union(later.mailboxes.keys)
        where now.mailboxes[name] != later.mailboxes[name] {
            try await database.submit(BlogTransaction([.remove(credential: Mailbox.template(of: name))]))
            guard let mailbox = later.mailboxes[name], keys.contains(name.key) else { continue }
            try await writer.write("mailbox", of: name, restricts: false) {
                try await database.submit(BlogTransaction([.write(mailbox.fields, to: BlogSpaces.credentials)]))
            }
        }
    }
}
