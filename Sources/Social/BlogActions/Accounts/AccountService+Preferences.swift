import BlogIndexing
import BlogModel
import BlogStore
import TupleSpace

extension AccountService {
    package func preferences(of name: AccountName) -> Preferences { index.read { $0.preferences(of: name) } }

    package func set(_ chosen: Preferences, as user: SignedInUser) async throws {
        let former = preferences(of: user.name)
        var new = chosen
        // Imported preferences do not derive from the stored ones.
        new.unknownEntries = former.unknownEntries
        guard new != former else { return }
        if let language = new.language { try PostDetails.check(language: language) }
        if new.approvesFollowers != former.approvesFollowers {
            try await database.approveFollowers(new.approvesFollowers, as: user)
        }
        var rest = former
        rest.approvesFollowers = new.approvesFollowers
        guard new != rest else { return }
        let steps = new.records(by: user.name).flatMap { record -> [Transaction.Step] in
            [.takeIfAny(space: record.kind.space, .init(record.template(ignoring: .map))), record.written]
        }
        try await database.commit(BlogTransaction(as: user, steps))
    }
}
