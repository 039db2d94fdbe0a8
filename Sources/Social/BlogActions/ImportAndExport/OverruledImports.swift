import BlogIndexing
import BlogModel
import BlogStore
import Federation
import TupleSpace

/// Removes the waiting rows of an import that would undo what a user is about to do.
///
/// Call it before the user's own write. A row's writes check that the row still exists, so they come earlier or not at all. An action that
/// leaves a lasting record needs no call, because no row replaces a record.
struct OverruledImports: BlogService {
    let database: BlogDatabase
    let user: SignedInUser

    /// - Parameter list: if set, the rows for other lists stay.
    func remove(_ kinds: ImportRow.Kind..., about name: AccountName, list: TupleID? = nil) async throws {
        guard name.isRemote, user.mandate == nil else { return }
        var handles = [name.text]
        if let person = index.read({ $0.federation.account(of: name)?.remote }) {
            // The file may name the actor's host instead of the account's domain.
            handles += [person.handle, "\(person.handle.prefix { $0 != "@" })@\(person.host)"]
            handles += [person.id, person.url].compactMap { $0 }
        }
        for handle in Set(handles.map { $0.lowercased() }) {
            try await remove(ImportRow.template(of: user.name, .waiting, subject: handle)) {
                kinds.contains($0.kind) && (list == nil || $0.list == list)
            }
        }
    }

    func removeBookmark(of post: TupleID) async throws {
        guard index.read({ $0.federation.setting != nil }) else { return }
        try await remove(ImportRow.template(of: user.name, .waiting, kind: .bookmark)) { row in
            post == TupleID(row.address) ?? index.read { $0.federation.posts.post(at: row.address) }
        }
    }

    private func remove(_ template: Template, where isOverruled: (ImportRow) -> Bool) async throws {
        var steps: [[Transaction.Step]] = []
        try await database.forEach(template, in: BlogSpaces.settings) { stored in
            guard let row = ImportRow(stored), isOverruled(row) else { return }
            steps.append([.takeIfAny(space: BlogSpaces.settings, .init(row.template(of: user.name)))])
        }
        for batch in steps.joined(upTo: Limits.steps) {
            try await database.commit(BlogTransaction(for: user, batch).essential)
        }
    }
}

extension BlogService {
    func overruledImports(of user: SignedInUser) -> OverruledImports {
        OverruledImports(database: database, user: user)
    }
}
