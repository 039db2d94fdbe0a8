import BlogActions
import BlogModel
import BlogStore
import Localization
import RecordCoding
import TupleSpace

extension DecisionService {
    /// The oldest first. Nobody reads the notes about themselves.
    package func notes(about name: AccountName, for staff: Administrator) async throws -> [ModeratorNote] {
        let template = ModeratorNote.template(about: try await subject(name, of: staff).name)
        return try await server.readAllPages(template, from: BlogSpaces.reports).compactMap(ModeratorNote.init)
    }

    package func addNote(_ text: String, about name: AccountName, by staff: Administrator) async throws {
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
