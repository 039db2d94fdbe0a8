import Localization
import RecordCoding
import TupleSpace

/// A note about an account, which only the staff reads: `("note", name, map)` in `BlogSpaces.reports`.
package struct ModeratorNote: Sendable, Identifiable {
    package var id: TupleID
    package var author: AccountName
    package var text: String
    var fields: [Value]

    enum Column: Int, CaseIterable { case user, map }
    static let layout = RecordLayout<Column>(
        "note", in: BlogSpaces.reports, limits: .servers(.large, .atMost(BlogLimits.moderatorNotes, per: "account")),
        onAccountDeletion: .remove(whereNamedIn: [.user]), afterRestore: .fromBackup)

    static func template(about name: AccountName) -> Template { layout.template([.user: .name(name)]) }

    init?(_ stored: StoredTuple) {
        guard let entries = Self.layout.row(stored)?[.map].entries, let author = entries["by"]?.name,
            let text = entries["text"]?.text
        else { return nil }
        id = stored.id
        self.author = author
        self.text = text
        fields = stored.tuple.fields
    }

    package func canBeDeleted(by user: SignedInUser) -> Bool { author == user.name || user.role == .admin }
}

extension DecisionService {
    /// The oldest first. Nobody reads the notes about themselves.
    package func notes(about name: AccountName, for staff: Administrator) async throws -> [ModeratorNote] {
        let template = ModeratorNote.template(about: try await subject(name, of: staff).name)
        return try await server.readAllPages(template, from: BlogSpaces.reports).compactMap(ModeratorNote.init)
    }

    package func addNote(_ text: String, about name: AccountName, by staff: Administrator) async throws {
        // An older server would leave the notes behind when it deletes the account.
        try database.require(.decisions)
        let name = try await subject(name, of: staff).name
        let text = try ModerationText.checked(text, upTo: BlogLimits.moderatorNoteLength, isRequired: true)
        guard try await notes(about: name, for: staff).count < BlogLimits.moderatorNotes else {
            throw BlogError(
                .tooMany, "An account can have \(BlogLimits.moderatorNotes) notes. Delete an old one first.")
        }
        let fields = ModeratorNote.layout.fields {
            switch $0 {
            case .user: .name(name)
            case .map: .map(["by": .name(staff.name), "text": .string(text)])
            }
        }
        try await commit(
            BlogTransaction(
                by: staff, atLeast: .moderator,
                [.write(fields, to: BlogSpaces.reports), .auditEntry("note", staff.name, name)]))
    }

    package func deleteNote(_ id: TupleID, about name: AccountName, by user: SignedInUser) async throws {
        guard let note = try await notes(about: name, for: .user(user)).first(where: { $0.id == id }) else {
            throw BlogError.justChanged
        }
        guard note.canBeDeleted(by: user) else { throw BlogError.needs(.admin) }
        let steps: [Transaction.Step] = [
            .take(space: BlogSpaces.reports, .init(exactly: note.fields)),
            .auditEntry("delete note", user.name, ModeratorNote.layout.row(note.fields)?[.user].name ?? name),
        ]
        try await commit(BlogTransaction(for: user, atLeast: .moderator, steps))
    }
}
