import BlogModel
import BlogStore
import RecordCoding
import TupleSpace

/// Tickets by which an operator downloads a person's data without their password, for example because that person or a court asks for it.
extension SessionService {
    private static let dataTicketLifetime = TimeSpan.hours(1)

    static func dataTicket(digest: String? = nil, of name: AccountName? = nil) -> Template {
        DataTicket.layout.template([.digest: digest.map { .string($0) }, .user: name.map { .name($0) }])
    }

    /// Makes a ticket that is valid for an hour, and logs that.
    package func makeDataTicket(for name: AccountName, byOperator who: AccountName) async throws -> String {
        guard let account = try await database.currentAccount(name) else { throw BlogError.noAccount }
        let ticket = Secret(prefix: "")
        let steps: [Transaction.Step] = [
            .write(
                DataTicket.fields(digest: .string(ticket.digest.text), user: .name(account.name), maker: .name(who)),
                to: BlogSpaces.credentials,
                lease: .lasting(Self.dataTicketLifetime)),
            .auditEntry("export data", who, account.name),
        ]
        try await database.submit(BlogTransaction(steps))
        return ticket.text
    }

    /// The account whose data a ticket is for, whether or not it is suspended. Nil if the ticket is not valid.
    package func account(byDataTicket ticket: String) async throws -> Account? {
        guard !ticket.isEmpty else { return nil }
        let found = try await database.read(
            Self.dataTicket(digest: Secret.digest(ticket).text), from: BlogSpaces.credentials,
            lasting: Self.dataTicketLifetime)
        guard let name = DataTicket.layout.row(found)?[.user].name else { return nil }
        return try await database.currentAccount(name)
    }
}
